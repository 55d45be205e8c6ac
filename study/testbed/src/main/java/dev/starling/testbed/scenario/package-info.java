/**
 * Scenarios, which describe peers, timed events and checks in a small file or a value, and recordings of the commands
 * to a testbed, which replay exactly in the simulator.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.scenario;

import org.jspecify.annotations.NullMarked;
