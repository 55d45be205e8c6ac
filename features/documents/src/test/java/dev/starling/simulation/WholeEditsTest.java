package dev.starling.simulation;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas show only whole edits, and get all of them, however late or fast they were made. */
@Tag("large")
class WholeEditsTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1).strict();
    private final Seed seed = Seed.start(world);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer() {
        MemoryStore store = new MemoryStore();
        return world.peer(options -> options.bootstrap(seed.address()).store(store));
    }

    private static OpenDocument open(Peer peer) {
        return Documents.on(peer).open("trip", "secret");
    }

    private static OpenDocument openInGroup(Peer peer) {
        return open(peer).replicateThrough(peer.joinGroup("trip", "secret"));
    }

    private static Map<String, Object> trip(OpenDocument document) {
        return document.withLock(open -> open.map("trip").toMap());
    }

    @Test
    void a_batch_whose_predecessor_has_expired_is_held_back_and_reported() {
        Peer ann = peer();
        Peer ben = peer();
        OpenDocument anns = openInGroup(ann);
        openInGroup(ben);
        anns.edit(document -> document.map("trip").set("hotel", "Seaview"));
        world.sleep(ofSeconds(20));
        StoppedPeer away = world.leave(ben);
        anns.edit(document -> document.map("packing").set("towel", true));
        world.sleep(ofHours(13));
        anns.edit(document -> document.map("trip").set("hotel", "Hillside"));
        world.sleep(ofSeconds(20));
        world.leave(ann);

        Peer back = world.restart(away);
        List<String> problems = new ArrayList<>();
        Documents.on(back).onProblem(problems::add);
        OpenDocument bens = openInGroup(back);
        world.sleep(ofMinutes(10));

        assertThat(trip(bens)).isEqualTo(Map.of("hotel", "Seaview"));
        assertThat(problems).singleElement().asString().contains("missing");
        OpenDocument restarted = open(world.restart(world.crash(back)));
        assertThat(trip(restarted)).isEqualTo(Map.of("hotel", "Seaview"));
        assertThat(restarted.withLock(CRDT::heldUpdates)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_edit_from_fourteen_hours_offline_reaches_the_group(boolean restarts) {
        Peer author = peer();
        OpenDocument written = openInGroup(author);
        world.sleep(ofSeconds(10));
        world.host(author).disconnect(restarts ? ofMinutes(1) : ofHours(14));
        written.edit(document -> document.map("trip").set("bread", 1));
        world.sleep(ofSeconds(10));
        StoppedPeer away = restarts ? world.crash(author) : null;
        world.sleep(ofHours(14));
        if (away != null) {
            author = world.restart(away);
            written = openInGroup(author);
        }
        world.sleep(ofMinutes(10));
        written.edit(document -> document.map("trip").set("milk", 2));
        world.sleep(ofSeconds(20));
        world.leave(author);

        OpenDocument read = openInGroup(peer());
        world.sleep(ofMinutes(5));
        assertThat(trip(read)).containsOnlyKeys("bread", "milk");
    }

    @Test
    void a_reader_gets_more_cached_batches_than_a_queue_of_tasks_holds() {
        Peer author = peer();
        OpenDocument written = openInGroup(author);
        Peer reader = peer();
        PeerGroup group = reader.joinGroup("trip", "secret");
        world.sleep(ofSeconds(10));
        for (int i = 1; i <= 4_200; i++) {
            int step = i;
            written.edit(document -> document.map("trip").set("step", step));
            world.sleep(ofMillis(110));
        }
        world.sleep(ofSeconds(20));
        world.leave(author);

        OpenDocument read = open(reader).replicateThrough(group);
        world.sleep(ofSeconds(20));
        assertThat(trip(read).get("step")).hasToString("4200");
    }

    @Test
    void a_long_download_from_a_busy_author_shows_only_states_that_the_author_had() {
        world.bandwidth(8_000_000, 64_000);
        OpenDocument original = open(peer());
        original.edit(open -> {
            for (int i = 0; i < 50; i++) {
                open.map("files").set("f" + i, new byte[100_000]);
            }
            open.map("trip").set("a0", 0);
        });
        OpenDocument copy = open(peer());
        List<String> shown = new ArrayList<>();
        copy.edit(open -> open.onUpdate((update, origin) ->
                shown.add(open.map("files").size() + " and " + open.map("trip").size())));
        for (int step = 0; step < 100; step++) {
            int number = step;
            original.edit(open -> {
                open.map("trip").delete("a" + number);
                open.map("trip").set("a" + (number + 1), number);
            });
            world.sleep(ofMillis(200));
        }
        world.sleep(ofSeconds(10));

        assertThat(shown).containsOnly("50 and 1");
        assertThat(trip(copy)).containsOnlyKeys("a100");
    }

    @Test
    void edits_that_are_faster_than_the_topic_arrive_by_an_announcement() {
        Peer ann = peer();
        OpenDocument original = open(ann);
        OpenDocument copy = open(peer());
        assertThat(original.awaitSynced(ofSeconds(30))).isTrue();
        long before = sentBytes(ann);
        for (int i = 0; i < 5_000; i++) {
            String value = i + "x".repeat(8_000);
            original.edit(open -> open.map("trip").set("plan", value));
        }
        world.sleep(ofSeconds(15));

        assertThat(copy.withLock(CRDT::digest)).isEqualTo(original.withLock(CRDT::digest));
        assertThat(sentBytes(ann) - before).isLessThan(3 << 20);
    }

    private static long sentBytes(Peer peer) {
        return peer.status().counters().entrySet().stream()
                .filter(counter -> counter.getKey().contains("link-bytes"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @ParameterizedTest
    @CsvSource({"6000, 1000", "60, 500000"})
    void a_burst_in_a_topic_is_slowed_down_and_arrives_whole(int count, int bytes) {
        Topic from = Gossip.on(peer()).topic("news", options -> options.messageBytesMax(500_000));
        Topic to = Gossip.on(peer()).topic("news", options -> options.messageBytesMax(500_000));
        AtomicInteger arrived = new AtomicInteger();
        to.subscribe(message -> arrived.incrementAndGet());
        assertThat(from.awaitPeers(1, ofSeconds(30))).isTrue();
        for (int i = 0; i < count; i++) {
            from.publish(new byte[bytes]);
        }
        world.sleep(ofSeconds(20));

        assertThat(arrived).hasValue(count);
    }

    @Test
    void a_deleted_message_does_not_reorder_the_others() {
        Peer author = peer();
        OpenDocument room = open(author);
        for (int i = 1; i <= 5; i++) {
            room.messageLog("chat").add(Map.of("text", "" + i));
        }
        room.edit(document -> document.array("chat").delete(1, 1));
        History chat = open(world.restart(world.leave(author))).messageLog("chat");
        assertThat(texts(chat)).containsExactly("1", "3", "4", "5");
        chat.add(Map.of("text", "6"));

        OpenDocument copy = open(peer());
        History copied = copy.messageLog("chat");
        assertThat(copy.awaitSynced(ofSeconds(30))).isTrue();
        assertThat(texts(copied)).containsExactly("1", "3", "4", "5", "6");
    }

    private static List<Object> texts(History history) {
        return history.readNew().stream()
                .map(entry -> entry.fields().get("text"))
                .toList();
    }

    @Test
    void an_edit_that_was_stored_offline_reaches_the_group_after_a_crash() {
        Peer author = peer();
        OpenDocument written = openInGroup(author);
        world.sleep(ofSeconds(10));
        world.host(author).disconnect(ofMinutes(1));
        written.edit(document -> document.map("trip").set("bread", 1));
        assertThat(written.awaitStored(ofSeconds(5))).isTrue();
        StoppedPeer away = world.crash(author);
        world.sleep(ofMinutes(2));
        author = world.restart(away);
        written = openInGroup(author);
        world.sleep(ofMinutes(10));
        written.edit(document -> document.map("trip").set("milk", 2));
        world.sleep(ofSeconds(20));
        assertThat(trip(written)).containsOnlyKeys("bread", "milk");
        world.leave(author);

        OpenDocument read = openInGroup(peer());
        world.sleep(ofMinutes(5));
        assertThat(trip(read)).as("reader").containsOnlyKeys("bread", "milk");
    }

    @Test
    void ten_mebibytes_of_overwritten_offline_edits_reach_the_group_whole() {
        ten_mebibytes_of_offline_edits_reach_the_group_whole(3, /* restarts= */ true);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"3, false", "36, false", "36, true"})
    void ten_mebibytes_of_offline_edits_reach_the_group_whole(int keys, boolean restarts) {
        Peer author = peer();
        OpenDocument written = openInGroup(author);
        Peer reader = peer();
        PeerGroup group = reader.joinGroup("trip", "secret");
        world.sleep(ofSeconds(10));
        world.host(author).disconnect(ofMinutes(2));
        for (int step = 0; step < 36; step++) {
            int number = step;
            written.edit(document -> {
                document.map("files").set("f" + number % keys, new byte[300_000]);
                document.map("trip").set("files", Math.min(keys, number + 1));
            });
            world.sleep(ofSeconds(1));
        }
        assertThat(written.awaitStored(ofSeconds(5))).isTrue();
        Digest expected = written.withLock(CRDT::digest);
        if (restarts) {
            StoppedPeer away = world.crash(author);
            world.sleep(ofHours(14));
            author = world.restart(away);
            openInGroup(author);
        }
        world.sleep(ofMinutes(15));
        world.leave(author);

        OpenDocument read = open(reader);
        List<Boolean> whole = new ArrayList<>();
        read.edit(open -> open.onUpdate((update, origin) -> whole.add(
                Long.valueOf(open.map("files").size()).equals(open.map("trip").get("files")))));
        read.replicateThrough(group);
        world.sleep(ofMinutes(1));
        assertThat(read.withLock(CRDT::digest)).isEqualTo(expected);
        assertThat(whole).containsOnly(true);
    }
}
