/**
 * STUN (RFC 8489) with NAT behaviour discovery (RFC 5780): a reflector tells us where our datagrams come from, and what the NAT on
 * the way does follows from what several of them say. See docs/protocol/stun.md.
 *
 * <pre>
 *   {@link dev.starling.stun.StunMessage} ── {@link dev.starling.stun.StunCodec}, {@link dev.starling.stun.StunSeal} ── bytes
 *
 *   {@link dev.starling.stun.StunClientMachine} ── Binding ──► {@link dev.starling.stun.StunServerMachine}
 *                     ◄── XOR-MAPPED-ADDRESS ──
 * </pre>
 *
 * <p>Left out: STUN over TCP and TLS, authentication of Binding requests, ALTERNATE-SERVER, answers with PADDING. Attributes are
 * general, so that TURN and ICE can use this codec.
 */
@NullMarked
package dev.starling.stun;

import org.jspecify.annotations.NullMarked;
