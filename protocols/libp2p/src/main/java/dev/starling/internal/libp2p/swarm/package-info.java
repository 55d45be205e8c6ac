/**
 * Connection upgrade and connection management (libp2p specs, connections). The upgrade turns a byte stream into
 * multiplexed streams with negotiated protocols.
 *
 * <pre>
 *          application: Opened, Accepted, Data, Writable …
 *               ▲                        one MultistreamMachine per stream
 *   streams     │   YamuxMachine
 *               ▲   MultistreamMachine   skipped if the handshake has selected the muxer
 *   bytes       │   NoiseMachine, TlsMachine
 *               ▲   MultistreamMachine   lazy if only one security protocol is offered
 *          a socket, or a simulated link
 *
 *   Begin ─► SECURITY ─► HANDSHAKE ─► MUXER ─► OPEN ─► CLOSED
 *               └────────────┴──────────┴────────┴──────► on Fail, EndBelow, timeout
 * </pre>
 *
 * <p>{@link dev.starling.internal.libp2p.swarm.ConnectionMachine} is the whole stack of one connection, on a real or simulated byte
 * stream. {@link dev.starling.internal.libp2p.swarm.SwarmMachine} decides which connections exist. It sees each link pass through these
 * states:
 *
 * <pre>
 *   Dial ──► dialing ─── Arrived ─► upgrading ─ Secured ─► Keep ──► connection ─┬─► Gone
 *                │                      │          │                  ▲         └─► Drop: trimmed, evicted, banned,
 *                └──── Gone, or Drop: lost-race, given-up,            │                   disconnected, duplicate
 *                          timeout, wrong-peer, self, too-many        │
 *                                                                     │
 *   Incoming ─┬─► Admit ──► pending ─────────────── Secured ──────────┘
 *             │                │                       │
 *             └────────────────┴── Drop: banned, too-many-of-address, too-fast, too-many-pending,
 *                                        pushed-out, timeout, self, too-many, too-many-of-peer
 * </pre>
 *
 * <p>Every {@code Connect} request ends in one {@code Reached} or {@code Unreachable}, unless it is cancelled.
 * docs/protocol/swarm.md describes address ranking, limits and the eviction order.
 */
@NullMarked
package dev.starling.internal.libp2p.swarm;

import org.jspecify.annotations.NullMarked;
