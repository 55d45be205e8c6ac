package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.Document;
import dev.starling.document.SharedMap;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.PartSource;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Digests, range queries and parts, without a network. */
class DifferenceTest {
    private long queryBytes;

    private IdRanges missing(Function<Document, IdRanges> set, Document from, Document to) {
        RangeQuery query = new RangeQuery(set.apply(to));
        IdRanges remote = set.apply(from);
        List<IdRanges> found = new ArrayList<>();
        while (!query.isDone()) {
            ByteWriter request = new ByteWriter();
            query.write(request);
            ByteWriter answer = new ByteWriter();
            RangeQuery.answer(remote, new ByteReader(request.toBytes()), answer, 1024);
            queryBytes += request.size() + answer.size();
            found.add(query.onAnswer(new ByteReader(answer.toBytes())));
        }
        return IdRanges.union(found);
    }

    private void download(Document from, Document to, int partBytes) {
        PartSource parts = CRDT.inParts(from, missing(CRDT::writtenIds, from, to));
        while (parts.hasNext()) {
            to.apply(parts.next(partBytes));
            assertThat(to.hasPendingUpdates())
                    .as("a part depends on a later one")
                    .isFalse();
        }
        to.apply(missing(CRDT::deletedIds, from, to).toDeletions());
    }

    private static void edit(Document document, SplittableRandom random) {
        int length = document.text("t").length();
        String key = "k" + random.nextInt(5);
        switch (random.nextInt(7)) {
            case 0 -> document.text("t").delete(random.nextInt(length + 1), Math.min(length, 3));
            case 1 -> document.map("m").set(key, random.nextInt());
            case 2 -> document.map("m").set(key, new SharedMap());
            case 3 -> {
                if (document.map("m").get(key) instanceof SharedMap inner) {
                    inner.set("k" + random.nextInt(3), "value");
                }
            }
            case 4 ->
                document.array("a").insert(random.nextInt(document.array("a").size() + 1), List.of(1, "two", 3, 4, 5));
            default -> document.text("t").insert(random.nextInt(length + 1), "word ".repeat(1 + random.nextInt(20)));
        }
    }

    private static List<Object> content(Document document) {
        return List.of(
                document.text("t").toString(),
                document.map("m").toPlain(),
                document.array("a").toPlain());
    }

    @Test
    void replicas_converge_through_small_parts_and_have_equal_digests_exactly_when_their_snapshots_are_equal() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Document> all =
                    List.of(new Document(7), new Document(3), new Document(1L << 40, false), new Document(0));
            for (int step = 0; step < 300; step++) {
                Document one = all.get(random.nextInt(all.size()));
                Document other = all.get(random.nextInt(all.size()));
                switch (random.nextInt(8)) {
                    case 0 -> download(other, one, 1 + random.nextInt(200));
                    case 1 -> one.apply(other.encodeDiff(one.stateVector()));
                    default -> edit(one, random);
                }
                assertThat(CRDT.digest(one).equals(CRDT.digest(other)))
                        .isEqualTo(Arrays.equals(CRDT.snapshot(one), CRDT.snapshot(other)));
            }
            Document first = all.getFirst();
            all.forEach(other -> download(other, first, 50));
            for (Document other : all) {
                download(first, other, 50);
                assertThat(CRDT.digest(other)).isEqualTo(CRDT.digest(first));
                assertThat(content(other)).isEqualTo(content(first));
            }
        }
    }

    @Test
    void a_part_does_not_end_within_a_surrogate_pair() {
        Document from = new Document(1);
        from.text("t").insert(0, "a" + "\uD83D\uDC26".repeat(100));
        for (int partBytes = 1; partBytes < 12; partBytes++) {
            Document to = new Document(2);
            download(from, to, partBytes);
            assertThat(to.text("t").toString()).isEqualTo(from.text("t").toString());
        }
    }

    @Test
    void finding_one_edit_costs_little_among_many_clients_and_deletions() {
        Document from = new Document(1);
        for (int i = 0; i < 20_000; i++) {
            from.map("m").set("k" + i, "open");
            from.map("m").set("k" + i, "done");
        }
        for (int client = 2; client < 3_000; client++) {
            Document visitor = new Document(client);
            visitor.map("visitors").set("v" + client, Map.of());
            from.apply(visitor.encodeState());
        }
        Document to = new Document(0);
        to.apply(from.encodeState());
        from.map("m").delete("k777");
        from.map("m").set("new", 1);

        download(from, to, 1 << 20);

        assertThat(CRDT.digest(to)).isEqualTo(CRDT.digest(from));
        assertThat(queryBytes).isLessThan(2_000);
    }
}
