package dev.starling.internal.libp2p.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.liveness.LivenessInput.Routes;
import dev.starling.internal.libp2p.liveness.LivenessOutput.Dial;
import dev.starling.internal.libp2p.liveness.LivenessOutput.Search;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DialBudgetTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    private final ScriptedPeer peer = new ScriptedPeer(1);

    private static List<Long> intervals(List<Long> times) {
        return IntStream.range(1, times.size())
                .mapToObj(index -> times.get(index) - times.get(index - 1))
                .toList();
    }

    /** Runs for some time, and then records the outputs of a further period. */
    private void observe(long afterMs, long forMs) {
        peer.run(afterMs);
        peer.clear();
        peer.run(forMs);
    }

    @Test
    void all_needs_together_make_at_most_200_attempts_in_an_hour_unless_one_is_urgent() {
        peer.needs = EnumSet.complementOf(EnumSet.of(Need.RESERVATION));
        peer.routes = new Routes(1, false, false, false);
        peer.run(HOUR_MS);
        assertThat(peer.timesMs(output -> output instanceof Dial || output instanceof Search))
                .hasSizeBetween(100, 200);
    }

    @Test
    void intervals_double_with_jitter_up_to_their_bound() {
        peer.needs = Set.of(Need.RESERVATION);
        peer.run(10 * MINUTE_MS);
        List<Long> intervals = intervals(peer.timesMs(Search.class));
        assertThat(intervals).doesNotHaveDuplicates().hasSizeGreaterThan(10);
        for (int index = 0; index < intervals.size(); index++) {
            long meanMs = Math.min(MINUTE_MS, 1000L << index);
            assertThat(intervals.get(index)).isBetween(meanMs * 3 / 4, meanMs * 5 / 4);
        }
    }

    @Test
    void an_urgent_need_polls_only_while_no_relay_reports_the_return() {
        peer.needs = Set.of(Need.OPENED_STREAM);
        peer.urgent = true;
        observe(MINUTE_MS, MINUTE_MS);
        assertThat(intervals(peer.timesMs(Dial.class))).containsOnly(750L);
        peer.routes = new Routes(1, false, false, true);
        observe(0, HOUR_MS);
        assertThat(peer.timesMs(Dial.class)).hasSizeBetween(20, 40);
    }

    @Test
    void a_return_resets_the_backoff_of_every_route() {
        peer.needs = Set.of(Need.OPENED_STREAM);
        peer.routes = new Routes(1, false, false, false);
        observe(HOUR_MS, 0);
        peer.give(new LivenessInput.ResetBackoff());
        peer.run(500);
        assertThat(peer.timesMs(Dial.class)).containsExactly(0L, 0L, 500L, 500L);
        assertThat(peer.timesMs(Search.class)).containsExactly(0L);
    }

    @Test
    void a_limited_relay_is_asked_for_a_circuit_once_in_15_seconds_including_searches() {
        peer.needs = Set.of(Need.OPENED_STREAM, Need.CONTACT);
        peer.urgent = true;
        peer.routes = new Routes(1, true, false, false);
        observe(MINUTE_MS, 10 * MINUTE_MS);
        assertThat(intervals(peer.timesMs(
                        output -> output instanceof Search || (output instanceof Dial dial && dial.relayed()))))
                .containsOnly(15_000L);
        assertThat(peer.timesMs(Search.class)).isNotEmpty();
    }

    @Test
    void a_limited_relay_is_itself_dialed_and_tested_rarely() {
        peer.needs = Set.of(Need.RELAY);
        peer.urgent = true;
        peer.routes = new Routes(0, false, true, false);
        observe(MINUTE_MS, MINUTE_MS);
        assertThat(intervals(peer.timesMs(Dial.class))).containsOnly(15_000L);
        peer.connect();
        peer.run(MINUTE_MS);
        assertThat(peer.timesMs(LivenessOutput.Cancel.class)).hasSize(1);
        assertThat(intervals(peer.timesMs(LivenessOutput.Probe.class))).containsOnly(20_000L);
    }

    @Test
    void a_stream_holds_one_limited_circuit_and_keeps_dialing_directly() {
        peer.connect().limited = true;
        peer.needs = Set.of(Need.OPENED_STREAM);
        peer.routes = new Routes(1, true, false, false);
        peer.run(MINUTE_MS);
        assertThat(peer.timesMs(output -> output instanceof Search || (output instanceof Dial dial && dial.relayed())))
                .isEmpty();
        assertThat(peer.timesMs(Dial.class)).isNotEmpty();
    }

    @Test
    void the_accepting_side_announces_itself_through_relays_after_ten_seconds() {
        peer.needs = Set.of(Need.ACCEPTED_STREAM);
        peer.urgent = true;
        peer.routes = new Routes(1, false, false, false);
        peer.run(HOUR_MS);
        assertThat(peer.timesMs(Dial.class)).startsWith(10_000L).hasSizeLessThan(35);
    }

    @ParameterizedTest
    @CsvSource({"9000, false, 200000, 400000", "10000, false, 500, 1000", "120000, true, 150000, 300000"})
    void only_a_lasting_connection_without_a_limit_lets_a_contact_be_dialed_again_soon(
            long lastsMs, boolean limited, long minMs, long maxMs) {
        peer.needs = Set.of(Need.CONTACT);
        observe(HOUR_MS, 0);
        while (peer.timesMs(Search.class).isEmpty()) {
            peer.run(1000);
        }
        peer.connect().limited = limited;
        observe(lastsMs, 0);
        peer.paths.clear();
        peer.run(HOUR_MS);
        assertThat(peer.timesMs(Search.class).getFirst()).isBetween(minMs, maxMs);
    }

    @Test
    void one_of_250_absent_contacts_is_searched_once_soon_and_then_rarely() {
        peer.needs = Set.of(Need.CONTACT);
        peer.absentContacts = 250;
        peer.run(HOUR_MS);
        assertThat(peer.timesMs(Search.class).getFirst()).isBetween(1L, 10_000L);
        assertThat(intervals(peer.timesMs(Search.class))).isNotEmpty().allMatch(ms -> ms >= 12 * MINUTE_MS);
    }
}
