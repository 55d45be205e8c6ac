/**
 * Validates the simulator by running the same job on real sockets and in a simulation with the measured latencies.
 */
@NullMarked
package dev.starling.testbed.compare;

import org.jspecify.annotations.NullMarked;
