/**
 * TURN (RFC 8656): a server that lends an address of its own to somebody whom nobody reaches, and its client. See docs/protocol/stun.md.
 *
 * <pre>
 *   {@link dev.starling.turn.TurnClientMachine} ══ channels ══ {@link dev.starling.turn.TurnServerMachine} ── datagrams ── anybody
 * </pre>
 *
 * <p>A server tells on its first sockets also where datagrams come from, as {@link dev.starling.stun.StunServerMachine} does. Left out:
 * TURN over TCP, TLS and DTLS, ALTERNATE-SERVER, addresses of two families in one allocation.
 */
@NullMarked
package dev.starling.turn;

import org.jspecify.annotations.NullMarked;
