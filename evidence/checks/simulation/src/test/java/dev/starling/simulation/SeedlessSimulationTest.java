package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.RestartNotices;
import dev.starling.node.network.ContactAddresses;
import dev.starling.node.network.FleetRelay;
import dev.starling.node.network.HostNetwork;
import dev.starling.node.network.LocalContacts;
import dev.starling.node.network.NetworkSettings;
import dev.starling.peer.Peer;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** The means by which {@code starling up} does without its seed, under fault schedules. */
@Tag("large")
final class SeedlessSimulationTest {
    private static final List<Multiaddr> LISTEN = List.of(Multiaddr.parse("/ip4/0.0.0.0/tcp/9001"));

    private final ContactBook book = new ContactBook();

    private static Peer open(Simulation simulation, Node node) {
        return node.register(simulation
                .world()
                .peer(
                        node.identity(),
                        options -> options.srp(false).listen(LISTEN.getFirst().toString())));
    }

    private static NetworkSettings settings(List<Multiaddr> bootstrap) {
        return new NetworkSettings(
                bootstrap,
                new NetworkSettings.Listeners(LISTEN, List.of(), true),
                false,
                false,
                Duration.ZERO,
                List.of("noise", "tls"));
    }

    private static void requireConnection(Simulation simulation, Node from, Node to) {
        simulation.eventually(
                "the contacts are connected",
                ofMinutes(8),
                () -> from.peer().orElseThrow().connections().stream()
                        .anyMatch(one -> one.remote().equals(to.peerId())));
    }

    @SimulationTest(seeds = 2)
    void contacts_in_one_lan_find_each_other(Simulation simulation) {
        Node.Program program = node -> {
            Peer peer = open(simulation, node);
            RestartNotices.announce(peer);
            book.open(node, peer).serve("idle", List.of(), (_, _) -> {});
            LocalContacts neighbours = new LocalContacts(peer, node::log);
            simulation.world().sleep(ofSeconds(5));
            neighbours.update(Set.copyOf(book.of(node).pairedIds()));
        };
        Node desktop = simulation.node("desktop", NatKind.PRC, program);
        simulation.world().run(ofSeconds(1));
        simulation.world().nextInSameLan(desktop.peer().orElseThrow());
        Node laptop = simulation.node("laptop", NatKind.PRC, program);
        book.pair(desktop, laptop);
        simulation.runWithFaults(ofSeconds(45));
        requireConnection(simulation, laptop, desktop);
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 2)
    void running_members_move_to_the_relay_of_their_server(Simulation simulation) {
        Node server = simulation.node(
                "server",
                NatKind.OPEN,
                node -> new FleetRelay(open(simulation, node))
                        .update(true, book.of(node).pairedIds()));
        server.excludeFaults(FaultKind.ADDRESS_CHANGE);
        Node.Program program = node -> {
            Peer peer = open(simulation, node);
            new ContactLinks(book.open(node, peer), ofSeconds(10)).update(book.of(node));
            ContactAddresses.on(peer, List.of()).update(book.of(node));
            HostNetwork network = new HostNetwork(peer, settings(List.of()), _ -> false);
            network.apply(settings(List.of(Multiaddr.parse("/ip4/198.51.100.1/tcp/9001"))));
            simulation.world().sleep(ofMillis(node.random().nextLong(20_000)));
            network.apply(
                    settings(List.of(Multiaddr.parse("/ip4/" + server.host().ip() + "/tcp/9001"))));
        };
        Node desktop = simulation.node("desktop", NatKind.PRC, program);
        Node laptop = simulation.node("laptop", NatKind.SYM, program);
        Node outsider = simulation.node("outsider", NatKind.PRC, program);
        book.pair(desktop, laptop);
        List.of(desktop, laptop).forEach(member -> book.add(server, member));
        simulation.runWithFaults(ofSeconds(45));
        requireConnection(simulation, laptop, desktop);
        assertThat(outsider.peer().orElseThrow().addresses())
                .noneMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
        Baseline.check(simulation);
    }
}
