/** Runs blocking application code in virtual time, one thread at a time. */
@NullMarked
package dev.starling.sim.handler;

import org.jspecify.annotations.NullMarked;
