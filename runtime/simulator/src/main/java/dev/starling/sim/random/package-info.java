/** Provides independent random streams and distributions that give the same values on every machine. */
@NullMarked
package dev.starling.sim.random;

import org.jspecify.annotations.NullMarked;
