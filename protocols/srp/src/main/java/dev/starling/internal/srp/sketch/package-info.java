/**
 * Set reconciliation, with which Starling peers find the difference of two caches in one round trip
 * (docs/protocol/srp.md §18). A {@link dev.starling.internal.srp.sketch.DifferenceEstimator} estimates the size of the difference, a
 * {@link dev.starling.internal.srp.sketch.IbltSketch} of that size recovers it, and {@link dev.starling.internal.srp.sketch.SyncNote} messages
 * carry both.
 */
@NullMarked
package dev.starling.internal.srp.sketch;

import org.jspecify.annotations.NullMarked;
