/**
 * Tests the claims about the Stream Relay Protocol on the production state machine.
 * {@link dev.starling.testbed.srp.SimulatedSrpNetwork} is the simulated network in which the experiments run, and
 * {@link dev.starling.testbed.srp.SrpClaims} compares their results with the targets.
 */
@NullMarked
package dev.starling.testbed.srp;

import org.jspecify.annotations.NullMarked;
