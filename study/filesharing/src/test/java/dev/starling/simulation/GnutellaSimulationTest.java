package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.live.GnutellaClient;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** Gnutella as its guide describes it: every peer knows only the address of the first. */
@Tag("large")
class GnutellaSimulationTest {
    private static final int PORT = 6346;

    private final List<Node> nodes = new ArrayList<>();
    private final Map<Node, User> users = new HashMap<>();

    @SimulationTest(
            seeds = 2,
            excludedFaults = {FaultKind.DISK_FULL, FaultKind.DISK_ERROR})
    void a_lan_recovers_and_then_survives_the_loss_of_any_peer(Simulation simulation) throws IOException {
        Variety variety = new Variety(simulation);
        Runnable lan = SharingUser.newLan(simulation);
        for (int left = variety.oneOf("peers", List.of(3, 4, 6)); left > 0; left--) {
            lan.run();
            add(simulation, NatKind.PRC, /* canRelay= */ left > 1 || variety.chooses("the last peer relays"));
        }
        recover(simulation);
        lose(simulation, variety.chooses("the first peer leaves") ? 0 : variety.between("victim", 1, nodes.size() - 1));
        user(nodes.getLast()).download(nodes.getFirst());
        user(nodes.getFirst()).download(nodes.getLast());
        checkBaseline(simulation);
    }

    @SimulationTest(
            seeds = 2,
            excludedFaults = {FaultKind.DISK_FULL, FaultKind.DISK_ERROR})
    void peers_behind_nats_recover_and_then_survive_the_loss_of_the_first_peer(Simulation simulation)
            throws IOException {
        add(simulation, NatKind.OPEN, true);
        NatKind nat = new Variety(simulation).oneOf("NAT", List.of(NatKind.PRC, NatKind.SYM, NatKind.FW));
        Node home = add(simulation, nat, true);
        Node otherHome = add(simulation, NatKind.PRC_PRC, true);
        Node open = add(simulation, NatKind.OPEN, true);
        recover(simulation);
        lose(simulation, 0);
        user(open).download(home);
        user(home).download(open);
        // If both NATs keep the ports, the direct dial and the dial for the push can meet in a simultaneous open.
        Throwable failure = catchThrowable(() -> user(home).download(otherHome));
        if (failure != null || nat == NatKind.SYM) {
            assertThat(failure).hasMessageContaining("both are behind NATs");
        }
        checkBaseline(simulation);
    }

    @EveryStep
    void two_peers_join_and_share_whichever_step_fails(Simulation simulation) throws IOException {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node first = add(simulation, NatKind.OPEN, true);
        Node home = add(simulation, NatKind.PRC, /* canRelay= */ simulation.seed() % 2 == 0);
        nodes.forEach(node -> node.excludeFaults(FaultKind.DISK_FULL, FaultKind.DISK_ERROR));
        simulation.runWithFaults(ofSeconds(3));
        simulation.world().run(ofMinutes(2));
        assertAllFindAll();
        user(first).download(home);
        checkBaseline(simulation);
    }

    private Node add(Simulation simulation, NatKind nat, boolean canRelay) {
        List<Endpoint> first = nodes.stream()
                .limit(1)
                .map(node -> new Endpoint(node.host().ip(), PORT))
                .toList();
        nodes.add(simulation.node(
                "peer" + nodes.size(), nat, node -> users.put(node, new User(simulation, node, first, canRelay))));
        return nodes.getLast();
    }

    private User user(Node node) {
        return Objects.requireNonNull(users.get(node));
    }

    private void recover(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.values());
        simulation.runWithFaults(ofMinutes(2));
        // A dead connection is noticed within 45 s, and the longest backoff is a minute.
        simulation.world().run(ofMinutes(2));
        assertAllFindAll();
    }

    private void lose(Simulation simulation, int victim) {
        nodes.remove(victim).crash(Duration.ofDays(1));
        simulation.world().run(ofSeconds(1));
        assertAllFindAll();
    }

    private void assertAllFindAll() {
        for (Node seeker : nodes) {
            user(seeker)
                    .assertFinds(
                            nodes.stream().filter(node -> !node.equals(seeker)).toList());
        }
    }

    private void checkBaseline(Simulation simulation) {
        Baseline.check(
                simulation,
                () -> nodes.forEach(
                        node -> assertThat(user(node).client.neighbours()).isEmpty()));
    }

    private static final class User extends SharingUser implements GnutellaClient.Listener {
        final GnutellaClient client;

        User(Simulation simulation, Node node, List<Endpoint> first, boolean canRelay) throws IOException {
            super(simulation, node);
            GnutellaClient.Settings settings = new GnutellaClient.Settings(
                    GnutellaClient.Position.byDefault(first.isEmpty(), canRelay),
                    Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT),
                    first,
                    false,
                    false);
            client = new GnutellaClient(world, settings, Optional.of(share().digesting()), random(), this);
            client.join();
        }

        @Override
        void query(String words) {
            client.search(words);
        }

        @Override
        Downloads.Protocol protocol() {
            return Downloads::gnutella;
        }

        @Override
        public void found(FoundFile file) {
            results.add(file);
        }

        @Override
        public void met(GnutellaClient.Neighbour neighbour) {
            node.log("connected to " + neighbour.address());
        }

        @Override
        public void lost(GnutellaClient.Neighbour neighbour) {
            node.log("lost " + neighbour.address());
        }

        @Override
        public void refused(Endpoint other, String why) {}
    }
}
