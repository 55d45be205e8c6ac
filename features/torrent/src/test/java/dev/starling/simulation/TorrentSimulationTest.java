package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.access.TorrentAccess;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.client.TrackerServer;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.PeerException;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

@Tag("large")
class TorrentSimulationTest {
    /** A tracker forgets a peer that has not announced for this long. */
    private static final Duration PEER_LIFETIME = ofMinutes(31);

    /** A seeder's regular announce after 15 minutes, a downloader's after 5 more, and the download. */
    private static final Duration REDISCOVERY = ofMinutes(21);

    private static final Duration FAULTS = ofSeconds(30);

    private final SampleFolder folder = new SampleFolder(3, 70_000);
    private final Map<Node, TorrentDownload> running = new LinkedHashMap<>();
    /** The nodes whose current client has been connected to a seeder, and thus needs no tracker. */
    private final Set<Node> introduced = new HashSet<>();
    /** The nodes whose current client has started after the tracker, and thus announces to it without waiting for an interval. */
    private final Set<Node> announcing = new HashSet<>();

    private Endpoint tracker;
    private Metainfo metainfo;
    private Path torrentFile;

    @SimulationTest(
            seeds = 2,
            regressions = "20270103057,unordered-disk:magnet@0,crash:magnet@23237+100:magnet:disk:17")
    void a_torrent_file_and_a_magnet_link_complete_after_the_faults(Simulation simulation) throws IOException {
        Variety variety = new Variety(simulation);
        download(simulation, variety, PEER_LIFETIME.plusMinutes(4));
        if (simulation.now().compareTo(PEER_LIFETIME) > 0) {
            Node late = simulation.node("late", node -> share(simulation, variety, node, true));
            folder.watch(simulation, late);
            simulation.eventually(
                    "a renewed announce leads a new peer to a seeder", REDISCOVERY, () -> SampleFolder.isOn(late));
        }
        Baseline.checkIdle(simulation);
        // A silent BitTorrent connection is closed after three minutes, which is all the time that the baseline allows.
        simulation.nodes().forEach(node -> node.host().disconnect(ofMinutes(1)));
        simulation.world().run(ofSeconds(30));
        Baseline.check(
                simulation,
                () -> running.forEach(
                        (node, download) -> assertThat(download.progress().peers())
                                .as("the peers of %s", node)
                                .isZero()));
    }

    @SimulationTest(
            requireSometimes = true,
            seeds = 2,
            regressions = {
                "7,crash-during-write:tracker@2369+25616=6,crash-during-write:magnet@6351+23649=1,"
                        + "kill:tracker@10342+928,kill:tracker@12534+2977,crash-during-write:magnet@29073+288=9",
                "20270103030,crash:tracker@7186+4746,crash:tracker@11896+2469,crash:file@13217+3333,"
                        + "crash:magnet@13670+46,crash:magnet@16239+46,crash:magnet@17331+833,crash:magnet@18544+46,"
                        + "crash:file@19524+2412,crash:magnet@21352+4335,crash:seeder@22443+4712"
            },
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void downloads_survive_crashes_and_disk_faults(Simulation simulation) throws IOException {
        download(simulation, Variety.none(simulation), FAULTS);
        SampleFolder.cutPower(simulation);
        // The tracker has restarted too, so the magnet link may wait for its metadata until the seeder's next announce.
        Baseline.check(simulation, () -> {}, List.of("internal.host.DefaultPending"));
    }

    private void download(Simulation simulation, Variety variety, Duration occasional) throws IOException {
        simulation.world().bandwidth(200_000, 32 << 10);
        // The torrent has its own tracker and does not use the seed node.
        simulation.seedNode().excludeFaults(FaultKind.values());
        simulation.node("tracker", NatKind.OPEN, node -> {
            announcing.clear();
            tracker = TrackerServer.open(simulation.world(), Endpoint.parse("0.0.0.0:6969"))
                    .listenAddress();
        });
        simulation.eventually("the tracker listens", ofSeconds(1), () -> tracker != null);
        // BitTorrent has no relays, so one side of each connection must be public.
        Node seeder = simulation.node("seeder", NatKind.OPEN, node -> share(simulation, variety, node, false));
        folder.writeTo(seeder);
        try (LocalContents contents = LocalContents.of(SampleFolder.on(seeder))) {
            int pieceBytes = variety.oneOf("piece size", List.of(32 << 10, 16 << 10, 256 << 10));
            metainfo = TorrentMaker.make(contents, pieceBytes, List.of(List.of("udp://" + tracker)), false, read -> {});
        }
        torrentFile = Files.write(simulation.seedNode().folder().resolve("sample.torrent"), metainfo.encode());
        simulation.world().run(ofSeconds(1));
        List<Node> downloaders = new ArrayList<>(List.of(
                simulation.node("file", node -> share(simulation, variety, node, false)),
                simulation.node("magnet", node -> share(simulation, variety, node, true))));
        downloaders.addAll(variety.nodes("other", 0, 1, node -> share(simulation, variety, node, false)));
        downloaders.forEach(node -> folder.watch(simulation, node));
        simulation.invariant(
                "the seeders are among the peers",
                () -> running.forEach((node, download) -> {
                    TorrentDownload.Progress progress = download.progress();
                    assertThat(progress.seeders()).isBetween(0, progress.peers());
                    if (progress.seeders() > 0) {
                        introduced.add(node);
                    }
                }));
        simulation.runWithFaults(FAULTS, occasional);
        // A restarted tracker learns of the seeder only at its next regular announce.
        Duration took = simulation.eventually("the downloads that can find the seeder complete", ofMinutes(6), () -> {
            assertThat(downloaders)
                    .filteredOn(node -> announcing.contains(seeder) || introduced.contains(node))
                    .allMatch(SampleFolder::isOn);
        });
        simulation.sometimes(
                "a download waits for the seeder's next announce",
                !downloaders.stream().allMatch(SampleFolder::isOn));
        simulation.eventually(
                "all downloads complete",
                REDISCOVERY.minus(took),
                () -> downloaders.stream().allMatch(SampleFolder::isOn));
    }

    /** Downloads and then seeds, and starts again after a failure of the disk. */
    private void share(Simulation simulation, Variety variety, Node node, boolean magnet) {
        int uploadLimit = variety.oneOf("upload limit of " + node, List.of(0, 40_000));
        boolean cancels = variety.chooses(node + " cancels");
        Path target = SampleFolder.on(node);
        Consumer<TorrentOptions> settings = options -> options.dht(false)
                .uploadLimit(uploadLimit)
                .saveAs(target.getFileName().toString())
                .onNotice(node::log)
                .onStall((download, idle) -> node.log("stalled at " + download.progress() + ": " + download.sources()));
        while (true) {
            running.remove(node);
            introduced.remove(node);
            announcing.add(node);
            boolean downloads = !SampleFolder.isOn(node);
            try (TorrentDownload download = magnet
                    ? TorrentDownload.start(
                            simulation.world(), metainfo.magnet().toString(), target.getParent(), settings)
                    : TorrentDownload.start(simulation.world(), torrentFile, target.getParent(), settings)) {
                running.put(node, download);
                if (cancels
                        && downloads
                        && download.whenComplete().await(ofSeconds(2)).isEmpty()
                        && !simulation.isHealed()) {
                    node.log("cancels the download");
                    cancels = false;
                    continue;
                }
                assertThat(download.await()).isEqualTo(target);
                if (downloads) {
                    folder.acknowledge(node);
                }
                Torrent torrent = TorrentAccess.torrent(download);
                assertThat(torrent.progress().banned()).as("the banned peers").isEmpty();
                simulation.sometimes(
                        "a download resumes", torrent.resumedBytes() > 0 && torrent.resumedBytes() < metainfo.bytes());
                torrent.whenFailed().await(ofDays(1));
            } catch (PeerException e) {
                node.log("failed: " + e.getMessage());
                assertThat(e.code()).isEqualTo(PeerException.Code.STORAGE);
            }
            simulation.world().sleep(ofSeconds(3));
        }
    }
}
