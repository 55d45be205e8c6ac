package dev.starling.document;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.testing.Allocated;
import dev.starling.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Updates that arrive before their dependencies are all applied in the end, at a cost in proportion to their number. */
class LateUpdatesTest {
    private static final int FEW = 250;
    private static final int GROWTH = 8;

    enum Order {
        FIRST_LAST,
        REVERSED,
        SHUFFLED,
        /** Each update of the second half closes one gap. */
        ODD_THEN_EVEN,
        /** The first is last, and each second one joins the update before it to a long chain. */
        PAIRS_SWAPPED;

        List<byte[]> of(List<byte[]> updates) {
            List<byte[]> all = new ArrayList<>(updates);
            switch (this) {
                case FIRST_LAST -> Collections.rotate(all, -1);
                case REVERSED -> Collections.reverse(all);
                case SHUFFLED -> Collections.shuffle(all, new Random(1));
                case ODD_THEN_EVEN -> {
                    all = everySecond(updates, 1);
                    all.addAll(everySecond(updates, 0));
                }
                case PAIRS_SWAPPED -> {
                    Collections.rotate(all, -1);
                    for (int i = 1; i < all.size() - 1; i += 2) {
                        Collections.swap(all, i - 1, i);
                    }
                }
            }
            return all;
        }
    }

    private static List<byte[]> everySecond(List<byte[]> updates, int first) {
        return new ArrayList<>(IntStream.range(0, updates.size())
                .filter(i -> i % 2 == first)
                .mapToObj(updates::get)
                .toList());
    }

    /** Returns updates that each append two letters and delete one, so that each depends on the one before it. */
    private static List<byte[]> chain(int count, IntUnaryOperator clientOf) {
        List<byte[]> updates = new ArrayList<>();
        Document author = new Document(1);
        author.onUpdate((update, origin) -> updates.add(update));
        SharedText text = author.text("t");
        for (int i = 0; i < count; i++) {
            author.useClient(clientOf.applyAsInt(i));
            author.transact(() -> {
                text.insert(text.length(), "xy");
                text.delete(Math.max(0, text.length() - 3), 1);
            });
        }
        return updates;
    }

    /** Allocated memory stands for the work, because decoding, collecting and iterating all allocate. */
    private static void assertLinear(IntFunction<List<byte[]>> arrivals, BiConsumer<Document, byte[]> apply) {
        cost(FEW, arrivals, apply);
        long few = cost(FEW, arrivals, apply);
        assertThat(cost(GROWTH * FEW, arrivals, apply)).isLessThan(few * GROWTH * 3 / 2);
    }

    private static long cost(int count, IntFunction<List<byte[]>> arrivals, BiConsumer<Document, byte[]> apply) {
        List<byte[]> updates = arrivals.apply(count);
        Document reader = new Document(0);
        long before = Allocated.bytes();
        updates.forEach(update -> apply.accept(reader, update));
        long cost = Allocated.bytes() - before;
        assertThat(reader.hasPendingUpdates()).isFalse();
        assertThat(reader.text("t").length()).isEqualTo(count);
        return cost;
    }

    @ParameterizedTest
    @EnumSource
    void whole_updates_of_one_or_many_clients_take_linear_work(Order order) {
        assertLinear(count -> order.of(chain(count, i -> 1)), Document::apply);
        assertLinear(count -> order.of(chain(count, i -> 1 + i)), Document::apply);
    }

    @ParameterizedTest
    @EnumSource
    void pending_structs_and_deletions_take_linear_work(Order order) {
        BiConsumer<Document, byte[]> partially = (reader, update) -> reader.applyPartially(update, null);
        assertLinear(count -> order.of(chain(count, i -> 1)), partially);
        assertLinear(count -> order.of(chain(count, i -> 1 + i)), partially);
    }

    @Test
    void a_merged_update_that_alternates_with_later_single_ones_takes_linear_work() {
        assertLinear(
                count -> {
                    List<byte[]> updates = chain(count, i -> 1 + i % 2);
                    List<byte[]> arrivals = everySecond(updates, 1);
                    arrivals.addFirst(CRDT.merge(everySecond(updates, 0)));
                    return arrivals;
                },
                Document::apply);
    }

    @Test
    void an_update_with_many_missing_dependencies_takes_linear_work() {
        assertLinear(
                count -> {
                    List<byte[]> arrivals = chain(count / 2, i -> 1 + i);
                    Document author = new Document(1_000_000);
                    arrivals.forEach(author::apply);
                    byte[] known = author.stateVector();
                    for (int i = 0; i < count / 2; i++) {
                        author.text("t").insert(2 * i, "z");
                    }
                    arrivals.addFirst(author.encodeDiff(known));
                    return arrivals;
                },
                Document::apply);
    }

    @Seeds(200)
    void merged_updates_in_any_order_are_all_applied_also_after_failed_attempts(RandomGenerator random) {
        int clients = random.nextInt(2, 6);
        Document author = new Document(1);
        List<List<byte[]>> batches = new ArrayList<>();
        IntStream.range(0, clients).forEach(i -> batches.add(new ArrayList<>()));
        author.onUpdate((update, origin) -> batches.get((int) author.clientId()).add(update));
        List<byte[]> arrivals = new ArrayList<>();
        RandomEdits edits = new RandomEdits(random);
        for (int step = 0; step < 80; step++) {
            author.useClient(random.nextInt(clients));
            edits.edit(author);
            List<byte[]> batch = batches.get(random.nextInt(clients));
            if (!batch.isEmpty() && random.nextInt(3) == 0) {
                arrivals.add(CRDT.merge(batch));
                // What stays in the batch is sent again.
                batch.subList(0, random.nextInt(4) == 0 ? batch.size() / 2 : batch.size())
                        .clear();
            }
        }
        batches.stream().filter(batch -> !batch.isEmpty()).forEach(batch -> arrivals.add(CRDT.merge(batch)));
        Collections.shuffle(arrivals, random);
        Document reader = new Document(9);
        for (byte[] update : arrivals) {
            if (random.nextInt(4) == 0) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> reader.transact(() -> {
                            arrivals.subList(random.nextInt(arrivals.size()), arrivals.size())
                                    .forEach(reader::apply);
                            throw new IllegalStateException();
                        }));
            }
            reader.apply(update);
        }
        assertThat(reader.hasPendingUpdates()).isFalse();
        assertThat(reader.text("t").toDelta()).isEqualTo(author.text("t").toDelta());
        assertThat(CRDT.digest(reader)).isEqualTo(CRDT.digest(author));
    }
}
