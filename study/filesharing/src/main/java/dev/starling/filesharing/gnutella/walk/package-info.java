/**
 * Search in unstructured networks by random walks, by expanding rings, or by flooding, which is the baseline for both
 * (Lv, Cao, Cohen, Li, Shenker 2002).
 *
 * <pre>
 * WALK   k walkers, each at one peer at a time. Every few steps, that peer checks with the origin whether to continue.
 *        The walker ends if the origin has its result or does not respond.
 * RING   floods with TTL 1, 2, … until the key is found.
 * FLOOD  one flood to all neighbours, limited by a TTL, with duplicates suppressed.
 * </pre>
 *
 * <p>Two parts of GIA (Chawathe et al. 2003) are optional: walkers may prefer high-capacity neighbours, and peers may
 * index the content of their neighbours (one-hop replication). A peer that finds the key responds directly to the
 * origin.
 */
@NullMarked
package dev.starling.filesharing.gnutella.walk;

import org.jspecify.annotations.NullMarked;
