/** The ciphers of QUIC's packet protection (RFC 9001 §5) and of BitTorrent's stream encryption. */
@NullMarked
package dev.starling.internal.core.crypto.packet;

import org.jspecify.annotations.NullMarked;
