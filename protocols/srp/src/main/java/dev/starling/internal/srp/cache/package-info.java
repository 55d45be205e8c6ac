/**
 * The packet cache of a peer and the lifetimes of its packets (docs/protocol/srp.md §4 and §8). Packets of joined
 * groups are called <em>own</em>, and all others <em>foreign</em>. The cache accesses packets only through
 * {@link dev.starling.internal.srp.cache.PacketFields}.
 *
 * <pre>
 *   PacketCache ─┬─ by id, by expiry ({@link dev.starling.internal.srp.cache.PacketLifetime}), as a summary
 *                ├─ SuccessorIndex   by predecessor: fragments and replies
 *                └─ CacheQuotas      selects the packet to evict
 * </pre>
 */
@NullMarked
package dev.starling.internal.srp.cache;

import org.jspecify.annotations.NullMarked;
