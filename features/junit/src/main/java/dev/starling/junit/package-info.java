/**
 * Simulation testing with JUnit: many seeds, random faults, invariants, and a minimal schedule for each failure. The artifact is
 * {@code dev.starling:starling-junit}.
 *
 * <p>Start with {@link dev.starling.junit.SimulationTest} and {@link dev.starling.junit.Simulation}.
 *
 * <p><b>Application API.</b>
 */
@NullMarked
package dev.starling.junit;

import org.jspecify.annotations.NullMarked;
