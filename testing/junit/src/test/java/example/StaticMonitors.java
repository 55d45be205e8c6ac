package example;

import static java.time.Duration.ofMinutes;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;

/** No run can deadlock alone, but two parallel ones soon do. {@code ThreadsTest} runs this in a JVM of its own. */
class StaticMonitors {
    private static final Object FIRST = new Object();
    private static final Object SECOND = new Object();

    @SimulationTest(faults = FaultKind.OUTAGE)
    void two_tasks_sleep_in_one_static_monitor_each(Simulation simulation) {
        simulation.node("first", node -> sleepIn(FIRST, 3));
        simulation.node("second", node -> sleepIn(SECOND, 5));
        simulation.runWithFaults(ofMinutes(1));
    }

    private static void sleepIn(Object monitor, int periodMs) throws InterruptedException {
        while (true) {
            synchronized (monitor) {
                Thread.sleep(periodMs);
            }
            Thread.sleep(periodMs);
        }
    }
}
