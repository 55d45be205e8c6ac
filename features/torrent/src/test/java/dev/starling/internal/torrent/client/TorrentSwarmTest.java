package dev.starling.internal.torrent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.torrent.metainfo.Magnet;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.tracker.Announce;
import dev.starling.internal.torrent.tracker.UdpTrackerServer;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole swarms, in virtual time. */
class TorrentSwarmTest {
    private static final int PIECE = 32 << 10;
    private static final int BYTES = 100 * PIECE + 777;

    private final SimulatedWorld world = SimulatedWorld.seeded(11);
    private final byte[] film = new byte[BYTES];
    private Metainfo torrent;

    @BeforeEach
    void make() {
        world.latency(Duration.ofMillis(5), Duration.ofMillis(25)).bandwidth(80_000_000, 1 << 20);
        new SplittableRandom(3).nextBytes(film);
        torrent = TorrentMaker.make(MemoryFiles.of(film, PIECE), PIECE, List.of(), false, read -> {});
    }

    @AfterEach
    void close() {
        world.close();
    }

    private TorrentEngine client() {
        return TorrentEngine.open(world, Multiaddr.parse("/ip4/0.0.0.0/tcp/6881"), TorrentConfig.DEFAULT);
    }

    private Endpoint seed(MemoryFiles files) {
        TorrentEngine client = client();
        client.add(torrent, known -> files);
        return client.listenAddress();
    }

    @Test
    void a_file_comes_from_who_has_it() {
        MemoryFiles got = new MemoryFiles(BYTES);
        Torrent fetched = client().add(torrent, known -> got);
        fetched.addPeers(List.of(seed(MemoryFiles.of(film, PIECE))), false);

        assertThat(fetched.whenComplete().await(Duration.ofMinutes(1))).contains("memory");
        assertThat(got.bytes).isEqualTo(film);
        assertThat(fetched.progress().state().wasted()).isZero();
    }

    @Test
    void addresses_that_never_answer_hold_it_up_for_seconds_and_not_for_minutes() {
        Torrent fetched = client().add(torrent, known -> new MemoryFiles(BYTES));
        List<Endpoint> all = new ArrayList<>();
        for (int i = 1; i <= 16; i++) {
            all.add(Endpoint.parse("81.2.3." + i + ":6881"));
        }
        all.add(seed(MemoryFiles.of(film, PIECE)));
        fetched.addPeers(all, false);

        assertThat(fetched.whenComplete().await(Duration.ofSeconds(30))).isPresent();
    }

    @Test
    void many_give_it_to_each_other() {
        world.bandwidth(8_000_000, 256 << 10);
        TorrentEngine first = client();
        Torrent given = first.add(torrent, known -> MemoryFiles.of(film, PIECE));
        List<Torrent> all = new ArrayList<>();
        List<Endpoint> where = new ArrayList<>(List.of(first.listenAddress()));
        for (int i = 0; i < 8; i++) {
            TorrentEngine client = client();
            all.add(client.add(torrent, known -> new MemoryFiles(BYTES)));
            all.getLast().addPeers(where, false);
            where.add(client.listenAddress());
        }
        for (Torrent one : all) {
            assertThat(one.whenComplete().await(Duration.ofMinutes(2))).isPresent();
        }
        world.run(Duration.ofSeconds(2));

        // Eight have it, and who had it first has given it two and a half times at most.
        assertThat(given.progress().state().sent()).isLessThan(5L * BYTES / 2);
    }

    @Test
    void a_full_torrent_counts_each_declined_peer_and_logs_one_notice_with_the_limit() {
        List<String> notices = new ArrayList<>();
        TorrentConfig twoPeers = TorrentConfig.DEFAULT.peersMax(2).uploadPerSecond(1024);
        TorrentEngine seeder = TorrentEngine.open(world, Multiaddr.parse("/ip4/0.0.0.0/tcp/6881"), twoPeers)
                .onNotice(notices::add);
        Torrent seeded = seeder.add(torrent, known -> MemoryFiles.of(film, PIECE));
        for (int i = 0; i < 5; i++) {
            client().add(torrent, known -> new MemoryFiles(BYTES)).addPeers(List.of(seeder.listenAddress()), false);
            world.run(Duration.ofSeconds(1));
        }

        assertThat(notices)
                .containsExactly("declined a further peer, because the limit is 2 peers of one torrent: this is normal"
                        + " in a large swarm and needs no action (TorrentConfig.peersMax sets the limit)");
        assertThat(seeder.sources(seeded).getLast().status())
                .startsWith("2 connected")
                .endsWith("3 declined and 0 replaced at the limit");
    }

    @Test
    void a_magnet_link_is_enough() {
        MemoryFiles got = new MemoryFiles(BYTES);
        Endpoint from = seed(MemoryFiles.of(film, PIECE));
        Torrent fetched = client().add(new Magnet(torrent.infoHash(), "", List.of(), List.of(from)), known -> got);

        assertThat(fetched.whenComplete().await(Duration.ofMinutes(1))).isPresent();
        assertThat(fetched.metainfo()).map(Metainfo::name).contains("film");
        assertThat(got.bytes).isEqualTo(film);
    }

    @Test
    void what_an_earlier_attempt_has_left_is_looked_at_and_not_fetched_again() {
        MemoryFiles got = new MemoryFiles(BYTES);
        System.arraycopy(film, 0, got.bytes, 0, 60 * PIECE);
        got.present.set(0, 60);
        got.bytes[7 * PIECE + 5]++;
        Torrent fetched = client().add(torrent, known -> got);
        fetched.addPeers(List.of(seed(MemoryFiles.of(film, PIECE))), false);

        assertThat(fetched.whenComplete().await(Duration.ofMinutes(1))).isPresent();
        assertThat(fetched.whenInitialCheckDone().await(Duration.ofSeconds(1))).contains(59);
        assertThat(got.bytes).isEqualTo(film);
        assertThat(got.written.cardinality()).isEqualTo(BYTES - 59 * PIECE);
    }

    @Test
    void files_are_opened_once_although_a_peer_is_there_before_they_have_been_looked_at() {
        List<MemoryFiles> opened = new ArrayList<>();
        Torrent fetched = client().add(torrent, known -> {
            opened.add(new MemoryFiles(BYTES));
            world.sleep(Duration.ofSeconds(5));
            return opened.getFirst();
        });
        fetched.addPeers(List.of(seed(MemoryFiles.of(film, PIECE))), false);

        assertThat(fetched.whenComplete().await(Duration.ofMinutes(1))).isPresent();
        assertThat(opened).singleElement().extracting(files -> files.bytes).isEqualTo(film);
    }

    @Test
    void pieces_that_the_torrent_does_not_have_are_not_looked_for() {
        MemoryFiles files = MemoryFiles.of(film, PIECE);
        files.present.set(101, 109);
        assertThat(client().add(torrent, known -> files).whenComplete().await(Duration.ofMinutes(1)))
                .isPresent();
    }

    @Test
    void files_that_change_are_given_to_nobody() {
        MemoryFiles files = MemoryFiles.of(film, PIECE);
        TorrentEngine client = client();
        Torrent given = client.add(torrent, known -> files);
        assertThat(given.whenComplete().await(Duration.ofMinutes(1))).isPresent();
        files.changed = true;
        Torrent fetched = client().add(torrent, known -> new MemoryFiles(BYTES));
        fetched.addPeers(List.of(client.listenAddress()), false);

        assertThatThrownBy(() -> given.whenFailed().await(Duration.ofMinutes(1)))
                .hasMessage("it has changed");
        assertThat(fetched.progress().have()).isZero();
    }

    private DatagramRun<Void> tracker(List<Announce> heard) {
        DatagramRun<Void> tracker = world.newDatagramDriver()
                .open(new DatagramJob<>(
                        "tracker",
                        new UdpTrackerServer(
                                (asked, from) -> {
                                    heard.add(asked);
                                    return new Announce.Response(900, 1, 0, List.of());
                                },
                                Bytes.utf8("secret")),
                        List.of(Endpoint.parse("0.0.0.0:6969")),
                        2_000,
                        event -> {},
                        broken -> {}));
        tracker.begin();
        return tracker;
    }

    @Test
    void who_ends_as_soon_as_all_is_there_tells_the_tracker_of_both() {
        List<Announce> heard = new ArrayList<>();
        DatagramRun<Void> tracker = tracker(heard);
        Metainfo told = TorrentMaker.make(
                MemoryFiles.of(film, PIECE), PIECE, List.of(List.of("udp://" + tracker.local(0))), false, read -> {});
        TorrentEngine client = client();
        Torrent fetched = client.add(told, known -> new MemoryFiles(BYTES));
        // After a minute our address has to be proven to the tracker again.
        world.run(Duration.ofSeconds(70));
        fetched.addPeers(List.of(seed(MemoryFiles.of(film, PIECE))), false);
        assertThat(fetched.whenComplete().await(Duration.ofMinutes(1))).isPresent();
        client.close();
        world.run(Duration.ofSeconds(5));

        assertThat(heard)
                .extracting(Announce::event)
                .containsExactly(Announce.Event.STARTED, Announce.Event.COMPLETED, Announce.Event.STOPPED);
        assertThat(heard.getLast().received()).isEqualTo(BYTES);
        tracker.close();
    }

    @Test
    void a_tracker_hears_at_once_that_we_have_everything_and_counts_no_download() {
        List<Announce> heard = new ArrayList<>();
        DatagramRun<Void> tracker = tracker(heard);
        Metainfo told = TorrentMaker.make(
                MemoryFiles.of(film, PIECE), PIECE, List.of(List.of("udp://" + tracker.local(0))), false, read -> {});
        Torrent given = client().add(told, known -> MemoryFiles.of(film, PIECE));

        assertThat(given.whenFirstAnnounced().await(Duration.ofSeconds(5))).isPresent();
        world.run(Duration.ofSeconds(5));
        assertThat(heard).hasSize(1);
        assertThat(heard.getFirst().event()).isEqualTo(Announce.Event.STARTED);
        assertThat(heard.getFirst().left()).isZero();
        tracker.close();
    }

    @Test
    void who_gives_wrong_pieces_twice_is_left_and_the_file_is_right() {
        MemoryFiles bad = MemoryFiles.of(film, PIECE);
        MemoryFiles got = new MemoryFiles(BYTES);
        Endpoint liar = seed(bad);
        Torrent fetched = client().add(torrent, known -> got);
        world.run(Duration.ofSeconds(1));
        // Its pieces were right when it looked at them.
        for (int at = 0; at < BYTES; at += PIECE * 3) {
            bad.bytes[at]++;
        }
        fetched.addPeers(List.of(liar), false);
        world.run(Duration.ofSeconds(20));
        assertThat(fetched.progress().banned()).containsExactly(liar);
        fetched.addPeers(List.of(seed(MemoryFiles.of(film, PIECE))), false);

        assertThat(fetched.whenComplete().await(Duration.ofMinutes(2))).isPresent();
        assertThat(got.bytes).isEqualTo(film);
    }

    @Test
    void nobody_is_sent_to_private_addresses_by_strangers() {
        Torrent fetched = client().add(torrent, known -> new MemoryFiles(BYTES));
        fetched.addPeers(List.of(Endpoint.parse("192.168.1.1:8080"), Endpoint.parse("127.0.0.1:6881")), false);
        fetched.addPeers(List.of(Endpoint.parse("203.0.113.5:22")), false);
        world.run(Duration.ofSeconds(5));

        assertThat(fetched.progress().state().peers()).isZero();
        assertThat(world.eventCount()).isLessThan(200);
    }
}
