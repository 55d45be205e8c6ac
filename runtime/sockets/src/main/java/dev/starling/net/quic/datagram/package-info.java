/** The DATAGRAM frames of a QUIC connection (RFC 9221). */
@NullMarked
package dev.starling.net.quic.datagram;

import org.jspecify.annotations.NullMarked;
