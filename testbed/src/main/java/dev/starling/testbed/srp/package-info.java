/**
 * What is claimed of the Stream Relay Protocol, tried on the machine that ships: a {@link dev.starling.testbed.srp.Town} of peers in the
 * simulator, the experiments that are made in it, and {@link dev.starling.testbed.srp.Claims}, which sets their figures beside the aims.
 */
@NullMarked
package dev.starling.testbed.srp;

import org.jspecify.annotations.NullMarked;
