/**
 * The {@code /quic-v1} transport, which runs {@link dev.starling.internal.quic.QuicEndpoint} on the UDP ports of either world.
 */
@NullMarked
package dev.starling.internal.host.quic;

import org.jspecify.annotations.NullMarked;
