/**
 * Simulates TCP connections, windows and retransmissions. Paths are modelled by the implementation of
 * {@link dev.starling.internal.simulator.tcp.TcpNetwork}.
 */
@NullMarked
package dev.starling.internal.simulator.tcp;

import org.jspecify.annotations.NullMarked;
