package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.simulator.Simulator;
import dev.starling.sim.SimulatedWorld;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Makes the system clocks those of the calling node. A static initializer sees the start of the simulation, in whichever run it executes. */
final class ClockHooks {
    /** The JDK classes that pass {@code System.currentTimeMillis} on to their callers. All others need the real time, as for timeouts. */
    static final Set<String> JDK_READERS = Set.of(
            "java/net/HttpCookie",
            "java/time/Clock$SystemClock",
            "java/time/Clock$SystemInstantSource",
            "java/util/Date",
            "java/util/GregorianCalendar",
            "java/util/JapaneseImperialCalendar",
            "java/util/zip/ZipOutputStream",
            "sun/util/locale/provider/CalendarProviderImpl");

    private ClockHooks() {}

    static List<Hook> all() {
        Instant start = Instant.ofEpochMilli(Simulator.EPOCH_MS);
        return List.of(
                clock(Bridge.NAME, "nanoTime(", 0L, world -> world.elapsed().toNanos()),
                clock(
                        Bridge.NAME,
                        "currentTimeMillis(",
                        Simulator.EPOCH_MS,
                        world -> world.clock().millis()),
                clock(
                        "java/time/Clock",
                        "currentInstant(",
                        start,
                        world -> world.clock().instant()));
    }

    private static Hook clock(String owner, String method, Object atStart, Function<SimulatedWorld, Object> now) {
        return Hook.inRuns(owner, method, call -> {
            Caller caller = Caller.find();
            if (caller == null) {
                return null;
            }
            call.scope().countClockRead(caller);
            return caller.initializingClass() == null ? now.apply(call.scope().world()) : atStart;
        });
    }
}
