package dev.starling.internal.spaces.files;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.internal.spaces.files.FetchPlan.PATIENCE_NS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.files.FetchPlan.End;
import dev.starling.internal.spaces.files.FetchPlan.Source;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FetchPlanTest {
    private static final Bytes ANN = Bytes.utf8("ann");
    private static final Bytes BOB = Bytes.utf8("bob");
    private static final List<Bytes> BOTH = List.of(ANN, BOB);

    private final BitSet present = new BitSet();
    private final FetchPlan plan = new FetchPlan(present::nextClearBit);
    private long now;

    private void want(int from, int to) {
        plan.move(plan.addWant(), from, to, now);
    }

    private Source recruit() {
        return plan.recruit(BOTH, List.of(), now).orElseThrow();
    }

    private void deliver(Source source) {
        present.set(source.expected());
        plan.onResponse(source, /* delivered= */ true, now);
    }

    @Test
    void only_wanted_chunks_that_are_missing_are_requested_and_a_short_range_comes_first() {
        present.set(0, 5);
        want(0, 5);
        assertThat(plan.recruit(BOTH, List.of(), now)).isEmpty();

        want(0, 1000);
        want(700, 701);

        assertThat(plan.request(recruit(), now)).containsExactly(700, 5);
    }

    @Test
    void the_window_doubles_in_each_quick_round_trip_and_shrinks_when_responses_queue() {
        want(0, 10_000);
        Source ann = recruit();

        assertThat(IntStream.range(0, 7).map(round -> roundTrip(ann, SECOND / 10)))
                .containsExactly(2, 4, 8, 16, 32, 64, 64);
        roundTrip(ann, 5 * SECOND);
        assertThat(plan.request(ann, now)).hasSize(2);
    }

    private int roundTrip(Source source, long durationNs) {
        List<Integer> chunks = plan.request(source, now);
        now += durationNs;
        chunks.forEach(chunk -> deliver(source));
        return chunks.size();
    }

    @Test
    void a_second_source_takes_the_free_chunks_and_then_the_overdue_ones() {
        want(0, 3);
        assertThat(plan.request(recruit(), now)).containsExactly(0, 1);
        assertThat(plan.recruit(BOTH, List.of(), now)).isEmpty();

        now += PATIENCE_NS;

        assertThat(plan.request(recruit(), now)).containsExactly(2, 0);
    }

    @Test
    void a_chunk_that_one_source_lacks_goes_to_another() {
        want(0, 1);
        Source ann = recruit();
        plan.request(ann, now);

        plan.onResponse(ann, /* delivered= */ false, now);
        assertThat(plan.request(ann, now)).isEmpty();
        plan.onEnded(ann, End.FAILED, now);

        Source bob = recruit();
        assertThat(bob.device()).isEqualTo(BOB);
        assertThat(plan.request(bob, now)).containsExactly(0);
    }

    @Test
    void a_failed_source_is_asked_again_after_a_pause_and_a_liar_never() {
        want(0, 1);
        plan.onEnded(recruit(), End.LIED, now);
        plan.onEnded(recruit(), End.FAILED, now);
        assertThat(plan.recruit(BOTH, List.of(), now)).isEmpty();

        now += 1000 * SECOND;

        assertThat(recruit().device()).isEqualTo(BOB);
        assertThat(plan.recruit(BOTH, List.of(), now + PATIENCE_NS)).isEmpty();
    }

    @Test
    void a_device_without_a_session_is_dialed_only_while_nothing_arrives() {
        want(0, 100);
        Source ann = plan.recruit(List.of(ANN), List.of(BOB), now).orElseThrow();
        roundTrip(ann, PATIENCE_NS);
        assertThat(plan.recruit(List.of(ANN), List.of(BOB), now)).isEmpty();

        Optional<Source> next = plan.recruit(List.of(ANN), List.of(BOB), now + PATIENCE_NS);

        assertThat(next.map(Source::device)).contains(BOB);
    }

    @Test
    void a_device_that_comes_online_is_asked_without_a_pause() {
        want(0, 1);
        plan.onEnded(plan.recruit(List.of(), List.of(ANN), now).orElseThrow(), End.FAILED, now);

        assertThat(plan.recruit(List.of(), List.of(ANN), now)).isEmpty();
        assertThat(plan.recruit(List.of(ANN), List.of(), now)).isPresent();
    }
}
