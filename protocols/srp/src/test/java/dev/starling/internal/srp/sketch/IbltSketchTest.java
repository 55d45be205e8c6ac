package dev.starling.internal.srp.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IbltSketchTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private List<Bytes> ids(int count) {
        return Stream.generate(() -> {
                    byte[] id = new byte[32];
                    random.nextBytes(id);
                    return Bytes.wrap(id);
                })
                .limit(count)
                .toList();
    }

    private static List<Bytes> both(List<Bytes> one, List<Bytes> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    private static BitSet first(int count) {
        BitSet known = new BitSet();
        known.set(0, count);
        return known;
    }

    @Test
    void symbols_tell_exactly_what_each_side_alone_has() {
        List<Bytes> common = ids(500);
        for (int each : new int[] {0, 1, 2, 10, 300}) {
            List<Bytes> onlyOurs = ids(each);
            List<Bytes> onlyTheirs = ids(each / 2);
            IbltSketch theirs = new IbltSketch(both(common, onlyTheirs), each);
            int count = 40 + 3 * each;
            IbltSketch.Difference difference = Objects.requireNonNull(
                    new IbltSketch(both(common, onlyOurs), each).decode(theirs.symbols(count), first(count)));
            assertThat(difference.ours()).containsExactlyInAnyOrderElementsOf(onlyOurs);
            assertThat(theirs.idsOf(difference.theirs())).containsExactlyInAnyOrderElementsOf(onlyTheirs);
        }
    }

    @Test
    void more_symbols_continue_those_before() {
        IbltSketch sketch = new IbltSketch(ids(200), 7);
        assertThat(sketch.symbols(300)).startsWith(sketch.symbols(100));
    }

    @Test
    void too_few_symbols_tell_nothing_and_a_lost_datagram_costs_only_its_own() {
        List<Bytes> ours = ids(100);
        long[] theirs = new IbltSketch(List.of(), 1).symbols(500);
        IbltSketch sketch = new IbltSketch(ours, 1);
        assertThat(sketch.decode(theirs, first(90))).isNull();
        BitSet known = first(500);
        known.clear(248, 372);
        assertThat(Objects.requireNonNull(sketch.decode(theirs, known)).ours()).hasSize(100);
        known.clear(0);
        assertThat(sketch.decode(theirs, known)).isNull();
    }

    @Test
    void the_tally_suggests_enough_symbols_nine_times_in_ten_and_not_three_a_difference() {
        int enough = 0;
        int symbols = 0;
        for (int run = 0; run < 200; run++) {
            List<Bytes> ours = ids(50);
            List<Bytes> theirs = ids(50);
            DifferenceEstimator our = new DifferenceEstimator();
            DifferenceEstimator their = new DifferenceEstimator();
            ours.forEach(our::add);
            theirs.forEach(their::add);
            int count = IbltSketch.symbolsFor(our.differences(their.encode()));
            symbols += count;
            enough += new IbltSketch(ours, run).decode(new IbltSketch(theirs, run).symbols(count), first(count)) == null
                    ? 0
                    : 1;
        }
        assertThat(enough).isGreaterThanOrEqualTo(180);
        assertThat(symbols / 200).isBetween(200, 280);
    }

    @Test
    void made_up_symbols_end_the_decoding() {
        List<Bytes> one = ids(1);
        long word = new IbltSketch(one, 1).symbols(1)[0];
        long[] same = LongStream.generate(() -> word).limit(2000).toArray();
        assertThat(new IbltSketch(List.of(), 1).decode(same, first(2000))).isNull();
        assertThat(new IbltSketch(one, 1).decode(random.longs(2000).toArray(), first(2000)))
                .isNull();
    }

    @Test
    void notes_are_read_as_they_were_written_and_nothing_else_throws() {
        List<SyncNote> notes = List.of(
                new SyncNote.Probe(true, -1, 6000, new DifferenceEstimator().encode()),
                new SyncNote.Symbols(
                        1,
                        2,
                        124,
                        16_384,
                        random.longs(SyncNote.SYMBOLS_MAX).boxed().toList()),
                new SyncNote.MoreSymbols(-5, 6, 7, 8),
                new SyncNote.Want(
                        9,
                        random.longs(SyncNote.SHORT_IDS_MAX, 0, 1L << 40)
                                .boxed()
                                .toList()),
                new SyncNote.FeedRequest(true),
                new SyncNote.FeedRequest(false),
                new SyncNote.FeedConfirmation());
        List<Integer> sizes = new ArrayList<>();
        for (SyncNote note : notes) {
            Bytes body = note.encode(0xfedc_ba98_7655L);
            sizes.add(body.length());
            assertThat(SyncNote.tokenOf(body)).isEqualTo(0xfedc_ba98_7655L);
            assertThat(SyncNote.decode(body)).isEqualTo(note);
            assertThat(SyncNote.decode(Bytes.concat(body, Bytes.of((byte) 1)))).isNull();
            for (int length = 0; length < body.length(); length++) {
                assertThat(SyncNote.decode(body.slice(0, length))).isNotEqualTo(note);
            }
        }
        assertThat(sizes).containsExactly(39, 1019, 27, 1015, 7, 7, 7);
    }
}
