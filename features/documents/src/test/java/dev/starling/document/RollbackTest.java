package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.documents.sync.DocumentProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No replica shows a part of an edit. */
class RollbackTest {
    private static void edit(Document document, SplittableRandom random) {
        SharedText text = document.text("t");
        SharedArray list = document.array("a");
        String key = "k" + random.nextInt(4);
        int at = random.nextInt(text.length() + 1);
        switch (random.nextInt(10)) {
            case 0 -> text.delete(at, Math.min(text.length() - at, 3));
            case 1 -> document.map("m").set(key, random.nextInt());
            case 2 -> document.map("m").set(key, new SharedMap());
            case 3 -> document.map("m").delete(key);
            case 4 -> {
                if (document.map("m").get(key) instanceof SharedMap inner) {
                    inner.set("k" + random.nextInt(3), new SharedText("inner"));
                }
            }
            case 5 -> list.insert(random.nextInt(list.size() + 1), List.of(1, "two", new SharedArray(), 4));
            case 6 -> list.delete(list.size() / 3, list.size() / 3);
            case 7 -> text.format(at, Math.min(text.length() - at, 4), Map.of("bold", random.nextBoolean()));
            default -> text.insert(at, "word ");
        }
    }

    private static void editAndFail(Document document, SplittableRandom random) {
        assertThatIllegalStateException()
                .isThrownBy(() -> document.transact(() -> {
                    for (int left = 1 + random.nextInt(12); left > 0; left--) {
                        document.transact(() -> edit(document, random));
                    }
                    throw new IllegalStateException();
                }));
    }

    /** Records everything that a document tells its observers and listeners. */
    private static List<String> observe(Document document) {
        List<String> events = new ArrayList<>();
        document.onUpdate((update, origin) -> events.add(Arrays.toString(update)));
        document.text("t").observe(change -> events.add("text " + change.delta()));
        document.map("m").observeDeep(change -> events.add("map " + change.path()));
        document.array("a")
                .observe(change -> events.add("list " + change.delta().size()));
        return events;
    }

    @Test
    void a_document_with_failed_edits_equals_one_without_them_in_every_byte() {
        for (int seed = 0; seed < 30; seed++) {
            Document failing = new Document(1);
            Document plain = new Document(1);
            List<String> seen = observe(failing);
            List<String> expected = observe(plain);
            SplittableRandom faults = new SplittableRandom(-seed);
            for (int step = 0; step < 100; step++) {
                long edits = seed * 1000L + step;
                editAndFail(failing, faults);
                failing.transact(() -> {
                    edit(failing, new SplittableRandom(edits));
                    editAndFail(failing, faults);
                    edit(failing, new SplittableRandom(-edits));
                });
                plain.transact(() -> {
                    edit(plain, new SplittableRandom(edits));
                    edit(plain, new SplittableRandom(-edits));
                });
                assertThat(failing.encodeState()).isEqualTo(plain.encodeState());
                assertThat(CRDT.digest(failing)).isEqualTo(CRDT.digest(plain));
                assertThat(failing.memoryBytes()).isEqualTo(plain.memoryBytes());
            }
            assertThat(seen).isEqualTo(expected);
        }
    }

    @Test
    void a_shared_type_of_a_failed_edit_can_be_inserted_again() {
        Document document = new Document(1);
        SharedText note = new SharedText("bread");
        assertThatIllegalStateException()
                .isThrownBy(() -> document.transact(() -> {
                    document.map("m").set("note", note);
                    throw new IllegalStateException();
                }));
        document.map("m").set("again", note);
        assertThat(document.map("m").toPlain()).isEqualTo(Map.of("again", "bread"));
    }

    @Test
    void an_update_that_is_cut_off_changes_nothing() {
        Document author = new Document(1);
        author.map("m").set("a", 1);
        author.map("m").set("a", 2);
        byte[] update = author.encodeState();
        Document copy = new Document(2);
        assertThatThrownBy(() -> copy.apply(Arrays.copyOf(update, update.length - 1)))
                .isInstanceOf(MalformedUpdate.class);
        assertThat(copy.encodeState()).isEqualTo(new Document(3).encodeState());
    }

    @Test
    void whole_updates_in_any_order_show_only_states_that_their_author_had() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Document author = new Document(1);
            List<byte[]> updates = new ArrayList<>();
            author.onUpdate((update, origin) -> updates.add(update));
            for (int i = 0; i < 30; i++) {
                int number = i;
                author.transact(() -> {
                    author.map("m").set("count", number);
                    author.text("t").delete(0, author.text("t").length());
                    author.text("t").insert(0, "" + number);
                });
            }
            Document copy = new Document(2);
            copy.apply(updates.removeFirst());
            while (!updates.isEmpty()) {
                copy.apply(updates.remove(random.nextInt(updates.size())));
                assertThat(copy.text("t")).hasToString("" + copy.map("m").get("count"));
            }
            assertThat(copy.text("t")).hasToString("29");
            assertThat(copy.hasPendingUpdates()).isFalse();
        }
    }

    @Test
    void a_client_id_that_another_replica_has_used_is_drawn_again() {
        Document earlier = new Document(7);
        earlier.text("t").insert(0, "a");
        Document later = new Document(7);
        later.redrawClientIdFrom(new ArrayList<>(List.of(7L, 8L))::removeFirst);
        later.apply(earlier.encodeState());
        assertThat(later.clientId()).isEqualTo(8);
    }

    @Test
    void an_early_update_shows_nothing_in_either_format_or_as_a_sync_step_2() {
        Document author = new Document(1);
        author.map("m").set("hotel", "Seaview");
        byte[] first = author.encodeState();
        author.text("t").insert(0, "towel");
        byte[] second = author.encodeState();
        byte[] vector = author.stateVector();
        author.map("m").set("hotel", "Hillside");
        byte[] early = author.encodeDiff(vector);
        byte[] step2 = SyncMessages.update(early);
        step2[0] = 1;

        for (Consumer<Document> delivery : List.<Consumer<Document>>of(
                copy -> copy.apply(early),
                copy -> copy.applyV2(CRDT.toFormat2(early), null),
                copy -> SyncMessages.handle(step2, copy, null))) {
            Document copy = new Document(2);
            copy.apply(first);
            delivery.accept(copy);
            assertThat(copy.encodeState()).isEqualTo(first);
            copy.apply(second);
            assertThat(copy.encodeState()).isEqualTo(author.encodeState());
        }
    }

    @Test
    void merged_updates_that_wait_for_each_other_are_applied_together() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Document> authors = List.of(new Document(1), new Document(2), new Document(3));
            List<List<byte[]>> bundles = new ArrayList<>();
            for (int count = 2 + random.nextInt(20); count > 0; count--) {
                bundles.add(new ArrayList<>());
            }
            authors.forEach(author -> author.onUpdate((update, origin) -> {
                if (origin == null) {
                    bundles.get(random.nextInt(bundles.size())).add(update);
                    authors.forEach(other -> other.apply(update, "remote"));
                }
            }));
            for (int i = 0; i < 30; i++) {
                edit(authors.get(random.nextInt(authors.size())), random);
            }
            Document copy = new Document(4);
            bundles.stream().filter(bundle -> !bundle.isEmpty()).forEach(bundle -> copy.apply(CRDT.merge(bundle)));

            assertThat(copy.hasPendingUpdates()).as("seed %d", seed).isFalse();
            assertThat(CRDT.digest(copy)).isEqualTo(CRDT.digest(authors.getFirst()));
        }
    }

    private static UndoHistory history(Document document) {
        return new UndoHistory(
                document,
                List.of(document.text("t"), document.map("m"), document.array("a")),
                UndoHistory.Options.DEFAULT,
                () -> 0);
    }

    private static void editOrUndo(Document document, UndoHistory history, SplittableRandom random) {
        switch (random.nextInt(5)) {
            case 0 -> history.undo();
            case 1 -> history.redo();
            default -> edit(document, random);
        }
    }

    @Test
    @Tag("large")
    void a_failed_edit_with_undos_changes_neither_the_document_nor_its_history() {
        for (int seed = 0; seed < 30; seed++) {
            Document failing = new Document(1);
            Document plain = new Document(1);
            UndoHistory tried = history(failing);
            UndoHistory expected = history(plain);
            Document copy = new Document(2);
            failing.onUpdate((update, origin) -> copy.apply(update));
            SplittableRandom faults = new SplittableRandom(-seed);
            Runnable failure = () -> assertThatIllegalStateException()
                    .isThrownBy(() -> failing.transact(() -> {
                        for (int left = 1 + faults.nextInt(6); left > 0; left--) {
                            editOrUndo(failing, tried, faults);
                        }
                        throw new IllegalStateException("planned");
                    }))
                    .withMessage("planned");
            for (int step = 0; step < 100; step++) {
                long edits = seed * 1000L + step;
                failure.run();
                failing.transact(() -> {
                    editOrUndo(failing, tried, new SplittableRandom(edits));
                    failure.run();
                    editOrUndo(failing, tried, new SplittableRandom(-edits));
                });
                plain.transact(() -> {
                    editOrUndo(plain, expected, new SplittableRandom(edits));
                    editOrUndo(plain, expected, new SplittableRandom(-edits));
                });
                if (step % 3 == 0) {
                    tried.startNewStep();
                    expected.startNewStep();
                }
                assertThat(failing.encodeState()).isEqualTo(plain.encodeState());
                assertThat(content(failing)).isEqualTo(content(plain)).isEqualTo(content(copy));
            }
        }
    }

    private static List<Object> content(Document document) {
        return List.of(
                document.text("t").toString(),
                document.map("m").toPlain(),
                document.array("a").toPlain());
    }

    @Test
    void an_edit_with_an_undo_is_one_update_and_an_undo_alone_keeps_its_origin() {
        Document document = new Document(1);
        UndoHistory history = history(document);
        document.text("t").insert(0, "one");
        List<String> updates = new ArrayList<>();
        document.onUpdate((update, origin) -> updates.add(history.equals(origin) ? "history" : "edit"));
        document.transact(() -> {
            document.map("other").set("before", true);
            history.undo();
            document.map("other").set("after", true);
        });
        document.transact(history::redo);

        assertThat(updates).containsExactly("edit", "history");
        assertThat(document.text("t")).hasToString("one");
    }

    @Test
    void the_parts_that_replace_a_backlog_are_applied_together_in_any_order() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Document author = new Document(1);
            Document copy = new Document(2);
            edit(author, random);
            copy.apply(author.encodeState());
            List<byte[]> backlog = new ArrayList<>();
            author.onUpdate((update, origin) -> backlog.add(update));
            for (int i = 0; i < 60; i++) {
                edit(author, random);
            }
            List<byte[]> parts = new ArrayList<>(
                    CRDT.condense(backlog, author, 200, Long.MAX_VALUE).orElseThrow());
            parts.add(CRDT.merge(List.of(parts.removeFirst(), parts.removeFirst())));
            List<Object> before = content(copy);
            while (!parts.isEmpty()) {
                assertThat(content(copy)).isEqualTo(before);
                copy.apply(parts.remove(random.nextInt(parts.size())));
            }
            assertThat(CRDT.digest(copy)).isEqualTo(CRDT.digest(author));
        }
    }

    @Test
    void a_failed_edit_keeps_the_held_updates_of_other_replicas() {
        Document author = new Document(1);
        author.map("m").set("a", 1);
        byte[] first = author.encodeState();
        byte[] vector = author.stateVector();
        author.map("m").set("b", 2);
        Document reader = new Document(2);
        reader.apply(author.encodeDiff(vector));

        assertThatThrownBy(() -> reader.transact("import", () -> {
                    reader.apply(first);
                    throw new IllegalStateException("refused");
                }))
                .hasMessage("refused");
        assertThat(reader.map("m").toMap()).isEmpty();

        reader.apply(first);
        assertThat(reader.map("m").toMap()).containsOnlyKeys("a", "b");
    }

    @Test
    void a_held_update_is_offered_for_storage_again_when_another_origin_repeats_it() {
        Document author = new Document(1);
        author.map("m").set("a", 1);
        byte[] vector = author.stateVector();
        author.map("m").set("b", 2);
        List<Object> origins = new ArrayList<>();
        Document reader = new Document(2);
        reader.provider(new DocumentProvider() {
            @Override
            public void updated(List<byte[]> parts, Object origin) {}

            @Override
            public void held(byte[] update, Object origin) {
                origins.add(origin);
            }

            @Override
            public long memoryBytesMax(Object origin) {
                return Long.MAX_VALUE;
            }
        });

        reader.apply(author.encodeDiff(vector), "topic");
        reader.apply(author.encodeDiff(vector), "group");
        assertThat(origins).containsExactly("topic", "group");
    }
}
