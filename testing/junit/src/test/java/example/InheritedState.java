package example;

import static java.time.Duration.ofSeconds;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;

/** Two nodes share state in an inherited field. The test must fail, and its report must name {@code ORDERS}. */
class InheritedState {
    private static final Orders ORDERS = new Orders();

    private static class Repository {
        int size;
    }

    private static final class Orders extends Repository {}

    @SimulationTest(faults = FaultKind.OUTAGE)
    void state_in_the_superclass_of_a_singleton(Simulation simulation) {
        simulation.node("shop", node -> ORDERS.size++);
        simulation.node("backup", node -> ORDERS.size++);
        simulation.runWithFaults(ofSeconds(1));
    }
}
