/** Reads and writes the presentation language (RFC 8446 §3) that TLS and DTLS share. */
@NullMarked
package dev.starling.internal.libp2p.security.struct;

import org.jspecify.annotations.NullMarked;
