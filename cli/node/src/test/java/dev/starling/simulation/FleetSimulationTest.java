package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;

/** Two copies of a fleet key add and remove machines concurrently. The schedules include wrong clocks, crashes and full disks. */
@Tag("large")
final class FleetSimulationTest {
    private final Identity key = Identity.generate(new SplittableRandom(1));
    private final Map<Node, FleetState> stored = new HashMap<>();
    private final Map<Node, ProfileHost> hosts = new HashMap<>();
    private final Set<PeerId> removed = new TreeSet<>();

    private FleetState stateOf(Node node) {
        return stored.getOrDefault(node, FleetState.NONE);
    }

    private Membership fleetOf(Node node) {
        return stateOf(node).membership().orElseThrow();
    }

    private static Ticket ticket(Node node) {
        return Ticket.parse(node.peerId().toString());
    }

    private void add(Node holder, Node machine) {
        stored.put(holder, stateOf(holder).add(key, machine.name(), ticket(machine)));
        stored.put(machine, stateOf(machine).join(machine.peerId(), fleetOf(holder)));
    }

    private void remove(Node holder, Node machine) {
        stored.put(holder, stateOf(holder).merge(fleetOf(holder).remove(key, holder.peerId(), machine.peerId())));
        removed.add(machine.peerId());
    }

    @SimulationTest(seeds = 2)
    void all_members_agree_and_confirm_after_concurrent_joins_removals_and_a_restore(Simulation simulation) {
        List<Node> nodes = new Variety(simulation).nodes("machine", 6, 6, node -> run(simulation, node));
        Node desktop = nodes.get(0);
        Node nas = nodes.get(1);
        stored.put(
                desktop,
                FleetState.NONE.join(desktop.peerId(), Membership.create(key, desktop.name(), ticket(desktop))));
        List.of(nodes.get(2), nodes.get(3), nas).forEach(machine -> add(desktop, machine));
        Membership backup = fleetOf(desktop);
        List<Runnable> changes = List.of(
                () -> add(desktop, nodes.get(4)),
                () -> remove(desktop, nodes.get(2)),
                () -> remove(nas, nodes.get(3)),
                () -> {
                    // A restored profile signs a list that lacks all later changes.
                    Membership fork = FleetState.NONE
                            .join(nas.peerId(), backup)
                            .add(key, "late", ticket(nodes.get(5)))
                            .active()
                            .orElseThrow();
                    stored.put(nodes.get(5), FleetState.NONE.join(nodes.get(5).peerId(), fork));
                });
        changes.forEach(change ->
                simulation.world().at(ofMillis(desktop.random().nextLong(1_000, 25_000)), change));
        simulation.runWithFaults(ofSeconds(30));

        List<Node> members =
                nodes.stream().filter(node -> !removed.contains(node.peerId())).toList();
        simulation.eventually("all members have the same list, and every confirmation", ofMinutes(8), () -> {
            simulation.world().run(ofSeconds(2));
            for (Node member : members) {
                assertThat(fleetOf(member)).isEqualTo(fleetOf(desktop));
                assertThat(fleetOf(member).hasConfirmed(member.peerId())).isTrue();
                assertThat(stateOf(member).revoked()).hasSize(2).isEqualTo(removed);
                assertThat(stateOf(member).others()).hasSize(3);
                assertThat(hosts.get(member).peer().connections()).noneMatch(one -> removed.contains(one.remote()));
            }
        });
        // A removed machine that has not heard of it keeps dialing, so the members would never be idle.
        nodes.stream().filter(node -> !members.contains(node)).forEach(node -> node.kill(Duration.ofDays(1)));
        Baseline.check(simulation);
    }

    private void run(Simulation simulation, Node node) {
        ProfileHost host = new ProfileHost(
                new Variety(simulation).openPeer(node), () -> Contacts.NONE.with(stateOf(node)), _ -> {});
        hosts.put(node, host);
        FleetService service = new FleetService(host, change -> store(node, change), node::log);
        ContactLinks links = new ContactLinks(host, ofSeconds(10));
        while (true) {
            service.poll();
            links.update(host.refresh());
            simulation.world().sleep(ofSeconds(1));
        }
    }

    /** The write to the simulated disk only decides whether the change fails. */
    private FleetState store(Node node, UnaryOperator<FleetState> change) {
        try {
            Files.write(node.folder().resolve("fleet"), stateOf(node).encode().toArray());
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.STORAGE, "the disk has failed", e);
        }
        FleetState after = change.apply(stateOf(node));
        assertThat(after.revoked().containsAll(stateOf(node).revoked()))
                .as("no removal is forgotten")
                .isTrue();
        stored.put(node, after);
        return after;
    }
}
