/** The ciphers of QUIC's packet protection (RFC 9001 §5) and of BitTorrent's stream encryption. This package is not public API. */
@NullMarked
package dev.starling.identity.packet;

import org.jspecify.annotations.NullMarked;
