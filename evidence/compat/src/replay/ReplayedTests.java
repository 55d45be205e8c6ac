import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** The tests of a user who has kept replay codes. Recorded schedules depend on their nodes and periods, so those must not change. */
final class ReplayedTests {
    static final Set<String> EFFECTS = new ConcurrentSkipListSet<>();

    @SimulationTest(simulateThreads = false)
    void all(Simulation simulation) {
        for (String name : List.of("alice", "bob", "zoë_2.b-c")) {
            simulation.node(name, node -> {});
        }
        simulation.runWithFaults(Duration.ofSeconds(60));
    }

    /** The kinds are limited in all three ways, and the period is long enough to raise the number of faults. */
    @SimulationTest(
            simulateThreads = false,
            faults = {FaultKind.KILL, FaultKind.PARTITION, FaultKind.NAT_REBOOT, FaultKind.PAUSE},
            excludedFaults = FaultKind.PAUSE)
    void limited(Simulation simulation) {
        simulation.node("alice", NatKind.OPEN, node -> {});
        simulation.node("bob", NatKind.SYM, node -> {}).excludeFaults(FaultKind.KILL);
        simulation.runWithFaults(Duration.ofMinutes(3));
    }

    /** The campaign's own seed is not a replay code, so its faults are not reported. */
    @SimulationTest(
            simulateThreads = false,
            seeds = 1,
            faults = FaultKind.KILL,
            // Upgrade: the first two codes were the bare seeds 1001 and 1002.
            regressions = {"1001,kill:alice@1073+10383,kill:alice@13233+695,kill:alice@14466+4913,"
                    + "kill:alice@22118+37882,kill:alice@37100+22900,kill:alice@44110+2505,kill:alice@58537+1463",
                "1002,kill:alice@398+56681,kill:alice@512+596,kill:alice@36358+16893,kill:alice@56327+403",
                "1003,none", "1004,crash:alice@2000+3000"})
    void regressions(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.KILL);
        Duration began = simulation.now();
        simulation.node("alice", node -> {
            if (simulation.seed() > 1000) {
                EFFECTS.add("seed " + simulation.seed() + ": alice starts at "
                        + simulation.now().minus(began).toMillis() + " ms");
            }
        });
        simulation.runWithFaults(Duration.ofSeconds(60));
    }

    @SimulationTest(simulateThreads = false)
    void effects(Simulation simulation) {
        Sensors sensors = new Sensors(simulation);
        for (String name : Sensors.PUBLIC_NODES) {
            simulation.node(name, NatKind.OPEN, sensors::run);
        }
        simulation.node("home", NatKind.PRC, node -> {
            simulation.world().peer(options -> options.srp(false)).connect(simulation.seedServices().peer().addresses().stream()
                    .filter(address -> address.toString().contains("/tcp/"))
                    .findFirst()
                    .orElseThrow());
            simulation.world().awaitClose();
        });
        simulation.runWithFaults(Duration.ofSeconds(Sensors.SECONDS));
        EFFECTS.addAll(sensors.report());
    }
}
