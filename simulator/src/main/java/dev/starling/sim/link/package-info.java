/** The byte streams of a simulated peer, as its host wants them. */
@NullMarked
package dev.starling.sim.link;

import org.jspecify.annotations.NullMarked;
