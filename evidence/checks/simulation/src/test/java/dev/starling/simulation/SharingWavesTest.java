package dev.starling.simulation;

import static dev.starling.simulation.Waves.TIMEOUT;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.live.GnutellaClient;
import dev.starling.filesharing.napster.live.NapsterPeer;
import dev.starling.filesharing.napster.live.NapsterServerRunner;
import dev.starling.filesharing.napster.live.NapsterSession;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.torrent.dht.DhtCommand;
import dev.starling.internal.torrent.dht.DhtEvent;
import dev.starling.internal.torrent.dht.DhtMachine;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the file-sharing networks at ten times their limits. One server stays, and each wave has new clients. */
@Tag("large")
class SharingWavesTest {
    private static final int PORT = 6346;
    private static final Multiaddr LISTEN = Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT);
    private static final int RESULTS_MAX = 100;

    private final Waves waves = new Waves();
    private final SimulatedWorld world = waves.world;
    private final SimulatedHost server = world.newHost("server");
    private final Endpoint address = new Endpoint(server.ip(), PORT);

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    /** Creates an object in a task of a host, which then owns its sockets. */
    private <T> T on(SimulatedHost host, Supplier<T> creation) {
        Pending<T> created = world.pending();
        host.spawn("start", () -> created.complete(creation.get()));
        return created.await(TIMEOUT).orElseThrow();
    }

    private SharedFiles share(int files, int bytes) throws IOException {
        Path folder = Files.createDirectory(server.folder().resolve("shared"));
        for (int i = 0; i < files; i++) {
            Files.write(folder.resolve("song " + i + ".ogg"), Scenario.bytes(bytes, "song"));
        }
        return new SharedFiles(world, LocalContents.of(folder), _ -> {});
    }

    /** Starts twelve downloads, cancels the first eight, and requires that the others complete. */
    private void download(List<FoundFile> results, Downloads.Protocol protocol, int wave, Runnable meanwhile) {
        assertThat(waves.atOnce(12, i -> {
                    FoundFile found = results.get(i);
                    Listing listing = Listing.file(found.name(), found.bytes(), 0, 0);
                    FileDownload.Plan plan =
                            new FileDownload.Plan(found.source().file(), listing.pieceBytes(), found.sha1(), protocol);
                    Path target = server.folder().resolve(wave + "-" + i);
                    try (FileDownload download = FileDownload.begin(
                            world, plan, DownloadFolder.at(target).part(listing), List.of(found.source()))) {
                        for (int ms = 0; !download.complete().isDone() && (i > 7 || ms < 300 + 50 * wave); ms += 20) {
                            meanwhile.run();
                            world.sleep(ofMillis(20));
                        }
                        if (i > 7) {
                            assertThatCode(() -> download.complete().await(TIMEOUT))
                                    .doesNotThrowAnyException();
                        }
                    }
                    if (i > 7) {
                        assertThat(Arrays.mismatch(
                                        Files.readAllBytes(target), Scenario.bytes((int) found.bytes(), "song")))
                                .isNegative();
                    }
                }))
                .isEqualTo(12);
    }

    @Test
    void a_gnutella_servent_regains_its_upload_slots_and_forgets_its_leaves() throws Exception {
        // A smaller file would fit into the send queue, and release its slot at once.
        SharedFiles files = share(12, 500_000);
        on(server, () -> servent(GnutellaClient.Position.ULTRAPEER, List.of(), Optional.of(files), new Results()));
        Set<Integer> busyWaves = new HashSet<>();
        waves.run(
                wave -> {
                    Results results = new Results();
                    try (GnutellaClient leaf = on(
                            world.newHost("leaf " + wave),
                            () -> servent(GnutellaClient.Position.LEAF, List.of(address), Optional.empty(), results))) {
                        world.run(TIMEOUT);
                        leaf.search("song");
                        world.run(ofSeconds(2));
                        assertThat(results.files).hasSize(12);
                        download(results.files, Downloads::gnutella, wave, () -> {
                            if (files.isBusy()) {
                                busyWaves.add(wave);
                            }
                        });
                    }
                },
                "filesharing.gnutella.GuidRoutes");
        assertThat(busyWaves).hasSize(10);
    }

    private GnutellaClient servent(
            GnutellaClient.Position position, List<Endpoint> first, Optional<SharedFiles> files, Results results) {
        GnutellaClient client = new GnutellaClient(
                world, new GnutellaClient.Settings(position, LISTEN, first, false, false), files, random(), results);
        client.join();
        return client;
    }

    private SplittableRandom random() {
        return new SplittableRandom(world.random().nextLong());
    }

    @Test
    void a_napster_server_limits_its_results_and_forgets_the_files_of_users_that_leave_or_vanish() throws Exception {
        on(server, () -> new NapsterServerRunner(world, LISTEN, random(), new TrafficCounter()));
        SharedFiles files = share(RESULTS_MAX + 10, 20_000);
        waves.run(wave -> {
            Results results = new Results();
            SimulatedHost host = world.newHost("owner " + wave);
            try (NapsterSession owner = on(host, () -> logIn("owner", Optional.of(files), new Results()));
                    NapsterSession seeker =
                            on(world.newHost("seeker " + wave), () -> logIn("seeker", Optional.empty(), results))) {
                world.run(TIMEOUT);
                seeker.search("song");
                world.run(ofSeconds(2));
                assertThat(results.files).hasSize(RESULTS_MAX);
                download(results.files, seeker.protocol(), wave, () -> {});
                if (wave % 2 == 0) {
                    host.disconnect(ofDays(1));
                } else {
                    owner.close();
                }
                world.run(ofSeconds(65));
                results.files.clear();
                seeker.search("song");
                world.run(ofSeconds(2));
                assertThat(results.files).isEmpty();
            }
        });
    }

    private NapsterSession logIn(String nick, Optional<SharedFiles> files, Results results) {
        NapsterSession session = new NapsterSession(
                world, new NapsterPeer.Self(nick, LISTEN, false, false), address, files, _ -> {}, random(), results);
        session.join();
        return session;
    }

    @Test
    void a_mainline_node_ends_the_lookups_that_a_router_drops_and_the_router_responds_again() throws Exception {
        int burst = 100;
        List<DhtEvent> events = new ArrayList<>();
        Bytes announced = Bytes.utf8("x".repeat(20));
        node(server, _ -> {});
        SimulatedHost announcer = world.newHost("announcer");
        DatagramRun<DhtCommand> seeker = node(world.newHost("seeker"), events::add);
        node(announcer, _ -> {}).command(new DhtCommand.Seek(announced, 7777));
        world.run(ofMinutes(1));
        waves.run(wave -> {
            events.clear();
            for (int i = 0; i < burst + 20; i++) {
                Bytes infoHash = Bytes.wrap(Scenario.bytes(20, wave + "/" + i));
                seeker.command(new DhtCommand.Seek(infoHash, 0));
                seeker.command(new DhtCommand.Forget(infoHash));
            }
            world.run(ofSeconds(2));
            assertThat(events).hasSizeBetween(burst / 2, burst + 10);
            world.run(ofSeconds(30));
            seeker.command(new DhtCommand.Seek(announced, 0));
            world.run(TIMEOUT);
            assertThat(events).contains(new DhtEvent.Found(announced, List.of(new Endpoint(announcer.ip(), 7777))));
        });
    }

    private DatagramRun<DhtCommand> node(SimulatedHost host, Consumer<DhtEvent> events) {
        Bytes id = Bytes.wrap(Scenario.bytes(20, host.name()));
        DatagramRun<DhtCommand> run = on(
                host,
                () -> world.newDatagramDriver()
                        .open(new DatagramJob<>(
                                host.name(),
                                new DhtMachine(id, id, /* privateAddresses= */ false),
                                List.of(Endpoint.parse("0.0.0.0:" + PORT)),
                                2_000,
                                events,
                                failure -> {
                                    throw new AssertionError(failure);
                                })));
        run.begin();
        run.command(new DhtCommand.AddNodes(host.equals(server) ? List.of() : List.of(address)));
        return run;
    }

    private static final class Results implements GnutellaClient.Listener, NapsterSession.Listener {
        final List<FoundFile> files = new ArrayList<>();

        @Override
        public void found(FoundFile file) {
            files.add(file);
        }

        @Override
        public void resultLimitReached(int limit) {}

        @Override
        public void met(GnutellaClient.Neighbour neighbour) {}

        @Override
        public void lost(GnutellaClient.Neighbour neighbour) {}

        @Override
        public void refused(Endpoint other, String why) {}

        @Override
        public void searched() {}

        @Override
        public void joined(int count) {}

        @Override
        public void alone(String why) {}

        @Override
        public void refused(String why) {
            throw new AssertionError("the login was refused: " + why);
        }
    }
}
