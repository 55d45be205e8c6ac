package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.swarm.TorrentConfig;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.files.DownloadFolder;
import dev.starling.net.files.FolderContents;
import dev.starling.net.files.SeededFiles;
import dev.starling.net.torrent.TorrentListing;
import dev.starling.peer.PeerException;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import dev.starling.programs.bittorrent.TorrentMaker;
import dev.starling.programs.bittorrent.TrackerServer;
import dev.starling.sim.NatKind;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

class TorrentSimulationTest {
    private static final Multiaddr LISTEN = Multiaddr.parse("/ip4/0.0.0.0/tcp/6881");

    private final SampleFolder folder = new SampleFolder(3, 70_000);
    private Endpoint tracker;
    private Metainfo metainfo;

    @SimulationTest(seeds = 2)
    void a_torrent_file_and_a_magnet_link_complete_after_the_faults(Simulation simulation) throws IOException {
        download(simulation);
    }

    @SimulationTest(
            seeds = 2,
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
        while (true) {
            try (TorrentClient client = TorrentClient.open(simulation.world(), LISTEN, TorrentConfig.DEFAULT)) {
                boolean downloads = !SampleFolder.isOn(node);
                Torrent torrent = magnet
                        ? client.add(metainfo.magnet(), known -> open(node, known))
                        : client.add(metainfo, known -> open(node, known));
                while (torrent.whenComplete().await(ofMinutes(1)).isEmpty()) {
                    node.log("has " + torrent.verifiedPieces() + " from "
                            + client.sources(torrent).stream()
                                    .map(source -> source.status())
                                    .toList());
                }
                if (downloads) {
                    folder.acknowledge(node);
                }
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

    private static Store.Part open(Node node, Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return SampleFolder.isOn(node)
                ? SeededFiles.of(SampleFolder.on(node), listing, torrent.pieces())
                : DownloadFolder.at(SampleFolder.on(node)).part(listing, torrent.pieceBytes());
    }
}
