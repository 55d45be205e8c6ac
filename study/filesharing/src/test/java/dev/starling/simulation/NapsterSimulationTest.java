package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.napster.live.NapsterPeer;
import dev.starling.filesharing.napster.live.NapsterServerRunner;
import dev.starling.filesharing.napster.live.NapsterSession;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Pending;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;

/** Napster as its guide describes it: no user declares a NAT. */
@Tag("large")
class NapsterSimulationTest {
    private static final int PORT = 8888;

    private final Map<Node, User> users = new HashMap<>();

    @SimulationTest(
            seeds = 2,
            excludedFaults = {FaultKind.DISK_FULL, FaultKind.DISK_ERROR})
    void users_log_in_again_and_download_unless_two_nats_separate_them(Simulation simulation) throws IOException {
        Variety variety = new Variety(simulation);
        simulation.seedNode().excludeFaults(FaultKind.values());
        boolean inLan = variety.chooses("one LAN");
        Runnable place = inLan ? SharingUser.newLan(simulation) : () -> {};
        place.run();
        Node server = simulation.node("server", NatKind.OPEN, node -> {
            NapsterServerRunner runner = new NapsterServerRunner(
                    simulation.world(),
                    Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT),
                    new SplittableRandom(1),
                    new TrafficCounter());
            node.log("listening at " + runner.address());
        });
        Endpoint address = new Endpoint(server.host().ip(), PORT);
        List<Node> nodes = new ArrayList<>();
        for (NatKind nat : List.of(NatKind.OPEN, NatKind.PRC, variety.oneOf("NAT", List.of(NatKind.SYM, NatKind.FW)))) {
            place.run();
            nodes.add(simulation.node("user" + nodes.size(), nat, node -> run(simulation, node, address)));
        }
        simulation.runWithFaults(ofMinutes(2), ofMinutes(30));
        simulation.world().run(ofMinutes(2));
        nodes.forEach(node -> user(node).assertFinds(nodes));

        user(nodes.get(0)).download(nodes.get(2));
        user(nodes.get(2)).download(nodes.get(0));
        if (inLan) {
            user(nodes.get(1)).download(nodes.get(2));
        } else {
            assertThatThrownBy(() -> user(nodes.get(1)).download(nodes.get(2)))
                    .hasMessageContaining("both are behind NATs");
        }
        Baseline.check(
                simulation,
                () -> nodes.forEach(
                        node -> assertThat(user(node).session.isLoggedIn()).isFalse()));
    }

    @EveryStep
    void two_users_log_in_and_share_whichever_step_fails(Simulation simulation) throws IOException {
        Node server = new Scenario(simulation)
                .node(
                        "server",
                        node -> node.log("listening at "
                                + new NapsterServerRunner(
                                                simulation.world(),
                                                Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT),
                                                new SplittableRandom(1),
                                                new TrafficCounter())
                                        .address()));
        Node.Program program =
                node -> run(simulation, node, new Endpoint(server.host().ip(), PORT));
        List<Node> nodes =
                List.of(simulation.node("ann", NatKind.OPEN, program), simulation.node("ben", NatKind.PRC, program));
        nodes.forEach(node -> node.excludeFaults(FaultKind.DISK_FULL, FaultKind.DISK_ERROR));
        simulation.runWithFaults(ofSeconds(3));
        simulation.world().run(ofMinutes(2));
        nodes.forEach(node -> user(node).assertFinds(nodes));
        user(nodes.getFirst()).download(nodes.getLast());
        Baseline.check(simulation);
    }

    /** Starts the client again if the server still has the nick from before a crash. */
    private void run(Simulation simulation, Node node, Endpoint server) throws IOException {
        while (true) {
            User user = new User(simulation, node, server);
            users.put(node, user);
            user.refusal.await(Duration.ofDays(1)).ifPresent(node::log);
            user.session.close();
            simulation.world().sleep(ofSeconds(10));
        }
    }

    private User user(Node node) {
        return Objects.requireNonNull(users.get(node));
    }

    private static final class User extends SharingUser implements NapsterSession.Listener {
        final NapsterSession session;
        final Pending<String> refusal = world.pending();

        User(Simulation simulation, Node node, Endpoint server) throws IOException {
            super(simulation, node);
            NapsterPeer.Self self =
                    new NapsterPeer.Self(node.name(), Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), false, false);
            session = new NapsterSession(world, self, server, Optional.of(share()), node::log, random(), this);
            session.join();
        }

        @Override
        void query(String words) {
            session.search(words);
        }

        @Override
        Downloads.Protocol protocol() {
            return session.protocol();
        }

        @Override
        public void found(FoundFile file) {
            results.add(file);
        }

        @Override
        public void searched() {}

        @Override
        public void joined(int files) {
            node.log("joined");
        }

        @Override
        public void alone(String why) {
            node.log(why);
        }

        @Override
        public void refused(String why) {
            refusal.complete(why);
        }
    }
}
