/**
 * Validates the simulator by running the same job on real sockets and in a simulation with the measured latencies.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.compare;

import org.jspecify.annotations.NullMarked;
