package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.bittorrent.Metainfo;
import dev.starling.core.Endpoint;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.files.FolderContents;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.PeerException;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentMaker;
import dev.starling.programs.bittorrent.TrackerServer;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

@Tag("large")
class TorrentSimulationTest {
    private final SampleFolder folder = new SampleFolder(3, 70_000);
    private Endpoint tracker;
    private Metainfo metainfo;
    private Path torrentFile;

    @SimulationTest(seeds = 2)
    void a_torrent_file_and_a_magnet_link_complete_after_the_faults(Simulation simulation) throws IOException {
        download(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "7",
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void downloads_survive_crashes_and_disk_faults(Simulation simulation) throws IOException {

        download(simulation);
        SampleFolder.cutPower(simulation);
    }

    private void download(Simulation simulation) throws IOException {
        simulation.world().bandwidth(200_000, 32 << 10);
        // The torrent has its own tracker and does not use the seed node.
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node trackerNode = simulation.node(
                "tracker",
                NatKind.OPEN,
                node -> tracker = TrackerServer.open(simulation.world(), Endpoint.parse("0.0.0.0:6969"))
                        .listenAddress());
        simulation.eventually("the tracker listens", ofSeconds(1), () -> tracker != null);
        // BitTorrent has no relays, so one side of each connection must be public.
        Node seeder = simulation.node("seeder", NatKind.OPEN, node -> share(simulation, node, false));
        folder.writeTo(seeder);
        try (FolderContents contents = FolderContents.of(SampleFolder.on(seeder))) {
            metainfo = TorrentMaker.make(contents, 32 << 10, List.of(List.of("udp://" + tracker)), false, read -> {});
        }
        torrentFile = Files.write(simulation.seedNode().folder().resolve("sample.torrent"), metainfo.encode());
        simulation.world().run(ofSeconds(1));
        List<Node> downloaders = List.of(
                simulation.node("file", node -> share(simulation, node, false)),
                simulation.node("magnet", node -> share(simulation, node, true)));
        downloaders.forEach(node -> folder.watch(simulation, node));
        simulation.runWithFaults(ofSeconds(30));
        // A restarted tracker learns of the seeder only at its next regular announce, after up to 15 minutes.
        Duration limit = ofMinutes(trackerNode.starts() > 1 ? 21 : 6);
        simulation.eventually(
                "all downloads complete", limit, () -> downloaders.stream().allMatch(SampleFolder::isOn));
    }

    /** Downloads and then seeds, and starts again after a failure of the disk. */
    private void share(Simulation simulation, Node node, boolean magnet) {
        Path target = SampleFolder.on(node);
        Consumer<TorrentOptions> settings = options -> options.dht(false)
                .saveAs(target.getFileName().toString())
                .onNotice(node::log)
                .onStall((download, idle) -> node.log("stalled at " + download.progress() + ": " + download.sources()));
        while (true) {
            boolean downloads = !SampleFolder.isOn(node);
            try (TorrentDownload download = magnet
                    ? TorrentDownload.start(
                            simulation.world(), metainfo.magnet().toString(), target.getParent(), settings)
                    : TorrentDownload.start(simulation.world(), torrentFile, target.getParent(), settings)) {
                assertThat(download.await()).isEqualTo(target);
                if (downloads) {
                    folder.acknowledge(node);
                }
                Torrent torrent = download.torrent();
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
