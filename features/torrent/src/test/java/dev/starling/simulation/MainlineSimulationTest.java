package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.dht.DhtCommand;
import dev.starling.internal.torrent.dht.DhtEvent;
import dev.starling.internal.torrent.dht.DhtMachine;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.NatKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/** The DHT of BitTorrent (BEP 5). Each node is told about the first two once, at its start. */
@Tag("large")
class MainlineSimulationTest {
    private static final int ID_BYTES = 20;
    private static final int DHT_PORT = 6881;
    private static final int PEER_PORT = 7777;
    private static final Bytes INFO_HASH = Bytes.utf8("x".repeat(ID_BYTES));

    private final List<Endpoint> routers = new ArrayList<>();
    private boolean found;

    /** The longer period outlasts the announcements and the tokens. */
    @SimulationTest(seeds = 2, regressions = "1,crash:node4+node3+node2+node1@89272+15000")
    void a_seeker_finds_the_only_announced_peer_after_the_faults(Simulation simulation) {
        Variety variety = new Variety(simulation);
        simulation.seedNode().excludeFaults(FaultKind.values());
        for (int number = variety.between("nodes", 2, 10); number > 0; number--) {
            Node router = simulation.node("node" + number, NatKind.OPEN, node -> start(simulation, node, event -> {}));
            if (routers.size() < 2) {
                routers.add(new Endpoint(router.host().ip(), DHT_PORT));
            }
        }
        Node announcer = simulation.node(
                "announcer",
                NatKind.OPEN,
                node -> start(simulation, node, event -> {}).command(new DhtCommand.Seek(INFO_HASH, PEER_PORT)));
        simulation.node(
                "seeker",
                node -> start(simulation, node, event -> {
                            if (event instanceof DhtEvent.Found result) {
                                assertThat(result.peers())
                                        .containsOnly(
                                                new Endpoint(announcer.host().ip(), PEER_PORT));
                                found |= simulation.isHealed();
                            }
                        })
                        .command(new DhtCommand.Seek(INFO_HASH, 0)));
        simulation.runWithFaults(ofMinutes(2), ofMinutes(45));
        simulation.eventually("a new lookup finds the peer", ofMinutes(30), () -> found);
        Baseline.check(simulation);
    }

    @EveryStep
    void an_announcement_at_the_only_router_is_found_whichever_step_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        routers.add(new Endpoint(
                scenario.node("router", node -> start(simulation, node, unused -> {}))
                        .host()
                        .ip(),
                DHT_PORT));
        scenario.node(
                "announcer",
                node -> start(simulation, node, unused -> {}).command(new DhtCommand.Seek(INFO_HASH, PEER_PORT)));
        scenario.node("seeker", node -> {
            simulation.world().sleep(ofSeconds(2));
            start(simulation, node, event -> found |= event instanceof DhtEvent.Found)
                    .command(new DhtCommand.Seek(INFO_HASH, 0));
        });
        scenario.run(ofSeconds(5), ofMinutes(30), () -> assertThat(found).isTrue());
        Baseline.check(simulation);
    }

    private DatagramRun<DhtCommand> start(Simulation simulation, Node node, Consumer<DhtEvent> events) {
        DatagramRun<DhtCommand> run = simulation
                .world()
                .newDatagramDriver()
                .open(new DatagramJob<>(
                        node.name(),
                        new DhtMachine(randomId(node), randomId(node), /* privateAddresses= */ false),
                        List.of(Endpoint.parse("0.0.0.0:" + DHT_PORT)),
                        2_000,
                        events,
                        failure -> {
                            throw new AssertionError(failure);
                        }));
        run.begin();
        run.command(new DhtCommand.AddNodes(routers));
        return run;
    }

    private static Bytes randomId(Node node) {
        byte[] id = new byte[ID_BYTES];
        node.random().nextBytes(id);
        return Bytes.wrap(id);
    }
}
