/** Application code that blocks, in virtual time: one thread at a time has its turn. */
@NullMarked
package dev.starling.sim.handler;

import org.jspecify.annotations.NullMarked;
