package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.access.TorrentAccess;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.disk.SeededFiles;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.net.torrent.TorrentClient;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads from one seeder, which needs about five seconds to upload its file. */
class TorrentDownloadTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final byte[] content = new byte[1_000_000];
    private final Path folder;
    private final Path torrentFile;
    private final TorrentEngine seeder;
    private final String link;

    TorrentDownloadTest(@TempDir Path root) throws IOException {
        folder = root.resolve("new/downloads");
        new SplittableRandom(1).nextBytes(content);
        Path original = Files.write(root.resolve("talk.bin"), content);
        seeder = TorrentAccess.openEngine(new TorrentOptions().dht(false).uploadLimit(200_000), world);
        try (LocalContents files = LocalContents.of(original)) {
            Metainfo metainfo = TorrentMaker.make(files, 32 << 10, List.of(), false, read -> {});
            seeder.add(metainfo, known -> SeededFiles.of(original, files.listing(), known.pieces()));
            torrentFile = Files.write(root.resolve("talk.torrent"), metainfo.encode());
            link = metainfo.magnet() + "&x.pe=" + seeder.listenAddress();
        }
        world.sleep(ofSeconds(1));
    }

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    @Test
    void a_magnet_link_is_saved_in_a_new_folder_with_rising_progress() {
        List<TorrentDownload.Progress> seen = new ArrayList<>();
        try (TorrentDownload download = TorrentDownload.start(world, link, folder)) {
            assertThat(download.await(seen::add))
                    .isEqualTo(folder.resolve("talk.bin"))
                    .hasBinaryContent(content);
        }
        assertThat(seen)
                .extracting(TorrentDownload.Progress::fraction)
                .isSorted()
                .endsWith(1.0);
        assertThat(seen).anyMatch(progress -> progress.fraction() > 0 && progress.fraction() < 1);
        assertThat(seen.getLast().totalBytes()).isEqualTo(content.length);
    }

    @Test
    void closing_cancels_a_download_and_the_next_one_keeps_its_pieces() {
        TorrentDownload first = TorrentDownload.start(world, link, folder);
        while (first.progress().fraction() < 0.3) {
            world.sleep(Duration.ofMillis(100));
        }
        first.close();
        assertFails(PeerException.Code.CLOSED, "cancelled", first::await);
        assertThat(folder.resolve("talk.bin")).doesNotExist();

        List<String> notices = new ArrayList<>();
        Endpoint peer = seeder.listenAddress();
        try (TorrentDownload second = TorrentDownload.start(
                world, torrentFile, folder, options -> options.peer(peer).onNotice(notices::add))) {
            assertThat(second.await()).hasBinaryContent(content);
            assertThat(TorrentAccess.torrent(second).resumedBytes())
                    .isGreaterThanOrEqualTo(first.progress().verifiedBytes());
        }
        assertThat(notices).singleElement().asString().startsWith("resuming: ");
    }

    @Test
    void a_skipped_private_peer_is_reported_with_the_option_that_allows_it() {
        List<String> notices = new ArrayList<>();
        try (TorrentDownload download = TorrentDownload.start(
                world, link + "&x.pe=127.0.0.1:6881", folder, options -> options.onNotice(notices::add))) {
            assertThat(download.await()).hasBinaryContent(content);
        }
        assertThat(notices).singleElement().asString().contains("127.0.0.1:6881", "TorrentOptions.privateAddresses");
    }

    @Test
    void cancelling_the_future_stops_the_transfer() {
        try (TorrentDownload download = TorrentDownload.start(world, link, folder)) {
            world.sleep(ofSeconds(2));
            download.whenComplete().toCompletableFuture().cancel(true);
            world.sleep(ofMinutes(1));
            assertThat(download.progress().fraction()).isStrictlyBetween(0.0, 1.0);
        }
        assertThat(folder.resolve("talk.bin")).doesNotExist();
    }

    @Test
    void another_file_with_the_same_name_fails_the_download_and_is_not_changed() throws IOException {
        Path existing = Files.writeString(Files.createDirectories(folder).resolve("talk.bin"), "notes");
        try (TorrentDownload download = TorrentDownload.start(world, link, folder)) {
            assertFails(PeerException.Code.STORAGE, "existing files are not overwritten", download::await);
        }
        assertThat(existing).hasContent("notes");
    }

    @Test
    void a_download_without_peers_reports_its_stall_once_and_keeps_trying() {
        List<Duration> stalls = new ArrayList<>();
        try (TorrentDownload download = TorrentDownload.start(
                world, torrentFile, folder, options -> options.onStall((stalled, idle) -> stalls.add(idle)))) {
            assertThat(download.whenComplete().await(ofMinutes(10))).isEmpty();
            assertThat(stalls).containsExactly(ofSeconds(10));
            TorrentAccess.torrent(download).addPeers(List.of(seeder.listenAddress()), true);
            assertThat(download.await()).hasBinaryContent(content);
        }
    }

    @Test
    void a_client_downloads_on_its_own_port_and_takes_each_torrent_once() {
        Endpoint peer = seeder.listenAddress();
        try (TorrentClient client =
                TorrentClient.open(world, options -> options.dht(false).peer(peer))) {
            assertThat(client.download(torrentFile, folder).await()).hasBinaryContent(content);
            assertThatThrownBy(() -> client.download(link, folder)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void several_clients_on_one_host_each_find_a_free_port() {
        List<TorrentClient> clients = new ArrayList<>();
        world.newHost("laptop").spawn("opens", () -> {
            for (int i = 0; i < 3; i++) {
                clients.add(TorrentClient.open(world, options -> options.dht(false)));
            }
        });
        world.run(Duration.ofSeconds(1));
        assertThat(clients).extracting(TorrentClient::listenAddress).hasSize(3).doesNotHaveDuplicates();
        clients.forEach(TorrentClient::close);
    }

    @Test
    void a_client_refuses_to_seed_changed_data() throws IOException {
        Path changed = Files.write(torrentFile.resolveSibling("changed.bin"), new byte[content.length]);
        try (TorrentClient client = TorrentClient.open(world, options -> options.dht(false))) {
            assertThatThrownBy(() -> client.seed(torrentFile, changed)).hasMessageContaining("cannot seed");
        }
    }

    @Test
    void a_bad_source_is_refused_before_anything_is_created() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TorrentDownload.start(world, "talk.torrent", folder))
                .withMessageContaining("pass a torrent file as a Path");
        Path notATorrent = torrentFile.resolveSibling("talk.bin");
        assertFails(PeerException.Code.PROTOCOL, "talk.bin", () -> TorrentDownload.start(world, notATorrent, folder));
        assertThat(folder).doesNotExist();
    }

    private static void assertFails(PeerException.Code code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
