/**
 * Direct Connection Upgrade through Relay (libp2p specs, relay/DCUtR.md). Two peers with a relayed connection exchange
 * their observed addresses and dial each other simultaneously, so that each NAT admits the other peer's packets.
 *
 * <pre>
 *   B (was dialed)                     A (dialed B)
 *     CONNECT, own addresses ────────────►
 *     ◄──────────── CONNECT, own addresses        B measures the RTT
 *     SYNC ───────────────────────────────►       A dials immediately
 *     … B dials after half an RTT
 * </pre>
 */
@NullMarked
package dev.starling.internal.libp2p.dcutr;

import org.jspecify.annotations.NullMarked;
