/**
 * The {@code /quic-v1} transport, which runs {@link dev.starling.quic.QuicEndpoint} on the UDP ports of either world. This package is not
 * public API.
 */
@NullMarked
package dev.starling.peer.quic;

import org.jspecify.annotations.NullMarked;
