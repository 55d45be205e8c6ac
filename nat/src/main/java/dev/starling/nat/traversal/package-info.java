/**
 * How two peers get through their NATs. It knows no protocol: its user brings the packets, asks the reflectors and keeps the clock.
 *
 * <pre>
 *   Observation ──► Observations ──► Mapping ─┐
 *   (what reflectors see of us)               ├─► NatBehavior ─┐
 *   (who got in)  ─────────────► Filtering  ──┘                ├─► Approach ──► Attempt    when to send what
 *   (how ports are chosen) ─────► Facing ──────────────────────┤                  ├─ SocketPool   from many ports
 *                                 what the other side tells ───┘                  └─ RandomPorts  to many ports
 *                                                                └──► Spray       the same in shots, for a pair of Facings
 * </pre>
 *
 * <p>The Stream Relay Protocol makes an Attempt of it, whose datagrams others understand; {@code dev.starling.path} a Spray.
 *
 * <p>Left out: TURN, and mappings that a router is asked for.
 */
@NullMarked
package dev.starling.nat.traversal;

import org.jspecify.annotations.NullMarked;
