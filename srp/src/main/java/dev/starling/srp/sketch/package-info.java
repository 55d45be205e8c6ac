/**
 * How Starling peers find the difference of two caches in one round trip (docs/protocol/srp.md §18): a {@link
 * dev.starling.srp.sketch.Tally} says about how large it is, a {@link dev.starling.srp.sketch.Sketch} of that size what it is, and {@link
 * dev.starling.srp.sketch.Note}s carry both.
 */
@NullMarked
package dev.starling.srp.sketch;

import org.jspecify.annotations.NullMarked;
