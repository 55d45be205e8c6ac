/**
 * A TURN server and client (RFC 8656). The server allocates a relayed transport address to a client that cannot be
 * reached directly. See docs/protocol/stun.md.
 *
 * <pre>
 *   {@link dev.starling.turn.TurnClientMachine} ══ channels ══ {@link dev.starling.turn.TurnServerMachine} ── datagrams ── peers
 * </pre>
 *
 * <p>The server also responds to STUN Binding requests on its listening sockets, like
 * {@link dev.starling.stun.StunServerMachine}. TURN over TCP, TLS and DTLS, ALTERNATE-SERVER and dual-family
 * allocations are not implemented.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.turn;

import org.jspecify.annotations.NullMarked;
