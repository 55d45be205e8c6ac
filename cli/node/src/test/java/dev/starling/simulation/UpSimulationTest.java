package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.DeclaredServices;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ServiceRequest;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;

/** The logic of {@code starling up}. The simulator has no local sockets, so access is tested without connecting to a target. */
@Tag("large")
class UpSimulationTest {
    private final Map<String, Ticket> contacts = new HashMap<>();
    private final Map<String, ProfileHost> hosts = new HashMap<>();
    private final Map<String, String> outcomes = new HashMap<>();
    private List<TunnelDeclaration> declared = List.of(tunnel("kept", "nobody"), tunnel("old", "laptop"));
    private boolean stopped;

    private static TunnelDeclaration tunnel(String name, String allowed) {
        return new TunnelDeclaration(name, TunnelAddress.parse("22"), List.of(allowed), false);
    }

    @SimulationTest(seeds = 2)
    void contacts_are_connected_again_after_the_faults_although_nobody_uses_a_tunnel(Simulation simulation) {
        start(simulation, /* probing= */ false);
        simulation.runWithFaults(ofSeconds(45));
        simulation.eventually(
                "both sides have a connection",
                ofMinutes(6),
                () -> isConnected("desktop", "laptop") && isConnected("laptop", "desktop"));
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 2)
    void a_reload_during_the_faults_adds_changes_and_removes_tunnels(Simulation simulation) {
        Node desktop = start(simulation, /* probing= */ true);
        simulation.world().at(ofMillis(desktop.random().nextLong(5_000, 25_000)), () -> {
            declared = List.of(tunnel("kept", "laptop"), tunnel("new", "nobody"));
        });
        simulation.runWithFaults(ofSeconds(30));
        Map<String, String> expected = Map.of("kept", "granted", "old", "RESET", "new", "RESET");
        simulation.eventually("the laptop sees the new tables", ofMinutes(3), () -> outcomes.equals(expected));
        stopped = true;
        Baseline.check(simulation);
    }

    private boolean isConnected(String from, String to) {
        ProfileHost host = hosts.get(from);
        return host != null
                && host.peer().connections().stream()
                        .anyMatch(one -> one.remote().equals(ticket(to).peerId()));
    }

    private Ticket ticket(String name) {
        return Objects.requireNonNull(contacts.get(name));
    }

    private Node start(Simulation simulation, boolean probing) {
        Node desktop = simulation.node("desktop", node -> up(simulation, node, "desktop", /* probing= */ false));
        Node laptop = simulation.node("laptop", node -> up(simulation, node, "laptop", probing));
        contacts.put("desktop", Ticket.parse(desktop.peerId().toString()));
        contacts.put("laptop", Ticket.parse(laptop.peerId().toString()));
        return desktop;
    }

    private void up(Simulation simulation, Node node, String name, boolean probing) {
        Variety variety = new Variety(simulation);
        ProfileHost host = new ProfileHost(variety.openPeer(node), () -> Contacts.of(contacts), notice -> {});
        host.resumeTimeout(variety.oneOf(
                "resume timeout of " + node, List.of(Duration.ZERO, ofSeconds(20), ProfileHost.RESUME_TIMEOUT)));
        hosts.put(name, host);
        ContactLinks links = new ContactLinks(simulation.world(), host, ofSeconds(10), Map.of());
        DeclaredServices services = new DeclaredServices(host, ofSeconds(10), new Changes(node));
        while (!stopped) {
            Contacts current = host.refresh();
            services.update(declared, List.of(), current);
            links.update(current);
            if (probing) {
                List.of("kept", "old", "new").forEach(service -> probe(host, service));
            }
            simulation.world().sleep(WatchedContacts.POLL_INTERVAL.multipliedBy(4));
        }
    }

    private void probe(ProfileHost host, String service) {
        try {
            host.check(new ServiceRequest(ticket("desktop").toString(), service, ofSeconds(10)));
            assertThat(service).as("a service that never allowed the laptop").isNotEqualTo("new");
            outcomes.put(service, "granted");
        } catch (PeerException e) {
            outcomes.put(service, e.code().name());
        }
    }

    private record Changes(Node node) implements DeclaredServices.Listener {
        @Override
        public void exposed(TunnelDeclaration tunnel) {
            node.log("exposed " + tunnel);
        }

        @Override
        public void forwarded(ForwardDeclaration tunnel, TunnelAddress bound) {
            node.log("forwarded " + tunnel);
        }

        @Override
        public void removed(String table) {
            assertThat(table).as("a tunnel whose target is unchanged must stay").isEqualTo("expose.old");
        }

        @Override
        public void problem(String sentence) {
            node.log(sentence);
        }
    }
}
