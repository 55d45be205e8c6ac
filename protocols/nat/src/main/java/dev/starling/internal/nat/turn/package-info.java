/**
 * A TURN server and client (RFC 8656). The server allocates a relayed transport address to a client that cannot be
 * reached directly. See docs/protocol/stun.md.
 *
 * <pre>
 *   {@link dev.starling.internal.nat.turn.TurnClientMachine} ══ channels ══ {@link dev.starling.internal.nat.turn.TurnServerMachine} ── datagrams ── peers
 * </pre>
 *
 * <p>The server also responds to STUN Binding requests on its listening sockets, like
 * {@link dev.starling.internal.nat.stun.StunServerMachine}. TURN over TCP, TLS and DTLS, ALTERNATE-SERVER and dual-family
 * allocations are not implemented.
 */
@NullMarked
package dev.starling.internal.nat.turn;

import org.jspecify.annotations.NullMarked;
