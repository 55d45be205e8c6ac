/**
 * NAT traversal strategies for UDP hole punching. The package is independent of any protocol: the caller sends the
 * packets, queries the reflectors and supplies the time.
 *
 * <pre>
 *   Observation ──► Observations ──► Mapping ─┐
 *   (our observed endpoints)                  ├─► NatBehavior ─┐
 *   (filtering tests) ─────────► Filtering  ──┘                ├─► TraversalStrategy
 *   (port assignment) ─────────► NatProfile ───────────────────┤     ├─► PunchSchedule      when to send what
 *                                the remote peer's profile ────┘     │     ├─ SocketPool    from many local ports
 *                                                                    │     └─ RandomPorts   to many remote ports
 *                                                                    └─► PortSpray          the probes for two profiles
 * </pre>
 *
 * <p>The Stream Relay Protocol uses a PunchSchedule, whose datagrams other implementations understand.
 * {@code dev.starling.internal.nat.holepunch} uses a PortSpray. TURN and port mapping are in other packages.
 */
@NullMarked
package dev.starling.internal.nat.traversal;

import org.jspecify.annotations.NullMarked;
