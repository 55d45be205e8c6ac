package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A user of Gnutella or Napster who shares one file that is named after the node, with the default options of the command line. */
abstract class SharingUser {
    final World world;
    final Node node;
    final List<FoundFile> results = new ArrayList<>();
    private int downloads;

    SharingUser(Simulation simulation, Node node) {
        world = simulation.world();
        this.node = node;
    }

    /** Returns a task that puts the next node into one home network. */
    static Runnable newLan(Simulation simulation) {
        // The seed node would otherwise start with the first node, and take its place in the LAN.
        simulation.seedNode();
        Peer resident = simulation.world().nextNat(NatKind.PRC).peer(options -> {});
        return () -> simulation.world().nextInSameLan(resident);
    }

    abstract void query(String words);

    abstract Downloads.Protocol protocol();

    final SplittableRandom random() {
        return new SplittableRandom(node.random().nextLong());
    }

    final SharedFiles share() throws IOException {
        Path file = Files.writeString(node.folder().resolve(fileName(node)), content(node));
        return new SharedFiles(world, LocalContents.of(file), node::log);
    }

    private static String fileName(Node owner) {
        return "Café Moonlight 月光奏鸣曲 " + owner.name() + ".ogg";
    }

    private static String content(Node owner) {
        return owner.name().repeat(2_000);
    }

    /** Requires that one search by prefixes finds exactly the files of these nodes. */
    final void assertFinds(List<Node> owners) {
        results.clear();
        node.host().spawn("search", () -> query("cafe moon 月光"));
        world.sleep(ofSeconds(2));
        assertThat(results.stream().map(FoundFile::name))
                .as("the results of %s", node)
                .containsExactlyInAnyOrderElementsOf(
                        owners.stream().map(SharingUser::fileName).toList());
    }

    /** Downloads a result of the last search, which must succeed or fail within 12 s. */
    final void download(Node owner) throws IOException {
        FoundFile found = results.stream()
                .filter(file -> file.name().equals(fileName(owner)))
                .findFirst()
                .orElseThrow();
        Listing listing = Listing.file(found.name(), found.bytes(), 0, 0);
        Path target = node.folder().resolve("download" + downloads++);
        try (FileDownload download = FileDownload.begin(
                world,
                new FileDownload.Plan(found.source().file(), listing.pieceBytes(), found.sha1(), protocol()),
                DownloadFolder.at(target).part(listing),
                List.of(found.source()))) {
            assertThat(download.complete().await(ofSeconds(12)))
                    .as("the download of %s from %s", node, owner)
                    .isPresent();
        }
        assertThat(Files.readString(target)).isEqualTo(content(owner));
    }
}
