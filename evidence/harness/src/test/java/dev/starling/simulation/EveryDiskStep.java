package dev.starling.simulation;

import dev.starling.junit.FaultKind;
import dev.starling.junit.SimulationTest;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Each seed keeps and loses other unsynced writes. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@SimulationTest(
        everyStep = true,
        seeds = 4,
        faults = {
            FaultKind.CRASH,
            FaultKind.CRASH_DURING_WRITE,
            FaultKind.KILL,
            FaultKind.DISK_ERROR,
            FaultKind.DISK_FULL,
            FaultKind.UNORDERED_DISK
        })
@Tag("large")
@Tag("steps")
@interface EveryDiskStep {}
