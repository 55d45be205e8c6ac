/** Implements the link interfaces for simulated peers on top of simulated TCP. */
@NullMarked
package dev.starling.internal.simulator.link;

import org.jspecify.annotations.NullMarked;
