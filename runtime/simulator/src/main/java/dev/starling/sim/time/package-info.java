/** Defines the virtual clock, its events and their order. */
@NullMarked
package dev.starling.sim.time;

import org.jspecify.annotations.NullMarked;
