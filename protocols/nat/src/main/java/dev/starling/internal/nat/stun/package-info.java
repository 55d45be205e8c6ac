/**
 * STUN (RFC 8489) with NAT behaviour discovery (RFC 5780). A reflector (a STUN server) reports the source address of
 * our datagrams, and the responses of several reflectors reveal the behaviour of the NAT. See docs/protocol/stun.md.
 *
 * <pre>
 *   {@link dev.starling.internal.nat.stun.StunMessage} ── {@link dev.starling.internal.nat.stun.StunCodec}, {@link dev.starling.internal.nat.stun.StunSeal} ── bytes
 *
 *   {@link dev.starling.internal.nat.stun.StunClientMachine} ── Binding ──► {@link dev.starling.internal.nat.stun.StunServerMachine}
 *                     ◄── XOR-MAPPED-ADDRESS ──
 * </pre>
 *
 * <p>STUN over TCP and TLS, authentication of Binding requests, ALTERNATE-SERVER and responses with PADDING are not
 * implemented. Attributes are generic, so that TURN and ICE can use this codec.
 */
@NullMarked
package dev.starling.internal.nat.stun;

import org.jspecify.annotations.NullMarked;
