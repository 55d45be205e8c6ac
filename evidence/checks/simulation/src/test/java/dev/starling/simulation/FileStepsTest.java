package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.internal.torrent.access.TorrentAccess;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.client.TrackerServer;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.ipfs.GetResult;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Delivery;
import dev.starling.node.inbox.Inbox;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.sim.NatKind;
import dev.starling.transfer.Code;
import dev.starling.transfer.Contents;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Transfers;
import dev.starling.transfer.TransitRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/** A folder gets its name only when it is complete, arrives once, and survives a power cut after it has been acknowledged. */
final class FileStepsTest {
    private static final Duration DEADLINE = ofMinutes(3);

    private final SampleFolder folder = new SampleFolder(2, 3_000);
    private final ContactBook contacts = new ContactBook();
    private final List<Code> codes = new ArrayList<>();

    @EveryStep
    void a_transfer_with_a_code_arrives_intact(Simulation simulation) throws IOException {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        boolean direct = simulation.seed() % 2 == 0;
        Node receiver = scenario.node("receiver", node -> {
            Transfers transfers = Transfers.on(scenario.openPeer(node));
            while (!SampleFolder.isOn(node)) {
                scenario.work();
                if (!codes.isEmpty()) {
                    try (IncomingTransfer transfer = transfers.receive(
                            codes.getLast(),
                            options -> simulation
                                    .seedServices()
                                    .configureTransfer(options.acceptDirectConnections(direct)))) {
                        node.cancelWith("close", transfer::close);
                        scenario.attempt("receive", () -> {
                            transfer.awaitOffer(Scenario.TIMEOUT);
                            transfer.accept(DownloadFolder.at(SampleFolder.on(node)));
                            folder.acknowledge(node);
                        });
                    }
                }
            }
        });
        folder.writeTo(scenario.node("sender", node -> {
            Transfers transfers = Transfers.on(scenario.openPeer(node));
            scenario.awaitFaults();
            scenario.complete("send", () -> {
                if (!SampleFolder.isOn(receiver)) {
                    try (OutgoingTransfer transfer = transfers.sendFiles(
                            LocalContents.of(SampleFolder.on(node)),
                            options -> simulation
                                    .seedServices()
                                    .configureTransfer(options.acceptDirectConnections(direct)))) {
                        node.cancelWith("close", transfer::close);
                        codes.add(transfer.code());
                        awaitOrGiveUp(scenario, transfer, receiver);
                    }
                }
            });
        }));
        finish(simulation, scenario.warmUp(), ofSeconds(5), 1, receiver);
    }

    @SimulationTest(
            everyStep = true,
            faults = {FaultKind.STREAM_RESET, FaultKind.DIAL_FAILURE})
    @Tag("large")
    @Tag("steps")
    void two_receivers_that_fail_to_share_a_piece_get_it_from_the_sender_without_lingering(Simulation simulation)
            throws IOException {
        Scenario scenario = new Scenario(simulation);
        folder.writeTo(scenario.node("sender", node -> {
                    try (OutgoingTransfer transfer = Transfers.on(scenario.openPeer(node))
                            .sendFiles(
                                    LocalContents.of(SampleFolder.on(node)),
                                    options -> simulation.seedServices().configureTransfer(options.receivers(2)))) {
                        codes.add(transfer.code());
                        transfer.await();
                    }
                })
                .excludeFaults(FaultKind.values()));
        Node.Program receiver = node -> {
            Transfers transfers = Transfers.on(scenario.openPeer(node));
            scenario.awaitFaults();
            scenario.complete(node.name(), () -> {
                try (IncomingTransfer transfer =
                        transfers.receive(codes.getLast(), simulation.seedServices()::configureTransfer)) {
                    transfer.awaitOffer(Scenario.TIMEOUT);
                    transfer.accept(DownloadFolder.at(SampleFolder.on(node)));
                }
            });
        };
        List.of("ann", "ben").forEach(name -> folder.watch(simulation, scenario.node(name, receiver)));
        scenario.warmUp()
                .run(
                        ofSeconds(7),
                        ofSeconds(3),
                        () -> assertThat(scenario.completed()).hasSize(2));
        Baseline.check(simulation);
    }

    /** A sender cannot tell a lost confirmation from an interrupted download, and waits for the receiver's return until its user ends it. */
    private void awaitOrGiveUp(Scenario scenario, OutgoingTransfer transfer, Node receiver) {
        while (!transfer.await(Scenario.TIMEOUT)) {
            if (scenario.mayFail() && SampleFolder.isOn(receiver)) {
                return;
            }
        }
        folder.acknowledge(receiver);
    }

    @EveryStep
    void an_inbox_saves_a_delivery_exactly_once(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        Node desktop = scenario.node("desktop", node -> {
            ProfileHost host = contacts.open(node, scenario.openPeer(node));
            // The limit has room for one copy, so a reservation that is not returned refuses the repetition.
            Inbox inbox = scenario.get(
                    "open",
                    () -> new Inbox(
                            simulation.world(),
                            ContactBook.profileData(node),
                            node.folder(),
                            45_000,
                            new InboxTest.Arrivals()));
            host.serve(Inbox.SERVICE, List.of(ContactNetwork.ANY_CONTACT), inbox::serve);
        });
        Node laptop = scenario.node("laptop", node -> {
            contacts.open(node, scenario.openPeer(node));
            scenario.awaitFaults();
            scenario.twiceAtMost("deliver", () -> {
                if (scenario.completed().isEmpty()) {
                    try (Contents contents = LocalContents.of(SampleFolder.on(node))) {
                        new Delivery(
                                        simulation.world(),
                                        ContactBook.profileData(node),
                                        contacts.link(node, desktop),
                                        contents,
                                        new Receipts(scenario, desktop))
                                .run(Optional.empty());
                    }
                }
            });
        });
        folder.writeTo(laptop);
        contacts.pair(laptop, desktop);
        finish(simulation, scenario.warmUp(), ofSeconds(5), 1, desktop);
        assertThat(desktop.folder().resolve("album (2)")).doesNotExist();
    }

    private final class Receipts implements Delivery.Listener {
        private final Scenario scenario;
        private final Node receiver;

        Receipts(Scenario scenario, Node receiver) {
            this.scenario = scenario;
            this.receiver = receiver;
        }

        @Override
        public void waiting(Delivery.Wait why, String detail) {}

        @Override
        public void note(String sentence) {}

        @Override
        public void delivered(boolean earlier) {
            folder.acknowledge(receiver);
            scenario.complete("deliver", scenario::work);
        }
    }

    @EveryStep
    void ipfs_content_arrives_from_its_only_provider(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        IpfsOptions direct = IpfsOptions.defaults().withoutDht();
        List<Cid> roots = new ArrayList<>();
        Node provider = scenario.node(
                "provider",
                node -> roots.add(
                        Ipfs.on(scenario.openAlone(node), direct).add(IpfsDisk.source(SampleFolder.on(node)))));
        folder.writeTo(provider);
        scenario.warmUp();
        Node.Program getter = node -> {
            Peer peer = scenario.openAlone(node);
            Ipfs ipfs = Ipfs.on(peer, direct);
            ipfs.addProvider(scenario.address(provider));
            scenario.complete(node.name(), () -> {
                if (!SampleFolder.isOn(node)) {
                    Pending<GetResult> result = peer.supplyAsync(
                            () -> ipfs.get(IpfsPath.of(roots.getFirst()), IpfsDisk.destination(SampleFolder.on(node))),
                            _ -> {});
                    node.cancelWith("cancel", result::cancel);
                    if (!scenario.attempt(
                            "get", () -> assertThat(result.await(DEADLINE)).isPresent())) {
                        assertThat(scenario.had(FaultKind.CANCELLATION, FaultKind.DISK_ERROR, FaultKind.DISK_FULL))
                                .as("a fault that a download does not hide")
                                .isTrue();
                        throw new IOException("the download has failed");
                    }
                    folder.acknowledge(node);
                }
            });
        };
        finish(
                simulation,
                scenario,
                ofSeconds(3),
                2,
                scenario.node("ann", getter),
                scenario.node("ben", getter).excludeFaults(FaultKind.values()));
    }

    @EveryStep
    void a_torrent_arrives_from_its_only_seeder(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        // A restarted tracker learns of the seeder only after the interval of its announces.
        Node tracker = scenario.node(
                        "tracker", _ -> TrackerServer.open(simulation.world(), Endpoint.parse("0.0.0.0:6969")))
                .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        Path file = simulation.seedNode().folder().resolve("sample.torrent");
        Consumer<TorrentOptions> settings = options -> options.dht(false);
        Node seeder = scenario.node(
                "seeder",
                node -> scenario.twiceAtMost("seed", () -> {
                    try (TorrentDownload seeding =
                            TorrentDownload.start(simulation.world(), file, node.folder(), settings)) {
                        seeding.await();
                        TorrentAccess.torrent(seeding).whenFailed().await(ofDays(1));
                        throw new IOException("the seeding has failed");
                    }
                }));
        folder.writeTo(seeder);
        Metainfo metainfo;
        try (LocalContents contents = LocalContents.of(SampleFolder.on(seeder))) {
            metainfo = TorrentMaker.make(
                    contents,
                    16 << 10,
                    List.of(List.of("udp://" + tracker.host().ip() + ":6969")),
                    false,
                    _ -> {});
        }
        Files.write(file, metainfo.encode());
        Node leecher = simulation.node("leecher", NatKind.PRC, node -> {
            scenario.awaitFaults();
            scenario.complete("download", () -> {
                try (TorrentDownload download = simulation.seed() % 2 == 0
                        ? TorrentDownload.start(simulation.world(), file, node.folder(), settings)
                        : TorrentDownload.start(
                                simulation.world(), metainfo.magnet().toString(), node.folder(), settings)) {
                    node.cancelWith("close", download::close);
                    download.await();
                    folder.acknowledge(node);
                }
            });
        });
        finish(simulation, scenario.warmUp(), ofSeconds(5), 1, leecher);
    }

    private void finish(Simulation simulation, Scenario scenario, Duration period, int operations, Node... receivers) {
        List.of(receivers).forEach(node -> folder.watch(simulation, node));
        scenario.run(period, DEADLINE, () -> {
            assertThat(scenario.completed()).hasSize(operations);
            assertThat(receivers).allMatch(SampleFolder::isOn);
        });
        // Only TCP keep-alive, which the simulator does not model, ends a pair whose clients go offline while they
        // close.
        TransitRelay relay = simulation.seedServices().transit().orElseThrow();
        simulation.eventually(
                "the transit relay has no connection",
                DEADLINE,
                () -> relay.counters().get("connections") == 0);
        Baseline.check(simulation);
    }
}
