/**
 * Reputation systems, which aggregate the ratings that peers give each other.
 *
 * <pre>
 * gossip       own counts of good and bad ──► random peers; a score sums all received reports, forged or not
 * EigenTrust   t(i) = (1 − a)·Σ c(j,i)·t(j) + a·p(i), in rounds: each peer passes its trust to the peers it rates well
 * </pre>
 *
 * <p>EigenTrust (Kamvar, Schlosser, Garcia-Molina 2003) is implemented in its basic distributed form, in which each
 * peer computes its own value. Score managers, which prevent a peer from lying about that value, are not implemented.
 * Colluding peers lie in their ratings instead.
 */
@NullMarked
package dev.starling.overlay.reputation;

import org.jspecify.annotations.NullMarked;
