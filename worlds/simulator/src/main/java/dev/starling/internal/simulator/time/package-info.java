/** Defines the virtual clock, its events and their order. */
@NullMarked
package dev.starling.internal.simulator.time;

import org.jspecify.annotations.NullMarked;
