package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.Document;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.peer.ProtocolStore;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents that peers have open together. */
class DocumentsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(5);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open(Peer... known) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            for (Peer peer : known) {
                options.bootstrap(peer.addresses().getFirst().toString());
            }
        });
    }

    private static String text(OpenDocument document) {
        return document.withLock(open -> open.text("t").toString());
    }

    private static void write(OpenDocument document, String text) {
        document.edit(open -> open.text("t").insert(open.text("t").length(), text));
    }

    @Test
    void what_one_writes_the_others_read_and_who_comes_later_has_it_too() {
        Peer first = open();
        Peer second = open(first);
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        OpenDocument ben = Documents.on(second).open("plan", "secret");
        List<Boolean> changes = new ArrayList<>();
        ben.onChange(changes::add);
        assertThat(ann.awaitPeers(SOON)).isTrue();
        write(ann, "hello");
        assertThat(world.runUntil(() -> text(ben).equals("hello"), SOON)).isTrue();
        world.run(Duration.ofSeconds(1));
        assertThat(changes).contains(true).doesNotContain(false);
        OpenDocument cas = Documents.on(open(second)).open("plan", "secret");
        assertThat(world.runUntil(() -> text(cas).equals("hello"), SOON)).isTrue();
    }

    @Test
    void what_was_written_alone_joins_what_others_wrote_meanwhile() {
        Peer first = open();
        Peer second = open(first);
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        OpenDocument ben = Documents.on(second).open("plan", "secret");
        write(ann, "one ");
        write(ben, "two ");
        Peer third = open(second);
        OpenDocument cas = Documents.on(third).open("plan", "secret");
        write(cas, "three ");
        assertThat(cas.awaitSynced(SOON)).isTrue();
        assertThat(world.runUntil(
                        () -> text(ann).length() == 14
                                && text(ann).equals(text(ben))
                                && text(ben).equals(text(cas)),
                        SOON))
                .as("%s|%s|%s", text(ann), text(ben), text(cas))
                .isTrue();
    }

    @Test
    void who_gets_what_was_deleted_alone_tells_the_others_and_a_long_change_reaches_all() {
        Peer first = open();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        List<OpenDocument> others = new ArrayList<>();
        while (others.size() < 3) {
            others.add(Documents.on(open(first)).open("plan", "secret"));
        }
        world.run(Duration.ofSeconds(3));
        write(ann, "x".repeat(60_000));
        assertThat(world.runUntil(
                        () -> others.stream().allMatch(one -> text(one).length() == 60_000), SOON))
                .isTrue();
        // A peer that has it from an earlier life, and reaches one of them alone.
        Peer away = open();
        OpenDocument ben = Documents.on(away).open("plan", "secret");
        ben.edit(open -> open.apply(ann.withLock(Document::encodeState)));
        ben.edit(open -> open.text("t").delete(0, 59_999));
        world.run(Duration.ofSeconds(61).minus(world.elapsed()).plusSeconds(5));
        away.connect(List.of(first.addresses().getFirst()), SOON);
        assertThat(world.runUntil(() -> text(ann).equals("x"), SOON)).isTrue();
        world.crash(away);
        assertThat(world.runUntil(
                        () -> others.stream().allMatch(one -> text(one).equals("x")), Duration.ofSeconds(6)))
                .isTrue();
        // Her own change. What she has caught up with went to neighbours: in the topic everybody's would go to
        // everybody.
        assertThat(Gossip.on(first).counters()).containsEntry("published", 1L);
    }

    @Test
    void what_was_kept_is_there_after_a_crash_and_after_it_was_closed() {
        MemoryStore store = new MemoryStore();
        Peer peer = world.peer(options -> options.srp(false).store(store));
        OpenDocument ann = Documents.on(peer).open("plan", "secret");
        for (int i = 0; i < 600; i++) {
            write(ann, "x");
        }
        assertThat(ann.awaitStored(SOON)).isTrue();
        Peer again = world.restart(world.crash(peer));
        try (OpenDocument after = Documents.on(again).open("plan", "secret")) {
            write(after, "y");
        }
        assertThat(text(Documents.on(again).open("plan", "secret"))).isEqualTo("x".repeat(600) + "y");
        assertThat(Documents.on(open()).open("plan", "secret").awaitStored(SOON))
                .as("without a store")
                .isFalse();
    }

    @Test
    void a_group_carries_it_where_there_are_no_streams_also_to_who_comes_after_the_caches_have_forgotten() {
        List<String> seeds = new ArrayList<>();
        for (int port : List.of(9001, 9002)) {
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:" + port))
                    .srpEndpoint()
                    .toString());
        }
        Supplier<Peer> member = () -> world.peer(options -> seeds.forEach(options::bootstrap));
        Peer first = member.get();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        // Before there is a group, so that no cache has it; and too long for a direct answer.
        write(ann, "x".repeat(10_000));
        ann.replicateThrough(first.joinGroup("birds", "nest"));
        Peer second = member.get();
        OpenDocument ben = Documents.on(second).open("plan", "secret");
        write(ben, "y");
        ben.replicateThrough(second.joinGroup("birds", "nest"));
        assertThat(world.runUntil(
                        () -> text(ben).length() == 10_001 && text(ann).equals(text(ben)), SOON))
                .isTrue();
        ben.edit(open -> open.text("t").delete(0, 10_001));
        write(ben, "at once");
        assertThat(world.runUntil(() -> text(ann).equals("at once"), Duration.ofSeconds(1)))
                .isTrue();
        assertThat(first.connections()).isEmpty();
    }

    private static List<Object> texts(History history) {
        return history.readNew().stream()
                .map(entry -> entry.fields().get("text"))
                .toList();
    }

    @Test
    void nobody_reads_an_answer_before_its_question_though_the_document_has_it_first() {
        List<OpenDocument> all = new ArrayList<>();
        while (all.size() < 4) {
            all.add(Documents.on(open()).open("plan", "secret"));
        }
        // Two ask at the same time; a list needs only the one that comes last in it.
        all.subList(0, 2).sort(Comparator.comparing(one -> one.withLock(Document::clientId)));
        List<byte[]> questions = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            all.get(i).messageLog("chat").add(Map.of("text", "question " + i));
            questions.add(all.get(i).withLock(Document::encodeState));
        }
        OpenDocument answering = all.get(2);
        questions.forEach(question -> answering.edit(open -> open.apply(question)));
        byte[] before = answering.withLock(Document::stateVector);
        answering.messageLog("chat").add(Map.of("text", "both"));
        OpenDocument reading = all.get(3);
        History history = reading.messageLog("chat");
        reading.edit(open -> open.apply(questions.get(1)));
        reading.edit(open -> open.apply(answering.withLock(his -> his.encodeDiff(before))));
        int there = reading.withLock(open -> open.array("chat").size());
        assertThat(there).isEqualTo(2);
        assertThat(texts(history)).containsExactly("question 1");
        reading.edit(open -> open.apply(questions.get(0)));
        assertThat(texts(history)).containsExactly("question 0", "both");
        reading.edit(open -> open.array("chat").push(7, Map.of("id", "x", "after", List.of("never"), "text", "late")));
        assertThat(texts(history)).isEmpty();
        world.run(Duration.ofSeconds(7));
        assertThat(texts(history)).containsExactly("late");
    }

    @Test
    void what_the_only_neighbour_has_no_room_for_is_not_shared() {
        Peer first = open();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        List<String> said = new ArrayList<>();
        OpenDocument ben = Documents.on(open(first)).onProblem(said::add).open("plan", "secret");
        assertThat(ann.awaitSynced(SOON)).isTrue();
        ben.edit(open -> open.memoryBytesMax(10_000));
        write(ann, "x".repeat(50_000));
        assertThat(ann.awaitSynced(SOON)).isFalse();
        assertThat(ben.awaitSynced(SOON)).isFalse();
        assertThat(said).singleElement().asString().contains("remote changes are refused");
        ben.edit(open -> open.memoryBytesMax(1 << 20));
        assertThat(ann.awaitSynced(SOON)).isTrue();
        assertThat(text(ben)).hasSize(50_000);
    }

    @Test
    void a_dead_neighbour_does_not_keep_it_from_being_shared_with_one_who_lives() {
        for (int dying = 0; dying < 2; dying++) {
            Peer first = open();
            OpenDocument ann = Documents.on(first).open("plan", "secret");
            List<Peer> others = List.of(open(first), open(first));
            others.forEach(other -> Documents.on(other).open("plan", "secret"));
            world.run(Duration.ofSeconds(5));
            world.crash(others.get(dying));
            assertThat(ann.awaitSynced(Duration.ofSeconds(5))).isTrue();
        }
    }

    private static long published(Peer peer) {
        return Gossip.on(peer).counters().getOrDefault("published", 0L);
    }

    @Test
    void nothing_is_signed_without_a_neighbour_and_a_burst_needs_two_messages() {
        Peer first = open();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        ann.presence().setLocalState(Map.of("name", "Ann"));
        write(ann, "alone");
        world.run(SOON);
        assertThat(published(first)).isZero();

        ann.presence().leave();
        OpenDocument ben = Documents.on(open(first)).open("plan", "secret");
        assertThat(ben.awaitSynced(SOON)).isTrue();
        world.run(SOON);
        long before = published(first);
        for (int i = 0; i < 5_000; i++) {
            write(ann, "x");
        }
        world.run(Duration.ofMillis(500));

        assertThat(text(ben)).isEqualTo("alone" + "x".repeat(5_000));
        assertThat(published(first) - before).isEqualTo(2);
    }

    @Test
    void an_edit_and_a_state_from_before_the_first_neighbour_reach_it_without_waiting_for_a_tick() {
        Peer first = open();
        Peer second = open();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        OpenDocument ben = Documents.on(second).open("plan", "secret");
        ann.presence().setLocalState(Map.of("name", "Ann"));
        ben.presence();
        write(ann, "early");
        Duration opened = world.elapsed();
        second.connect(List.of(first.addresses().getFirst()), SOON);

        assertThat(world.runUntil(
                        () -> text(ben).equals("early")
                                && ben.presence().states().size() == 1,
                        SOON))
                .isTrue();
        assertThat(world.elapsed().minus(opened)).isLessThan(Duration.ofMillis(900));
    }

    @Test
    void another_secret_is_another_document() {
        Peer first = open();
        OpenDocument ann = Documents.on(first).open("plan", "secret");
        OpenDocument eve = Documents.on(open(first)).open("plan", "guess");
        write(ann, "private");
        world.run(Duration.ofSeconds(5));
        assertThat(text(eve)).isEmpty();
        assertThat(eve.peerCount()).isZero();
        assertThat(eve.awaitSynced(Duration.ofSeconds(1))).isFalse();
    }

    @Test
    @Tag("slow")
    void twenty_who_write_at_once_end_with_the_same() {
        SplittableRandom random = new SplittableRandom(9);
        List<Peer> peers = new ArrayList<>(List.of(open()));
        while (peers.size() < 20) {
            peers.add(open(peers.get(random.nextInt(peers.size()))));
        }
        List<OpenDocument> documents = peers.stream()
                .map(peer -> Documents.on(peer).open("plan", "secret"))
                .toList();
        for (int i = 0; i < 200; i++) {
            documents.get(random.nextInt(20)).edit(open -> edit(open, random));
            world.run(Duration.ofMillis(random.nextInt(100)));
        }
        assertThat(world.runUntil(
                        () -> documents.stream()
                                        .map(DocumentsTest::text)
                                        .distinct()
                                        .count()
                                == 1,
                        Duration.ofMinutes(2)))
                .isTrue();
        assertThat(text(documents.getFirst())).isNotEmpty();
    }

    private static void edit(Document document, SplittableRandom random) {
        int length = document.text("t").length();
        if (length > 0 && random.nextInt(4) == 0) {
            document.text("t").delete(random.nextInt(length), 3);
        } else {
            document.text("t").insert(random.nextInt(length + 1), "word ");
        }
    }

    @Test
    @Tag("large")
    void a_document_that_is_larger_than_a_shelf_is_stored_and_shrinks_again() {
        List<String> said = new ArrayList<>();
        MemoryStore store = new MemoryStore();
        Peer peer = world.peer(options -> options.srp(false).store(store));
        OpenDocument ann = Documents.on(peer).onProblem(said::add).open("plan", "secret");
        write(ann, "x".repeat(ProtocolStore.BLOB_BYTES_MAX));
        write(ann, "end");
        assertThat(ann.awaitStored(SOON)).isTrue();

        peer = world.restart(world.crash(peer));
        ann = Documents.on(peer).onProblem(said::add).open("plan", "secret");
        assertThat(text(ann).length()).isEqualTo(ProtocolStore.BLOB_BYTES_MAX + 3);
        ann.edit(open -> open.text("t").delete(0, ProtocolStore.BLOB_BYTES_MAX));
        ann.close();

        assertThat(text(Documents.on(world.restart(world.crash(peer))).open("plan", "secret")))
                .isEqualTo("end");
        assertThat(said).isEmpty();
    }

    /** Members of a group that have the same document, and no streams. */
    private List<OpenDocument> group(List<Peer> peers, int members, byte[] first) {
        String seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"))
                .srpEndpoint()
                .toString();
        List<OpenDocument> all = new ArrayList<>();
        while (all.size() < members) {
            Peer peer = world.peer(options -> options.bootstrap(seed));
            OpenDocument document = Documents.on(peer).open("plan", "secret");
            document.edit(open -> open.apply(first));
            peers.add(peer);
            all.add(document);
        }
        return all;
    }

    private static long publishedAnswers(List<Peer> peers) {
        return peers.stream()
                .flatMap(peer -> peer.status().counters().entrySet().stream())
                .filter(counter -> counter.getKey().endsWith("documents-answers-published"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** The deletions are too many for a direct answer, so members find the missing ones with queries. */
    @Test
    @Tag("slow")
    void what_all_members_of_a_group_get_as_answers_does_not_grow_with_their_number() {
        Document worn = new Document(1);
        worn.text("t").insert(0, "xy".repeat(2_000));
        for (int i = 0; i < 2_000; i++) {
            worn.text("t").delete(i, 1);
        }
        List<Peer> peers = new ArrayList<>();
        List<OpenDocument> all = group(peers, 16, worn.encodeState());
        // Before they are in the group, so that no cache has it and all differ.
        all.forEach(one -> write(one, "z"));
        all.getFirst().edit(open -> open.text("t").delete(0, 1));
        for (int i = 0; i < all.size(); i++) {
            all.get(i).replicateThrough(peers.get(i).joinGroup("birds", "nest"));
        }
        world.run(Duration.ofSeconds(25));
        assertThat(publishedAnswers(peers)).isZero();
        assertThat(world.runUntil(
                        () -> all.stream()
                                .allMatch(one ->
                                        one.withLock(open -> open.text("t").length()) == 2_015),
                        Duration.ofMinutes(5)))
                .isTrue();
    }
}
