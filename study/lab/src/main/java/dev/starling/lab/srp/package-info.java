/**
 * Tests the claims about the Stream Relay Protocol on the production state machine.
 * {@link dev.starling.lab.srp.SimulatedSrpNetwork} is the simulated network in which the experiments run, and
 * {@link dev.starling.lab.srp.SrpClaims} compares their results with the targets.
 */
@NullMarked
package dev.starling.lab.srp;

import org.jspecify.annotations.NullMarked;
