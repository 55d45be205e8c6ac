/** QUIC's streams and flow control (RFC 9000 §2 to §4). This package is not public API. */
@NullMarked
package dev.starling.quic.stream;

import org.jspecify.annotations.NullMarked;
