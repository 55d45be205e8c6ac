/** QUIC's streams and flow control (RFC 9000 §2 to §4). */
@NullMarked
package dev.starling.internal.quic.stream;

import org.jspecify.annotations.NullMarked;
