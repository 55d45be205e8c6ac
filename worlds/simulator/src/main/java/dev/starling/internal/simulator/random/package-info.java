/** Provides independent random streams and distributions that give the same values on every machine. */
@NullMarked
package dev.starling.internal.simulator.random;

import org.jspecify.annotations.NullMarked;
