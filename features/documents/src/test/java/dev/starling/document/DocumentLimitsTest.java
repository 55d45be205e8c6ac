package dev.starling.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What others send takes no more memory than a document may have, and leaves it in working order. */
class DocumentLimitsTest {
    private static final int MOST = 100_000;

    private final Document ann = new Document(1);

    @BeforeEach
    void limit() {
        ann.memoryBytesMax(MOST);
    }

    /** So many structs of a client, and no deletions. */
    private static byte[] update(StructWriter out, long client, long clock, long count, Consumer<StructWriter> all) {
        out.number(1);
        out.number(count);
        out.client(client);
        out.number(clock);
        all.accept(out);
        out.number(0);
        return out.toBytes();
    }

    private static byte[] text(long client, long clock, String text) {
        return update(StructWriter.format1(), client, clock, 1, out -> {
            out.info(4);
            out.root(true);
            out.string("t");
            out.string(text);
        });
    }

    @Test
    void a_few_bytes_of_format_2_do_not_become_structs_without_end() {
        // Kind 0 for ever, and length 0 for 2^40 times.
        byte[] update = Bytes.fromHex("00" + "00" + "0107" + "0000" + "0100" + "0100" + "0000" + "0740808080808020"
                        + "01" + "808080808020" + "0000")
                .toArray();
        assertThatThrownBy(() -> ann.applyV2(update, null)).isInstanceOf(DocumentFull.class);
    }

    @Test
    void values_count_as_what_they_take_and_not_as_their_bytes() {
        Document eve = new Document(7);
        eve.map("m").set("k", Collections.nCopies(2000, Map.of()));
        assertThat(eve.encodeState().length).isLessThan(MOST / 20);
        assertThatThrownBy(() -> ann.apply(eve.encodeState())).isInstanceOf(DocumentFull.class);
        Document mal = new Document(8);
        mal.text("t").embed(0, Collections.nCopies(2000, Map.of()), Map.of());
        assertThatThrownBy(() -> ann.apply(mal.encodeState())).isInstanceOf(DocumentFull.class);
    }

    @Test
    void a_full_document_takes_what_it_has_and_deletions_and_then_has_room_again() {
        ann.apply(text(7, 0, "x".repeat(30_000)));
        byte[] more = text(8, 0, "y".repeat(30_000));
        assertThatThrownBy(() -> ann.apply(more)).isInstanceOf(DocumentFull.class);
        Document ben = new Document(2);
        ben.apply(ann.encodeState());
        ann.apply(ben.encodeState());
        ben.text("t").delete(10, 29_980);
        ann.apply(ben.encodeState());
        ann.apply(more);
        assertThat(ann.text("t").length()).isEqualTo(30_020);
    }

    @Test
    void deletions_do_not_cut_a_text_into_more_pieces_than_there_is_room_for() {
        ann.apply(text(7, 0, "x".repeat(4000)));
        Document eve = new Document(2);
        eve.apply(ann.encodeState());
        for (int i = 0; i < 2000; i++) {
            eve.text("t").delete(i, 1);
        }
        assertThatThrownBy(() -> ann.apply(eve.encodeDiff(ann.stateVector()))).isInstanceOf(DocumentFull.class);
        assertThat(ann.memoryBytes()).isLessThan(MOST * 5 / 4);
    }

    @Test
    void what_waits_is_kept_once_and_makes_way() {
        for (int i = 0; i < 100; i++) {
            ann.apply(text(7, 5, "x".repeat(5000)));
        }
        assertThat(ann.droppedUpdates()).isZero();
        for (int i = 0; i < 100; i++) {
            ann.apply(text(100 + i, 5, "x".repeat(5000)));
            assertThat(ann.memoryBytes()).isLessThanOrEqualTo(MOST);
        }
        assertThat(ann.droppedUpdates()).isPositive();
        ann.apply(text(2, 0, "y".repeat(40_000)));
        assertThat(ann.text("t").length()).isEqualTo(40_000);
    }

    @Test
    void clients_that_are_only_named_count_too() {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < MOST; i++) {
                        ann.apply(update(StructWriter.format1(), 10 + i, 0, 0, out -> {}));
                    }
                })
                .isInstanceOf(DocumentFull.class);
    }

    @Test
    void types_lie_only_so_deep() {
        Document ben = new Document(2);
        int levels = 50_000;
        ben.apply(update(StructWriter.format1(), 7, 0, levels, out -> {
            for (int i = 0; i < levels; i++) {
                out.info(7);
                out.root(i == 0);
                if (i == 0) {
                    out.string("a");
                } else {
                    out.left(7, i - 1);
                }
                out.type(0);
            }
        }));
        SharedArray inner = ben.array("a");
        while (inner.size() > 0) {
            inner = (SharedArray) inner.get(0);
        }
        SharedArray deepest = inner;
        assertThat(deepest.path()).hasSize(200);
        assertThatThrownBy(() -> deepest.push(new SharedMap())).hasMessageContaining("at most 200 levels deep");
        ben.array("a").delete(0, 1);
        assertThat(ben.array("a").toPlain()).isEqualTo(List.of());
    }

    @Test
    void clocks_go_as_far_as_those_of_yjs_and_no_further() {
        ann.apply(update(StructWriter.format1(), 8, 0, 1, out -> {
            out.info(0);
            out.length(1L << 52);
        }));
        ann.apply(text(8, 1L << 52, "far"));
        assertThat(ann.text("t")).hasToString("far");
        assertThatThrownBy(() -> ann.apply(text(7, (1L << 53) - 1, "x")))
                .isInstanceOf(MalformedUpdate.class)
                .hasMessageContaining("limit of 9007199254740991 inserted elements");
    }

    @Test
    void what_is_written_and_deleted_weighs_nothing_afterwards() {
        SharedMap inner = new SharedMap();
        inner.set("k", List.of("x".repeat(1000), 5));
        ann.array("a").push(inner, "y".repeat(1000), 7);
        ann.array("a").delete(0, 3);
        long after = ann.memoryBytes();
        Document loaded = new Document(1);
        loaded.apply(ann.encodeState());
        assertThat(after).isEqualTo(loaded.memoryBytes()).isLessThan(1000);
    }
}
