package dev.starling.simulation;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The traffic of a document follows its changes, and not its size or its history. */
@Tag("large")
class DocumentCostTest {
    private static final int MIB = 1 << 20;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private Seed seed = Seed.start(world);

    @AfterEach
    void close(TestInfo test) {
        Baseline.closeBusyIfSlow(world, test);
    }

    private Peer peer(NatKind nat, Consumer<PeerOptions> more) {
        return world.nextNat(nat)
                .peer(options -> more.accept(options.bootstrap(seed.address()).srp(false)));
    }

    private Peer peer() {
        return peer(NatKind.OPEN, options -> {});
    }

    private static OpenDocument open(Peer peer) {
        return Documents.on(peer).open("notes", "secret");
    }

    /** Returns the bytes that a peer has sent and received. */
    private static long traffic(Peer peer) {
        return peer.status().counters().entrySet().stream()
                .filter(counter -> counter.getKey().contains("link-bytes"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private long bytesPerDay(Peer peer) {
        long before = traffic(peer);
        world.run(ofMinutes(10));
        return (traffic(peer) - before) * 144;
    }

    private static void addHistory(OpenDocument document) {
        document.edit(open -> {
            for (int i = 0; i < 20_000; i++) {
                open.map("orders").set("o" + i, "open");
                open.map("orders").set("o" + i, "done");
            }
        });
    }

    private static void addFiles(OpenDocument document, int mebibytes) {
        IntStream.range(0, mebibytes)
                .forEach(i -> document.edit(open -> open.map("files").set("f" + i, new byte[MIB])));
    }

    private void awaitEqual(OpenDocument one, OpenDocument other, Duration timeout) {
        await(() -> one.withLock(CRDT::digest).equals(other.withLock(CRDT::digest)), timeout);
    }

    /** Polls between runs of the simulation, so that the condition may block. */
    private void await(BooleanSupplier condition, Duration timeout) {
        Duration deadline = world.elapsed().plus(timeout);
        while (!condition.getAsBoolean()) {
            assertThat(world.elapsed()).as("the time until the condition holds").isLessThan(deadline);
            world.run(Duration.ofMillis(250));
        }
    }

    @Test
    void equal_replicas_with_a_long_history_and_presence_cost_less_than_ten_megabytes_a_day() {
        Peer ann = peer();
        OpenDocument original = open(ann);
        addHistory(original);
        OpenDocument copy = open(peer());
        original.presence().setLocalState(Map.of("name", "Ann"));
        copy.presence();
        awaitEqual(original, copy, ofSeconds(30));
        world.run(ofMinutes(2));

        assertThat(bytesPerDay(ann)).isLessThan(10_000_000);
        assertThat(copy.presence().states()).hasSize(1);
    }

    @Test
    void peers_that_only_watch_the_presence_stay_silent() {
        Peer ann = peer();
        List<OpenDocument> both = List.of(open(ann), open(peer()));
        assertThat(both.getFirst().awaitSynced(ofSeconds(30))).isTrue();
        both.forEach(OpenDocument::presence);
        world.run(ofMinutes(1));

        assertThat(bytesPerDay(ann)).isLessThan(10_000_000);
    }

    @Test
    void an_offline_edit_is_merged_without_the_history() {
        Peer ann = peer();
        OpenDocument original = open(ann);
        addHistory(original);
        Peer ben = peer(NatKind.OPEN, options -> options.store(new MemoryStore()));
        try (OpenDocument copy = open(ben)) {
            awaitEqual(original, copy, ofSeconds(30));
        }
        original.edit(open -> open.map("orders").delete("o777"));
        original.edit(open -> open.map("orders").set("o12345", "returned"));
        world.run(ofMinutes(3));
        long before = traffic(ben);

        awaitEqual(original, open(ben), ofSeconds(30));

        assertThat(traffic(ben) - before).isLessThan(20_000);
    }

    @Test
    void a_new_replica_receives_a_document_once_from_several_neighbours() {
        OpenDocument original = open(peer());
        addFiles(original, 4);
        for (int i = 0; i < 3; i++) {
            awaitEqual(original, open(peer()), ofSeconds(60));
        }
        Peer newcomer = peer();

        awaitEqual(original, open(newcomer), ofSeconds(60));
        world.run(ofMinutes(2));

        assertThat(traffic(newcomer)).isBetween(4L * MIB, 4L * MIB * 11 / 10);
    }

    @Test
    @Tag("slow")
    void a_download_on_a_slow_link_resumes_within_a_value_after_a_broken_connection() {
        world.bandwidth(100_000, 64_000);
        Peer ann = peer();
        OpenDocument original = open(ann);
        original.edit(open -> open.map("files").set("film", new byte[4 * MIB]));
        Peer ben = peer();
        OpenDocument copy = open(ben);
        await(() -> traffic(ben) > 3 * MIB, ofMinutes(10));
        world.host(ben).disconnect(ofMinutes(1));

        awaitEqual(original, copy, ofMinutes(5));

        assertThat(traffic(ben)).isLessThan(5L * MIB);
    }

    @Test
    @Tag("slow")
    void a_crash_during_the_download_of_one_long_text_leaves_none_of_it() {
        world.bandwidth(8_000_000, 64_000);
        OpenDocument original = open(peer());
        original.edit(open -> open.text("text").insert(0, "x".repeat(6 * MIB)));
        MemoryStore store = new MemoryStore();
        Peer ben = peer(NatKind.OPEN, options -> options.store(store));
        OpenDocument copy = open(ben);
        await(() -> traffic(ben) >= 4 * MIB, ofMinutes(1));
        assertThat(copy.awaitStored(ofSeconds(1))).isTrue();
        OpenDocument restarted = open(world.restart(world.crash(ben)));

        assertThat(restarted.<Integer>withLock(open -> open.text("text").length()))
                .isZero();
        awaitEqual(original, restarted, ofMinutes(2));
    }

    @Test
    void a_value_that_exceeds_a_relays_circuit_limit_arrives_through_several_circuits() {
        seed = Seed.start(world, options -> options.relay(RelayLimits.DEFAULT, ServicePolicy.OPEN));
        OpenDocument original = open(peer(NatKind.SYM, options -> {}));
        original.edit(open -> open.map("files").set("photo", new byte[MIB / 2]));
        Peer ben = peer(NatKind.SYM, options -> {});

        awaitEqual(original, open(ben), ofMinutes(3));
    }

    @Test
    void deletions_that_exceed_a_relays_circuit_limit_arrive_through_several_circuits() {
        RelayLimits small = RelayLimits.DEFAULT
                .reservations(8)
                .reservationsPerIp(8)
                .circuits(8)
                .circuitsPerPeer(8)
                .circuit(new CircuitLimit(120, 40 << 10));
        seed = Seed.start(world, options -> options.relay(small, ServicePolicy.OPEN));
        OpenDocument original = open(peer(NatKind.SYM, options -> {}));
        original.edit(open ->
                IntStream.range(0, 32_000).forEach(i -> open.map("map").set("k" + i, true)));
        // The copy has most deletions, so a circuit carries only a few new ones.
        original.edit(open -> IntStream.range(0, 16_000)
                .filter(i -> i % 8 != 0)
                .forEach(i -> open.map("map").delete("k" + 2 * i)));
        byte[] before = original.withLock(open -> open.encodeDiff(new Document(1).stateVector()));
        original.edit(open ->
                IntStream.range(0, 2000).forEach(i -> open.map("map").delete("k" + 16 * i)));
        world.run(ofSeconds(10));
        OpenDocument copy = open(peer(NatKind.SYM, options -> {}));
        copy.edit(open -> open.apply(before));

        awaitEqual(original, copy, ofMinutes(3));
    }

    @Test
    @Tag("slow")
    void a_refused_download_is_repeated_ever_less_often() {
        OpenDocument original = open(peer());
        addFiles(original, 8);
        Peer ben = peer();
        OpenDocument copy = Documents.on(ben).onProblem(problem -> {}).open("notes", "secret");
        copy.edit(open -> open.memoryBytesMax(100_000));

        world.run(ofMinutes(30));

        assertThat(ben.status().counters().get("limits.document-memory")).isBetween(1L, 12L);
        assertThat(traffic(ben)).isLessThan(14L * MIB);
    }

    @Test
    void a_stored_document_without_a_neighbour_does_not_delay_a_close_or_a_drain() {
        Peer ann = peer(NatKind.OPEN, options -> options.store(new MemoryStore()));
        OpenDocument first = open(ann);
        first.edit(open -> open.text("text").insert(0, "hello"));
        Duration start = world.elapsed();
        first.close();
        open(ann).edit(open -> open.text("text").insert(0, "hello again"));
        ann.drain(ofSeconds(30));

        assertThat(world.elapsed().minus(start)).isLessThan(ofSeconds(1));
    }

    @Test
    @Tag("slow")
    void a_document_of_256_mebibytes_gets_a_new_replica_through_a_default_seeds_relay() {
        OpenDocument original = open(peer(NatKind.SYM, options -> {}));
        // All entries of the original share one value, so that only the copy needs the memory.
        Bytes value = Bytes.wrap(new byte[MIB / 8]);
        IntStream.range(0, 256 * 8)
                .forEach(i -> original.edit(open -> open.map("files").set("f" + i, value)));
        OpenDocument copy = open(peer(NatKind.SYM, options -> {}));

        awaitEqual(original, copy, ofMinutes(10));

        assertThat(copy.withLock(Document::memoryBytes)).isGreaterThan(256L * MIB);
    }

    @Test
    @Tag("slow")
    void a_thousand_documents_and_their_presence_share_one_connection_and_cost_little_while_idle() {
        Peer ann = peer();
        Peer ben = peer();
        List<OpenDocument> originals = new ArrayList<>();
        List<OpenDocument> copies = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            originals.add(Documents.on(ann).open("notes " + i, "secret"));
            originals.getLast().edit(open -> open.text("text").insert(0, "hello"));
            copies.add(Documents.on(ben).open("notes " + i, "secret"));
        }
        await(
                () -> copies.stream()
                        .allMatch(
                                copy -> copy.withLock(open -> open.text("text").length()) == 5),
                ofSeconds(30));
        world.run(ofMinutes(2));
        assertThat(bytesPerDay(ann)).isLessThan(50_000_000);

        copies.forEach(OpenDocument::presence);
        originals.forEach(original -> original.presence().setLocalState(Map.of("name", "Ann")));
        await(() -> copies.stream().allMatch(copy -> copy.presence().states().size() == 1), ofSeconds(10));
        assertThat(ann.status().counters()).doesNotContainKey("host.documents-not-compared");
    }
}
