/**
 * Scenarios, which describe peers, timed events and checks in a small file or a value, and recordings of the commands
 * to a testbed, which replay exactly in the simulator.
 */
@NullMarked
package dev.starling.testbed.scenario;

import org.jspecify.annotations.NullMarked;
