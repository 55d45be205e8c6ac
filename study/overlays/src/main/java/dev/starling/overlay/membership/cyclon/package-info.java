/**
 * Cyclon (Voulgaris, Gavidia, van Steen 2005). Each peer has a small random view and periodically shuffles some entries
 * with the peer of its oldest entry.
 *
 * <pre>
 *   period: the age of every entry grows by one
 *           oldest entry Q leaves the view ── SHUFFLE: self (age 0), l − 1 others ──►  Q
 *           ◄── SHUFFLE_REPLY: up to l of Q's entries ──────────────────────────────
 *   both:   received entries fill empty slots, then replace the entries sent; self and known peers are skipped
 *
 *   no reply: Q has already been removed
 *   join: contact ── viewMax random walks ──► the last peer of each walk hands one entry to the new peer
 *                                             and replaces it with an entry for the new peer
 * </pre>
 *
 * <p>A shuffle trades the entry for Q against an entry for the initiator, so it only reverses a link. The in-degree
 * therefore varies little (its standard deviation is below that of a random graph), while clustering and path lengths
 * match a random graph. The entry of a dead peer becomes the oldest in each view, is selected and drops out after at
 * most {@code viewMax} periods. Views shrink by the peers that died, and later shuffles refill them.
 *
 * <p>The target of a shuffle is reported as {@code Down} without {@code failed}, because it leaves the view. If it has
 * not replied by the next period, it is reported again as failed.
 */
@NullMarked
package dev.starling.overlay.membership.cyclon;

import org.jspecify.annotations.NullMarked;
