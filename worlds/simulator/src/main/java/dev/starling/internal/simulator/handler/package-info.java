/** Runs blocking application code in virtual time, one thread at a time. */
@NullMarked
package dev.starling.internal.simulator.handler;

import org.jspecify.annotations.NullMarked;
