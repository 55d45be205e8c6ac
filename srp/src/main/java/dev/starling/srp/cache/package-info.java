/**
 * The packets that a peer keeps for others and for itself, and for how long (docs/protocol/srp.md §4 and §8). What packets are, it
 * learns from {@link dev.starling.srp.cache.PacketFields}.
 *
 * <pre>
 *   PacketCache ─┬─ by id, by expiry ({@link dev.starling.srp.cache.Lifetime}), as a summary
 *                ├─ Followers    by what a packet follows: fragments and answers
 *                └─ CacheShares  who gives way when it is full
 * </pre>
 */
@NullMarked
package dev.starling.srp.cache;

import org.jspecify.annotations.NullMarked;
