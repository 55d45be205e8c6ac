/**
 * Dandelion (Venkatakrishnan, Fanti, Viswanath 2017; Fanti et al. 2018). In the stem phase, each peer forwards a
 * message to a single neighbour; in the fluff phase, the last peer of the stem floods it. An observer of the flood
 * locates the end of the stem, not the origin.
 *
 * <pre>
 * publish ──► stem ──(1 − q)──► stem ──(1 − q)──► …  stem ──(q)──► flood
 *               each stem peer waits for the flood, and starts it itself after a timeout
 * </pre>
 *
 * <p>A stem has 1/q links on average and adds as many hops of delay. In each epoch a peer draws two neighbours as stem
 * relays and maps each incoming link to one of them.
 */
@NullMarked
package dev.starling.overlay.epidemic.dandelion;

import org.jspecify.annotations.NullMarked;
