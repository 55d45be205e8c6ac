package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.node.fleet.Enrollment;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Pending;
import dev.starling.reach.Ticket;
import dev.starling.transfer.Code;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A fleet has no third member that could pass on what two have failed to exchange. */
final class FleetStepsTest {
    private static final Identity KEY = Identity.generate(new SplittableRandom(1_000));
    private static final PeerId STOLEN =
            Identity.generate(new SplittableRandom(1_001)).peerId();

    private final Map<Node, FleetState> applied = new HashMap<>();
    private int exchanges;

    private static FleetFile fileOf(Node node) {
        return new FleetFile(new UserFolders(node.folder(), node.folder()));
    }

    private static Ticket ticket(PeerId peer) {
        return Ticket.parse(peer.toString());
    }

    @EveryStep
    void a_removal_reaches_the_other_member_and_is_confirmed_only_when_it_is_stored(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node desktop = scenario.node("desktop", node -> up(simulation, scenario, node));
        Node nas = scenario.node("nas", node -> up(simulation, scenario, node));
        Membership fleet = update(
                        desktop,
                        state -> state.create(KEY, "desktop", ticket(desktop.peerId()))
                                .add(KEY, "nas", ticket(nas.peerId()))
                                .add(KEY, "laptop", ticket(STOLEN)))
                .membership()
                .orElseThrow();
        update(nas, state -> state.join(nas.peerId(), fleet));
        scenario.warmUp();
        update(desktop, state -> state.merge(fleet.remove(KEY, desktop.peerId(), STOLEN)));
        scenario.run(
                ofSeconds(4),
                ofMinutes(2),
                () -> assertThat(applied.get(desktop).membership().orElseThrow().hasConfirmed(nas.peerId()))
                        .isTrue());
        nas.crash(ofSeconds(1));
        assertThat(fileOf(nas).read().revoked()).containsExactly(STOLEN);
        Baseline.check(simulation);
    }

    private FleetState update(Node node, UnaryOperator<FleetState> change) {
        FleetState state = fileOf(node).update(change);
        applied.put(node, state);
        return state;
    }

    private void up(Simulation simulation, Scenario scenario, Node node) {
        applied.put(node, fileOf(node).read());
        ProfileHost host =
                new ProfileHost(scenario.openPeer(node), () -> Contacts.NONE.with(applied.get(node)), _ -> {});
        FleetService service = new FleetService(host, change -> update(node, change), _ -> {});
        ContactLinks links = new ContactLinks(host, ofSeconds(10));
        while (true) {
            service.poll();
            links.update(host.refresh());
            simulation.world().sleep(ofSeconds(1));
        }
    }

    @EveryStep
    void an_enrolment_succeeds_only_when_both_machines_have_stored_the_list(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        Pending<Code> code = simulation.world().pending();
        Set<Node> succeeded = new HashSet<>();
        Consumer<TransferOptions> server = options ->
                options.server(simulation.seedServices().mailboxUrl()).connectTimeout(Scenario.TIMEOUT);
        Node holder = scenario.node("holder", node -> {
            Transfers transfers = Transfers.on(scenario.openAlone(node));
            if (node.starts() == 1
                    && exchange(
                            scenario,
                            "add",
                            () -> transfers.exchange(
                                    Enrollment.PURPOSE,
                                    swap -> Enrollment.invite(
                                            swap,
                                            ticket -> update(node, state -> state.add(KEY, "new", ticket))
                                                    .active()
                                                    .orElseThrow()),
                                    code::complete,
                                    server))) {
                succeeded.add(node);
            }
        });
        Node machine = scenario.node("machine", node -> {
            Transfers transfers = Transfers.on(scenario.openAlone(node));
            Code typed = code.await(ofDays(1)).orElseThrow();
            if (node.starts() == 1
                    && exchange(
                            scenario,
                            "join",
                            () -> transfers.exchange(
                                    Enrollment.PURPOSE,
                                    swap -> Enrollment.join(swap, ticket(node.peerId()), fileOf(node)),
                                    _ -> {},
                                    server.andThen(options -> options.code(typed))))) {
                succeeded.add(node);
            }
        });
        update(holder, state -> state.create(KEY, "holder", ticket(holder.peerId())));
        scenario.run(ofSeconds(5), ofSeconds(30), () -> {
            if (!scenario.hadRestart() && !scenario.had(FaultKind.DISK_ERROR, FaultKind.DISK_FULL)) {
                assertThat(succeeded).containsExactlyInAnyOrder(holder, machine);
            }
        });
        if (!succeeded.isEmpty()) {
            for (Node node : List.of(holder, machine)) {
                node.crash(ofSeconds(1));
                assertThat(fileOf(node).read().others())
                        .as("the other members at %s", node)
                        .hasSize(1);
            }
        }
        // The tasks of a crashed node unwind when time next passes.
        simulation.world().run(ofMillis(1));
        // A side whose partner has failed waits for another attempt with the same code.
        Baseline.check(
                simulation, () -> {}, exchanges == 0 ? List.of() : List.of("transfer.", "internal.transfer.wormhole."));
    }

    private boolean exchange(Scenario scenario, String name, Scenario.Operation operation) {
        exchanges++;
        try {
            return scenario.attempt(name, operation);
        } finally {
            exchanges--;
        }
    }
}
