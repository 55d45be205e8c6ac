/** The moments of a simulated process at which a fault can begin. */
@NullMarked
package dev.starling.sim.step;

import org.jspecify.annotations.NullMarked;
