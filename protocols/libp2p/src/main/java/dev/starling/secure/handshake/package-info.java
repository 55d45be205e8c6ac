/** The TLS 1.3 handshake of libp2p (RFC 8446 §4), independent of what carries its messages. This package is not public API. */
@NullMarked
package dev.starling.secure.handshake;

import org.jspecify.annotations.NullMarked;
