package dev.starling.simulation;

import dev.starling.junit.SimulationTest;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Fails every step of a {@link Scenario} once. Of two consecutive seeds, one uses the default transports, and one only TCP. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@SimulationTest(everyStep = true, seeds = 2)
@Tag("large")
@Tag("steps")
@interface EveryStep {}
