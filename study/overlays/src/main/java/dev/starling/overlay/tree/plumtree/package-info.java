/**
 * Plumtree, or epidemic broadcast trees (Leitão, Pereira, Rodrigues 2007). A flood prunes itself into a spanning tree,
 * and announcements over the pruned links repair that tree.
 *
 * <pre>
 *                     duplicate: PRUNE ──►
 *   link eager  ───────────────────────────► link lazy       eager: the item itself
 *               ◄───────────────────────────                 lazy: IHAVE, in batches
 *                     missing for too long: GRAFT ──►
 * </pre>
 *
 * <p>The first item costs a flood, with d − 2 + 2/N redundant copies per peer. Each later item from the same source
 * costs N − 1 copies. If an announced item does not arrive within {@code graftAfterNs}, the peer requests it from one
 * announcer after another, and the link on which it arrives becomes eager again.
 *
 * <p>If two peers send each other an item at the same time, both prune, and a necessary link may be lost until the next
 * graft. A PRUNE that is in flight while its link is grafted would undo that graft. Links therefore count their grafts,
 * and a PRUNE with an older count is ignored.
 *
 * <p>In addition to the paper, a peer announces its recent items to each new neighbour. Otherwise a peer whose links
 * change during a broadcast could miss the item.
 *
 * <p>If a path is at least {@code thresholdHops} longer than an announced one, the peer switches (§3.8 of the paper):
 * it sends GRAFT to the announcer and PRUNE to its old parent. With several sources, a threshold well below the
 * overlay's diameter makes the tree unstable.
 */
@NullMarked
package dev.starling.overlay.tree.plumtree;

import org.jspecify.annotations.NullMarked;
