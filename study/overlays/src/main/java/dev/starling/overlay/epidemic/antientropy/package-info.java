/**
 * Anti-entropy (Demers et al. 1987) and bimodal multicast (Birman et al. 1999). In anti-entropy, each peer periodically
 * compares its items with those of a random partner, and the two resolve the differences. Bimodal multicast first sends
 * an item to all peers unreliably, then repairs the losses with anti-entropy.
 *
 * <pre>
 *   round   push       DIGEST: the sender's ids ──► WANT: the ids that the partner lacks ──► COPY …
 *           pull       DIGEST: the sender's ids ──► COPY: the items that the sender lacks …
 *           push–pull  DIGEST ──► both
 *
 *   bimodal: COPY to all peers once, then push. An item is offered for {@code roundsOffered} rounds and then discarded.
 *            A response has at most {@code copiesMax} items, so that a returning peer does not overload the others.
 * </pre>
 *
 * <p>Let s be the fraction of peers that lack an item, and q = 1 − loss. With one partner, a round gives
 *
 * <pre>
 * push       s' = s·e^(−q³(1 − s))          a DIGEST, a WANT and a COPY must arrive
 * pull       s' = s·(1 − q²(1 − s))         a DIGEST and a COPY must arrive; s² without loss
 * push–pull  both factors
 * </pre>
 *
 * <p>Push is therefore faster at the start and pull at the end: pull squares the remaining fraction, while push divides
 * it by e.
 *
 * <p>A digest lists every id, so sets of thousands of items would need set reconciliation. Deletions, which need death
 * certificates, are not implemented.
 */
@NullMarked
package dev.starling.overlay.epidemic.antientropy;

import org.jspecify.annotations.NullMarked;
