/**
 * Offers a peer's counters to Micrometer.
 *
 * <p><b>Extension API.</b> It is in the optional artifact {@code dev.starling:starling-micrometer}.
 */
@NullMarked
package dev.starling.micrometer;

import org.jspecify.annotations.NullMarked;
