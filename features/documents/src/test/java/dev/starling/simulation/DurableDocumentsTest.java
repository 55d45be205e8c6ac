package dev.starling.simulation;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserSession;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.host.serving.Succession;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.EndsBusy;
import dev.starling.topics.Gossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a peer with a state folder has confirmed survives, and what it cannot store it does not confirm. */
class DurableDocumentsTest {
    private static final Duration TIMEOUT = ofSeconds(30);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).strict();
    private final SimulatedHost host = world.newHost("keeper");
    private final List<String> problems = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private <T> T onHost(Callable<T> program) {
        Pending<T> result = world.pending();
        host.spawn("test", () -> {
            try {
                result.complete(program.call());
            } catch (Exception e) {
                result.completeExceptionally(e instanceof RuntimeException plain ? plain : new RuntimeException(e));
            }
        });
        return result.await(ofMinutes(5)).orElseThrow();
    }

    /** Cuts the power, and starts the peer. */
    private Peer start() {
        host.crash();
        return onHost(() -> {
            StateFolder folder = StateFolder.open(host.folder(), warning -> {});
            Peer peer = world.peer(
                    options -> options.srp(false).store(folder.store()).listen("/ip4/0.0.0.0/tcp/4001"));
            Documents.on(peer).onProblem(problems::add);
            return peer;
        });
    }

    private OpenDocument open(Peer peer) {
        return onHost(() -> Documents.on(peer).open("notes", "secret"));
    }

    private static int count(OpenDocument notes) {
        return notes.withLock(document -> document.array("notes").size());
    }

    private void addNotes(OpenDocument notes, int count) {
        for (int i = 0; i < count; i++) {
            String text = "the text of note " + i + " ".repeat(200);
            notes.edit(document -> document.array("notes").push(text));
        }
        assertThat(onHost(() -> notes.awaitStored(TIMEOUT))).isTrue();
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> all = Files.walk(host.folder())) {
            return all.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    private void damage(UnaryOperator<byte[]> change) {
        // The parity file is never synced, so it survives a power cut for certain only after the writeback.
        world.run(ofMinutes(1));
        host.crash();
        onHost(() -> {
            Path journal = files("journal").getFirst();
            return Files.write(journal, change.apply(Files.readAllBytes(journal)));
        });
        world.run(ofMinutes(1));
    }

    @Test
    void a_flipped_bit_in_the_first_entry_and_a_missing_last_byte_cost_nothing() {
        addNotes(open(start()), 1000);
        damage(bytes -> {
            bytes[30] ^= 4;
            return Arrays.copyOf(bytes, bytes.length - 1);
        });

        assertThat(count(open(start()))).isEqualTo(1000);
        assertThat(problems).singleElement().asString().contains("repaired");
    }

    @Test
    void a_file_that_is_cut_in_half_keeps_that_half_and_is_reported_once_and_kept() {
        addNotes(open(start()), 1000);
        damage(bytes -> Arrays.copyOf(bytes, bytes.length / 2));

        OpenDocument notes = open(start());
        int left = count(notes);
        addNotes(notes, 1);

        assertThat(left).isBetween(490, 510);
        assertThat(count(open(start()))).isEqualTo(left + 1);
        assertThat(problems).singleElement().asString().contains("some changes are missing");
        assertThat(onHost(() -> files("journal.damaged"))).hasSize(1);
    }

    @Test
    void a_replica_fills_a_hole_that_the_parity_cannot_repair() {
        Peer first = start();
        OpenDocument notes = open(first);
        addNotes(notes, 1000);
        byte[] backup = notes.withLock(Document::encodeState);
        damage(bytes -> {
            Arrays.fill(bytes, 20_000, 40_000, (byte) 0);
            return bytes;
        });
        addNotes(open(start()), 0);

        OpenDocument reopened = open(start());
        assertThat(count(reopened)).isLessThan(1000);
        reopened.edit(document -> document.apply(backup));
        assertThat(count(reopened)).isEqualTo(1000);
        assertThat(reopened.withLock(Document::hasPendingUpdates)).isFalse();
    }

    @Test
    void a_burst_of_keystrokes_is_joined_while_it_waits_for_the_disk_and_survives_a_power_cut() {
        OpenDocument notes = open(start());
        for (int i = 0; i < 1_500; i++) {
            notes.edit(document ->
                    document.text("text").insert(document.text("text").length(), "x"));
        }
        assertThat(onHost(() -> notes.awaitStored(TIMEOUT))).isTrue();

        assertThat(onHost(() -> Files.size(files("journal").getFirst()))).isLessThan(5_000);
        assertThat(open(start())
                        .<String>withLock(document -> document.text("text").toString()))
                .isEqualTo("x".repeat(1_500));
    }

    @Test
    void edits_behind_a_waiting_snapshot_are_not_joined_with_its_entries() {
        Document other = new Document(1);
        other.array("notes").push("first");
        byte[] first = other.encodeState();
        other.array("notes").push("second");
        OpenDocument notes = open(start());
        notes.edit(document -> document.apply(other.encodeDiff(CRDT.stateVector(first))));
        for (int i = 0; i < 2_000; i++) {
            String value = i + "x".repeat(i % 200);
            notes.edit(document -> document.map("map").set("key", value));
        }
        assertThat(onHost(() -> notes.awaitStored(TIMEOUT))).isTrue();

        OpenDocument reopened = open(start());
        reopened.edit(document -> document.apply(first));
        assertThat(count(reopened)).isEqualTo(2);
        assertThat(reopened.<Object>withLock(document -> document.map("map").get("key")))
                .isEqualTo(1_999 + "x".repeat(199));
    }

    @Test
    void a_drain_without_a_neighbour_reports_no_edit_that_is_stored() {
        Peer peer = start();
        addNotes(open(peer), 3);

        assertThat(peer.drain(TIMEOUT).cutOff()).isEmpty();
    }

    @Test
    void short_runs_that_are_never_closed_do_not_grow_the_journal() {
        for (int run = 0; run < 12; run++) {
            OpenDocument notes = open(start());
            notes.edit(document -> document.map("files").set("file", new byte[100_000]));
            assertThat(onHost(() -> notes.awaitStored(TIMEOUT))).isTrue();
        }
        assertThat(onHost(() -> Files.size(files("journal").getFirst()))).isLessThan(310_000);
    }

    @Test
    void a_document_is_stored_again_after_its_files_are_removed_without_a_further_edit() {
        OpenDocument notes = open(start());
        addNotes(notes, 3);
        onHost(() -> {
            for (Path file : files("journal")) {
                Files.delete(file);
            }
            return true;
        });
        addNotes(notes, 0);

        assertThat(count(open(start()))).isEqualTo(3);
    }

    @Test
    void closing_a_peer_fails_if_a_full_disk_has_lost_edits_of_a_closed_document() {
        Peer peer = start();
        OpenDocument notes = open(peer);
        host.fillDisk(ofMinutes(2));
        notes.edit(document -> document.array("notes").push("x".repeat(10_000)));
        notes.close();

        assertThatThrownBy(peer::close)
                .isInstanceOfSatisfying(
                        PeerException.class, lost -> assertThat(lost.code()).isEqualTo(PeerException.Code.STORAGE))
                .hasMessageContaining("1 document edit");
    }

    @Test
    void a_full_disk_is_reported_and_confirms_nothing_until_there_is_space() {
        Peer keeper = start();
        open(keeper);
        OpenDocument author = Documents.on(world.peer(options -> options.srp(false)
                        .bootstrap(keeper.addresses().getFirst().toString())))
                .open("notes", "secret");
        assertThat(author.awaitSynced(TIMEOUT)).isTrue();
        host.fillDisk(ofMinutes(2));
        author.edit(document -> document.array("notes").push("x".repeat(10_000)));
        world.run(ofSeconds(5));

        assertThat(problems).singleElement().asString().contains("cannot be written");
        assertThat(author.awaitSynced(TIMEOUT)).isFalse();
        world.run(ofMinutes(5));
        assertThat(author.awaitSynced(TIMEOUT)).isTrue();
        assertThat(problems.getLast()).contains("stored again");
        author.close();
        assertThat(count(open(start()))).isEqualTo(1);
    }

    /** Records the kinds of the sync messages that a page gets. */
    private record Page(List<Integer> kinds) implements Browser {
        @Override
        public void send(Bytes message) {
            if (message.at(0) == 0) {
                kinds.add((int) message.at(1));
            }
        }

        @Override
        public void send(String text) {}

        @Override
        public void disconnect(int code, String why) {}
    }

    @Test
    void a_browser_gets_its_confirmation_only_when_its_edit_is_durable() {
        Peer keeper = start();
        Page page = new Page(new ArrayList<>());
        BrowserSession visit = onHost(() -> BrowserRooms.on(keeper).joinRoom("notes", "secret", page));
        Document own = new Document(1);
        own.array("notes").push("x".repeat(10_000));
        host.fillDisk(ofMinutes(1));
        visit.onMessage(Bytes.concat(Bytes.of((byte) 0), Bytes.wrap(SyncMessages.update(own.encodeState()))));
        visit.onMessage(Bytes.concat(Bytes.of((byte) 0), Bytes.wrap(SyncMessages.syncStep1(own))));

        world.run(ofSeconds(50));
        assertThat(page.kinds)
                .as("SyncStep1, and the room's content as an update")
                .containsExactly(0, 2);
        assertThat(world.runUntil(() -> page.kinds.contains(1), ofMinutes(5))).isTrue();
        assertThat(count(open(start()))).isEqualTo(1);
    }

    @Test
    void an_edit_that_throws_reaches_neither_the_disk_nor_a_listener() {
        OpenDocument notes = open(start());
        addNotes(notes, 1);
        List<Boolean> changes = new ArrayList<>();
        notes.onChange(changes::add);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> notes.edit(document -> {
                    document.array("notes").delete(0, 1);
                    document.map("done").set("atNs", Long.MAX_VALUE);
                }));
        addNotes(notes, 0);

        assertThat(changes).isEmpty();
        assertThat(count(open(start()))).isEqualTo(1);
    }

    @Test
    void a_deleted_document_leaves_no_file() {
        Peer peer = start();
        Documents documents = Documents.on(peer);
        OpenDocument notes = open(peer);
        addNotes(notes, 1);
        assertThatIllegalStateException().isThrownBy(() -> onHost(() -> documents.delete("notes", "secret")));
        onHost(() -> {
            notes.close();
            return true;
        });

        assertThat(onHost(() -> documents.delete("notes", "secret"))).isTrue();
        assertThat(onHost(() -> documents.delete("notes", "secret"))).isFalse();
        world.run(ofHours(1));
        assertThat(onHost(() -> files("doc-"))).isEmpty();
        assertThat(count(open(start()))).isZero();
    }

    @Test
    void a_listener_that_overwrites_its_update_damages_none_that_waits() {
        OpenDocument notes = open(start());
        notes.edit(document -> document.onUpdate((update, origin) -> Arrays.fill(update, (byte) -1)));
        for (int i = 0; i < 2_000; i++) {
            notes.edit(document -> document.array("notes").push("note"));
        }
        assertThat(onHost(() -> notes.awaitStored(TIMEOUT))).isTrue();

        assertThat(count(open(start()))).isEqualTo(2_000);
    }

    @Test
    void a_confirmed_edit_of_a_browser_survives_although_it_is_held_back() {
        Peer keeper = start();
        Page page = new Page(new ArrayList<>());
        BrowserSession visit = onHost(() -> BrowserRooms.on(keeper).joinRoom("notes", "secret", page));
        Document own = new Document(1);
        own.array("notes").push("first");
        byte[] first = own.encodeState();
        own.array("notes").push("second");
        byte[] second = own.encodeDiff(CRDT.stateVector(first));
        visit.onMessage(Bytes.concat(Bytes.of((byte) 0), Bytes.wrap(SyncMessages.update(second))));
        visit.onMessage(Bytes.concat(Bytes.of((byte) 0), Bytes.wrap(SyncMessages.syncStep1(own))));
        assertThat(world.runUntil(() -> page.kinds.contains(1), TIMEOUT)).isTrue();

        OpenDocument reopened = open(start());
        reopened.edit(document -> document.apply(first));
        assertThat(count(reopened)).isEqualTo(2);
    }

    @Test
    @EndsBusy("no other peer takes the edits")
    void storing_an_edit_only_appends_to_what_waits_for_a_group() {
        host.crash();
        Peer peer = onHost(() -> {
            StateFolder folder = StateFolder.open(host.folder(), warning -> {});
            return world.peer(options -> options.store(folder.store()));
        });
        OpenDocument notes = onHost(
                () -> Documents.on(peer).open("notes", "secret").replicateThrough(peer.joinGroup("notes", "secret")));
        byte[] before = {};
        for (int i = 0; i < 5; i++) {
            addNotes(notes, 10);
            byte[] stored =
                    onHost(() -> Files.readAllBytes(files("out0").getFirst().resolve("journal")));
            assertThat(stored.length).isGreaterThan(before.length);
            assertThat(Arrays.copyOf(stored, before.length)).isEqualTo(before);
            before = stored;
        }
    }

    /** Continues a peer under another id, as a command does after another process has taken over its identity. */
    private Peer successorOf(Peer predecessor) {
        return onHost(() -> {
            Peer successor = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4002"));
            Succession.link(predecessor, successor);
            predecessor.connect(successor.addresses(), TIMEOUT);
            Gossip.on(predecessor).explicitPeer(successor.peerId(), true);
            Gossip.on(successor).explicitPeer(predecessor.peerId(), true);
            return successor;
        });
    }

    @Test
    void a_successor_confirms_only_what_its_predecessor_has_stored() {
        Peer keeper = start();
        open(keeper);
        Peer successor = successorOf(keeper);
        open(successor);
        Peer remote = world.peer(options -> options.srp(false));
        remote.connect(successor.addresses(), TIMEOUT);
        OpenDocument author = Documents.on(remote).open("notes", "secret");
        assertThat(author.awaitSynced(TIMEOUT)).isTrue();
        host.fillDisk(ofMinutes(2));
        author.edit(document -> document.array("notes").push("x".repeat(10_000)));

        assertThat(author.awaitSynced(TIMEOUT)).isFalse();
        world.run(ofMinutes(5));
        assertThat(author.awaitSynced(TIMEOUT)).isTrue();
        author.close();
        assertThat(count(open(start()))).isEqualTo(1);
    }

    @Test
    void a_successor_does_not_count_as_the_other_peer_that_has_an_edit() {
        Peer writer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        OpenDocument notes = Documents.on(writer).open("notes", "secret");
        open(successorOf(writer));
        Peer remote = world.peer(options -> options.srp(false));
        remote.connect(writer.addresses(), TIMEOUT);
        Documents.on(remote).open("notes", "secret");
        assertThat(notes.awaitSynced(TIMEOUT)).isTrue();
        world.host(remote).disconnect(ofMinutes(5));
        notes.edit(document -> document.array("notes").push("bread"));

        assertThat(notes.awaitSynced(ofSeconds(10))).isFalse();
    }

    private Peer startInGroup(Consumer<PeerOptions> more) {
        host.crash();
        return onHost(() -> {
            StateFolder folder = StateFolder.open(host.folder(), warning -> {});
            Peer peer = world.peer(more.andThen(options -> options.store(folder.store())));
            Documents.on(peer).onProblem(problems::add);
            return peer;
        });
    }

    @Test
    void closing_a_peer_fails_if_a_full_disk_has_lost_an_unsent_group_message() {
        Peer peer = startInGroup(options -> {});
        host.fillDisk(ofMinutes(2));
        peer.joinGroup("notes", "secret").publish(new byte[10_000]);
        world.run(ofSeconds(5));

        assertThatThrownBy(peer::close).hasMessageContaining("1 group message");
    }

    @Test
    void an_outbox_that_cannot_be_read_at_first_is_published_later_in_the_same_run() {
        Peer first = startInGroup(options -> {});
        addNotes(onHost(() -> open(first).replicateThrough(first.joinGroup("notes", "secret"))), 3);
        // The first run's message expires, so only the outbox has the edits.
        host.crash();
        world.run(ofHours(13));
        Peer seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000"));
        Consumer<PeerOptions> atSeed =
                options -> options.bootstrap(seed.srpEndpoint().toString());
        Peer second = startInGroup(atSeed);
        OpenDocument notes = open(second);
        host.failDisk(1, ofSeconds(3));
        onHost(() -> notes.replicateThrough(second.joinGroup("notes", "secret")));
        world.run(ofMinutes(1));
        assertThat(problems).anyMatch(problem -> problem.contains("cannot be read"));
        host.crash();

        Peer reader = world.peer(atSeed);
        OpenDocument copy =
                Documents.on(reader).open("notes", "secret").replicateThrough(reader.joinGroup("notes", "secret"));
        world.run(ofMinutes(1));
        assertThat(count(copy)).isEqualTo(3);
    }
}
