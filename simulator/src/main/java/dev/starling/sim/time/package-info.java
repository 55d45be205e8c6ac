/** Virtual time: its clock, its events, their order. */
@NullMarked
package dev.starling.sim.time;

import org.jspecify.annotations.NullMarked;
