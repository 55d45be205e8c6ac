/**
 * Jobs that start and connect peers and check invariants, on real sockets or in the simulator, and experiments that
 * measure the protocols in the simulator.
 */
@NullMarked
package dev.starling.testbed;

import org.jspecify.annotations.NullMarked;
