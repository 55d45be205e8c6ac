/** TCP between simulated hosts: connections, windows, repetitions. Paths are somebody else's affair. */
@NullMarked
package dev.starling.sim.tcp;

import org.jspecify.annotations.NullMarked;
