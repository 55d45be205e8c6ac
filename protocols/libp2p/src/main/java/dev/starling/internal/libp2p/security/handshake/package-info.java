/** The TLS 1.3 handshake of libp2p (RFC 8446 §4), independent of what carries its messages. */
@NullMarked
package dev.starling.internal.libp2p.security.handshake;

import org.jspecify.annotations.NullMarked;
