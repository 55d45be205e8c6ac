/** Random numbers that are the same on every machine, and independent of each other. */
@NullMarked
package dev.starling.sim.chance;

import org.jspecify.annotations.NullMarked;
