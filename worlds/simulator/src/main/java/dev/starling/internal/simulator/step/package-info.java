/** The moments of a simulated process at which a fault can begin. */
@NullMarked
package dev.starling.internal.simulator.step;

import org.jspecify.annotations.NullMarked;
