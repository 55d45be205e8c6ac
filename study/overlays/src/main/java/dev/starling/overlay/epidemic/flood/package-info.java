/**
 * Flooding: a peer forwards the first copy of an item to all neighbours except the sender. Gnutella's QUERY works like
 * this, and it is the limiting case of every gossip protocol.
 *
 * <pre>
 *            publish or first copy: deliver
 * unseen ─────────────────────────────────────► seen ──┐ further copies: count as duplicates
 *            ttl &gt; 1: to all others, ttl − 1     ▲─────┘
 * </pre>
 *
 * <p>On a connected graph of N peers and E links, without a TTL or loss, a flood takes exactly 2E − (N − 1) messages
 * regardless of latencies, because each peer sends on all its links except the one on which the first copy arrived.
 * With TTL T and degree C, a flood reaches at most C·((C−1)^T − 1)/(C−2) other peers, with equality only on trees
 * (Ritter 2001).
 *
 * <p>Only the first copy is forwarded. If latencies differ, that copy may have taken more hops and have a lower TTL
 * than a later one, which reduces the reach.
 */
@NullMarked
package dev.starling.overlay.epidemic.flood;

import org.jspecify.annotations.NullMarked;
