package dev.starling.srp.sketch;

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

class SketchTest {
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
            Sketch theirs = new Sketch(both(common, onlyTheirs), each);
            int count = 40 + 3 * each;
            Sketch.Difference difference = Objects.requireNonNull(
                    new Sketch(both(common, onlyOurs), each).against(theirs.symbols(count), first(count)));
            assertThat(difference.ours()).containsExactlyInAnyOrderElementsOf(onlyOurs);
            assertThat(theirs.named(difference.theirs())).containsExactlyInAnyOrderElementsOf(onlyTheirs);
        }
    }

    @Test
    void more_symbols_continue_those_before() {
        Sketch sketch = new Sketch(ids(200), 7);
        assertThat(sketch.symbols(300)).startsWith(sketch.symbols(100));
    }

    @Test
    void too_few_symbols_tell_nothing_and_a_lost_datagram_costs_only_its_own() {
        List<Bytes> ours = ids(100);
        long[] theirs = new Sketch(List.of(), 1).symbols(500);
        Sketch sketch = new Sketch(ours, 1);
        assertThat(sketch.against(theirs, first(90))).isNull();
        BitSet known = first(500);
        known.clear(248, 372);
        assertThat(Objects.requireNonNull(sketch.against(theirs, known)).ours()).hasSize(100);
        known.clear(0);
        assertThat(sketch.against(theirs, known)).isNull();
    }

    @Test
    void the_tally_suggests_enough_symbols_nine_times_in_ten_and_not_three_a_difference() {
        int enough = 0;
        int symbols = 0;
        for (int run = 0; run < 200; run++) {
            List<Bytes> ours = ids(50);
            List<Bytes> theirs = ids(50);
            Tally our = new Tally();
            Tally their = new Tally();
            ours.forEach(our::add);
            theirs.forEach(their::add);
            int count = Sketch.symbolsFor(our.differences(their.encode()));
            symbols += count;
            enough +=
                    new Sketch(ours, run).against(new Sketch(theirs, run).symbols(count), first(count)) == null ? 0 : 1;
        }
        assertThat(enough).isGreaterThanOrEqualTo(180);
        assertThat(symbols / 200).isBetween(200, 280);
    }

    @Test
    void made_up_symbols_end_the_decoding() {
        List<Bytes> one = ids(1);
        long word = new Sketch(one, 1).symbols(1)[0];
        long[] same = LongStream.generate(() -> word).limit(2000).toArray();
        assertThat(new Sketch(List.of(), 1).against(same, first(2000))).isNull();
        assertThat(new Sketch(one, 1).against(random.longs(2000).toArray(), first(2000)))
                .isNull();
    }

    @Test
    void notes_are_read_as_they_were_written_and_nothing_else_throws() {
        List<Note> notes = List.of(
                new Note.Probe(true, -1, 6000, new Tally().encode()),
                new Note.Symbols(
                        1,
                        2,
                        124,
                        16_384,
                        random.longs(Note.SYMBOLS_MAX).boxed().toList()),
                new Note.More(-5, 6, 7, 8),
                new Note.Want(
                        9, random.longs(Note.NAMES_MAX, 0, 1L << 40).boxed().toList()),
                new Note.Feed(true),
                new Note.Feed(false),
                new Note.Feeding());
        List<Integer> sizes = new ArrayList<>();
        for (Note note : notes) {
            Bytes body = note.encode(0xfedc_ba98_7655L);
            sizes.add(body.length());
            assertThat(Note.tokenOf(body)).isEqualTo(0xfedc_ba98_7655L);
            assertThat(Note.decode(body)).isEqualTo(note);
            assertThat(Note.decode(Bytes.concat(body, Bytes.of((byte) 1)))).isNull();
            for (int length = 0; length < body.length(); length++) {
                assertThat(Note.decode(body.slice(0, length))).isNotEqualTo(note);
            }
        }
        assertThat(sizes).containsExactly(39, 1019, 27, 1015, 7, 7, 7);
    }
}
