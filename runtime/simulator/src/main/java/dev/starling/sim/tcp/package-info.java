/**
 * Simulates TCP connections, windows and retransmissions. Paths are modelled by the implementation of
 * {@link dev.starling.sim.tcp.TcpNetwork}.
 */
@NullMarked
package dev.starling.sim.tcp;

import org.jspecify.annotations.NullMarked;
