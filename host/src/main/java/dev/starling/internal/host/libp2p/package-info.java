/**
 * Implements a peer's libp2p host, which connects the links of a world to the blocking streams of applications.
 *
 * <pre>
 *   application threads    HostedStream  ◄──────────────┐ bytes, credit
 *   ─────────────────────────────────────────────────── │ ──────────────────
 *   a link's event loop    link.Link ◄─► HostedConnection ◄─► swarm.ConnectionMachine
 *                                          │   └─ MachineStream ◄─► identify, push, ping machines
 *   ─────────────────────────────────────  │ ───────────────────────────────
 *   the host's event loop  Libp2pHost ◄────┘ ◄─► swarm.SwarmMachine (dials, admits and trims connections)
 * </pre>
 *
 * <p>A connection runs on its link's event loop. Decisions that affect all connections are made on the host's event
 * loop. Threads interact in only two places: tasks that are submitted to an event loop, and the two buffers of a
 * {@link dev.starling.internal.host.libp2p.HostedStream}.
 */
@NullMarked
package dev.starling.internal.host.libp2p;

import org.jspecify.annotations.NullMarked;
