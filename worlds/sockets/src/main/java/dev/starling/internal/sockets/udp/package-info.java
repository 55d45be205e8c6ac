/**
 * The real world's UDP ports, and the driver that runs datagram state machines on them. {@code UdpPorts} opens the ports of the machines,
 * of QUIC and of tunnels. This package does not use Netty. Each machine has one event loop:
 *
 * <pre>
 *   any thread                  the loop's thread                        kernel
 *
 *   command(c) ─┐               ┌─► select: until the deadline,  ◄─────── socket 0  main
 *               ├─►[ queue ]─┐  │   a datagram, or a wake-up     ◄─────── socket 1  probe
 *   onLoop(r)  ─┘            │  │        │                       ◄─────── socket n  OpenSocket
 *    ≤ 4096 commands, else   │  │        ▼                                (receive buffer full:
 *    false, counted;         └──┼─► ≤ 256 of the queue                     counted by the kernel)
 *    ≤ 1024 tasks, else         │   ≤ 64 datagrams of each ready socket
 *    the caller waits           │   new sockets, and a tick if it is due
 *                               │        │
 *                               │        ▼  one input at a time
 *                               │   machine.handle(input, env)
 *                               │        │  its outputs, in order
 *                               │        ├─ Send ───────────────────────► sendto (would block,
 *                               │        ├─ OpenSocket, CloseSocket       unreachable, refused:
 *                               │        └─ Notify ─► events              counted)
 *                               └── deadline = machine.deadlineNs()
 * </pre>
 *
 * <p>The loop blocks only in {@code select}. Each iteration serves its sources in a fixed order and with a bound on
 * each, so a flood on one socket delays commands, ticks and other sockets by at most one iteration. It does not use
 * recvmmsg or sendmmsg, which the JDK lacks (docs/adr/0004-udp-on-nio.md).
 */
@NullMarked
package dev.starling.internal.sockets.udp;

import org.jspecify.annotations.NullMarked;
