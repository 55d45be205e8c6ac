package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Delivery;
import dev.starling.node.inbox.Inbox;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("large")
class InboxSimulationTest {
    /** A transfer resumes in pieces of 1 MiB. */
    private final SampleFolder folder = new SampleFolder(3, 450_000);

    private final ContactBook contacts = new ContactBook();
    private final Set<Node> delivered = new HashSet<>();
    private final Set<Node> refused = new HashSet<>();
    private long limitBytes = Inbox.UNLIMITED;
    private Runnable whenAccepted = () -> {};
    private Runnable whenSaved = () -> {};
    private Inbox inbox;
    private long keptBytesMin;
    private boolean idWasNotStored;

    @SimulationTest(seeds = 2)
    void a_folder_arrives_intact_and_once_within_five_minutes_after_the_faults(Simulation simulation)
            throws IOException {
        Node desktop = desktop(simulation);
        deliverOnce(simulation, desktop, sender(simulation, "laptop", desktop));
        Baseline.check(simulation);
    }

    @SimulationTest(
            requireSometimes = true,
            seeds = 4,
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void a_power_cut_just_before_the_confirmation_does_not_deliver_twice(Simulation simulation) throws IOException {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node desktop = desktop(simulation);
        Node laptop = sender(simulation, "laptop", desktop);
        // Random schedules seldom hit this moment.
        whenSaved = () -> {
            whenSaved = () -> {};
            Node victim = simulation.seed() % 2 == 0 ? desktop : laptop;
            if (victim.isRunning()) {
                victim.crash(ofSeconds(1));
            }
        };
        deliverOnce(simulation, desktop, laptop);
        SampleFolder.cutPower(simulation);
        Baseline.check(simulation);
    }

    // The shared workload also marks conditions that only other tests are meant to reach.
    @SimulationTest(requireSometimes = false, seeds = 2, faults = FaultKind.PACKET_LOSS)
    void a_transfer_keeps_its_pieces_when_either_side_is_killed(Simulation simulation) throws IOException {
        Node desktop = desktop(simulation);
        Node laptop = sender(simulation, "laptop", desktop);
        whenAccepted = () -> {
            whenAccepted = () -> {};
            simulation.world().spawn("kill", () -> {
                while (inbox.progress().done() == 0 && !simulation.isHealed()) {
                    simulation.world().sleep(ofMillis(50));
                }
                if (!simulation.isHealed() && !SampleFolder.isOn(desktop)) {
                    // A killed sender's socket may still deliver the rest.
                    keptBytesMin = simulation.seed() % 2 == 0 ? inbox.progress().done() : 0;
                    (simulation.seed() % 2 == 0 ? desktop : laptop).kill(ofSeconds(1));
                }
            });
        };
        deliverOnce(simulation, desktop, laptop);
        Baseline.check(simulation);
    }

    private void deliverOnce(Simulation simulation, Node desktop, Node laptop) {
        simulation.runWithFaults(ofSeconds(40));
        simulation.eventually("the sender learns of the delivery", ofMinutes(5), () -> delivered.contains(laptop));
        assertThat(SampleFolder.isOn(desktop)).isTrue();
        if (!idWasNotStored) {
            assertThat(desktop.folder().resolve("album (2)")).doesNotExist();
        }
    }

    // The shared workload also marks conditions that only other tests are meant to reach.
    @SimulationTest(requireSometimes = false, seeds = 2)
    void concurrent_and_partial_transfers_stay_within_the_limit(Simulation simulation) throws IOException {
        limitBytes = 2_000_000;
        Node desktop = desktop(simulation);
        sender(simulation, "laptop", desktop);
        sender(simulation, "phone", desktop);
        simulation.invariant("the inbox is within its limit", () -> {
            assertThat(bytesIn(desktop.folder())).isLessThanOrEqualTo(limitBytes);
        });
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("one folder has arrived, and the other is refused", ofMinutes(5), () -> {
            return SampleFolder.isOn(desktop) && !refused.isEmpty();
        });
        assertThat(delivered).hasSizeLessThan(2);
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 1, faults = FaultKind.PACKET_LOSS)
    void a_contact_that_is_removed_during_its_transfer_is_cut_off_and_told_so(Simulation simulation)
            throws IOException {
        Node desktop = desktop(simulation);
        Node laptop = sender(simulation, "laptop", desktop);
        whenAccepted = () -> simulation.world().spawn("removal", () -> {
            simulation.world().sleep(ofMillis(200));
            contacts.remove(desktop, laptop);
        });
        simulation.runWithFaults(ofSeconds(10));
        simulation.eventually("the sender is refused", ofMinutes(2), () -> refused.contains(laptop));
        assertThat(SampleFolder.isOn(desktop)).isFalse();
        Baseline.check(simulation);
    }

    private static long bytesIn(Path inbox) throws IOException {
        long bytes = 0;
        try (Stream<Path> all = Files.walk(inbox)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }

    private Node desktop(Simulation simulation) {
        simulation.world().bandwidth(800_000, 64 << 10);
        Node desktop = simulation.node("desktop", node -> receive(simulation, node));
        folder.watch(simulation, desktop);
        return desktop;
    }

    private Node sender(Simulation simulation, String name, Node desktop) throws IOException {
        Node sender = simulation.node(name, node -> send(simulation, node, desktop));
        folder.writeTo(sender);
        contacts.pair(sender, desktop);
        return sender;
    }

    /** Starts the inbox again after a failure, as a service manager would. */
    private void receive(Simulation simulation, Node node) {
        ProfileHost host = contacts.open(node, new Variety(simulation).openPeer(node));
        while (true) {
            try {
                inbox = new Inbox(
                        simulation.world(),
                        ContactBook.profileData(node),
                        node.folder(),
                        limitBytes,
                        new Arrivals(simulation, node));
                host.serve(Inbox.SERVICE, List.of(ContactNetwork.ANY_CONTACT), inbox::serve);
                return;
            } catch (PeerException e) {
                node.log(e.getMessage());
                simulation.world().sleep(ofSeconds(2));
            }
        }
    }

    private final class Arrivals implements Inbox.Listener {
        private final Simulation simulation;
        private final Node node;

        Arrivals(Simulation simulation, Node node) {
            this.simulation = simulation;
            this.node = node;
        }

        @Override
        public void accepted(PeerId sender, Listing listing) {
            whenAccepted.run();
        }

        @Override
        public void saved(Inbox.Arrival arrival) {
            node.log("saved " + arrival.path());
            folder.acknowledge(node);
            simulation.sometimes("a transfer resumes", arrival.kept() > 0);
            assertThat(arrival.kept()).isGreaterThanOrEqualTo(keptBytesMin);
            whenSaved.run();
        }

        @Override
        public void failed(PeerId sender, String name, String reason, boolean resumable) {
            node.log("receiving failed: " + reason);
        }

        @Override
        public void note(String sentence) {
            node.log(sentence);
        }
    }

    /** Repeats the command after each failure and each restart, as a user would. */
    private void send(Simulation simulation, Node node, Node desktop) {
        contacts.open(node, new Variety(simulation).openPeer(node));
        Delivery.Listener listener = new Delivery.Listener() {
            @Override
            public void waiting(Delivery.Wait why, String detail) {
                node.log(why + ": " + detail);
            }

            @Override
            public void note(String sentence) {
                node.log(sentence);
                idWasNotStored |= sentence.endsWith("may arrive twice");
            }

            @Override
            public void delivered(boolean earlier) {
                simulation.sometimes("a repeated command finds its files delivered", earlier);
                folder.acknowledge(desktop);
                delivered.add(node);
            }
        };
        while (!delivered.contains(node)) {
            try (Contents contents = LocalContents.of(SampleFolder.on(node))) {
                new Delivery(
                                simulation.world(),
                                ContactBook.profileData(node),
                                contacts.link(node, desktop),
                                contents,
                                listener)
                        .run(Optional.empty());
            } catch (PeerException e) {
                node.log("sending failed with " + e.code() + ": " + e.getMessage());
                if (e.getMessage().matches(".*(left of its limit|does not have you as a contact).*")) {
                    refused.add(node);
                }
                simulation.world().sleep(ofSeconds(5));
            }
        }
    }
}
