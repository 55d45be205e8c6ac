/**
 * Direct connection upgrade through relay (libp2p specs, relay/DCUtR.md): two peers that are connected by way of a relay tell each
 * other where they are seen from outside, and dial each other at the same moment, so that each router lets the other side in.
 *
 * <pre>
 *   B (was dialed)                     A (has dialed)
 *     CONNECT, own addresses ────────────►
 *     ◄──────────── CONNECT, own addresses        B: so long is a round trip
 *     SYNC ───────────────────────────────►       A dials at once
 *     … half a round trip: B dials, too
 * </pre>
 */
@NullMarked
package dev.starling.dcutr;

import org.jspecify.annotations.NullMarked;
