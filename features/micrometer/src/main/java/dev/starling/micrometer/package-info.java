/**
 * Offers a peer's counters to Micrometer.
 *
 * <p>It is in the optional artifact {@code dev.starling:starling-micrometer}.
 */
@NullMarked
package dev.starling.micrometer;

import org.jspecify.annotations.NullMarked;
