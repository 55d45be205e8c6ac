package dev.starling.internal.libp2p.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A peer has a QUIC and a TCP connection. */
class PreferenceTest {
    private final ScriptedPeer peer = new ScriptedPeer(1);
    private final ScriptedPeer.Path quic = peer.connect();
    private final ScriptedPeer.Path tcp = peer.connect();

    PreferenceTest() {
        quic.medium = Medium.QUIC;
    }

    @Test
    void a_slow_connection_is_preferred_again_when_the_winner_of_the_trial_falls_silent() {
        peer.give(new LivenessInput.Prefer(tcp.id, Medium.QUIC));
        assertThat(quic.superseded).isTrue();

        tcp.responds = false;
        tcp.suspect(/* roundTrip= */ false);
        peer.run(1000);

        assertThat(tcp.superseded).isTrue();
        assertThat(quic.superseded).isFalse();
    }

    @Test
    void one_late_response_after_an_acknowledgement_does_not_demote_quic() {
        quic.responds = false;
        quic.suspect(/* roundTrip= */ true);
        quic.receive(0);
        peer.run(1000);
        assertThat(quic.superseded).isTrue();

        quic.receive(2);
        peer.give(new LivenessInput.Probed(quic.id, true, 2, false));
        assertThat(quic.superseded).isFalse();
    }

    @Test
    void a_stalled_connection_that_responds_gets_another_chance_after_a_time_that_doubles() {
        for (int seconds : new int[] {30, 60}) {
            quic.responds = false;
            quic.suspect(/* roundTrip= */ true);
            quic.receive(0);
            peer.run(1300);
            peer.give(new LivenessInput.Probed(quic.id, true, 2, false));
            peer.run(1000L * (seconds - 1));
            assertThat(quic.superseded).isTrue();
            peer.run(1000);
            assertThat(quic.superseded).isFalse();
        }
    }

    @Test
    void after_a_win_against_a_rate_of_zero_the_first_slow_sample_tests_the_old_connection() {
        peer.give(new LivenessInput.Backlog(quic.id, 0));
        peer.give(new LivenessInput.TrialEnded(/* won= */ true));
        peer.give(new LivenessInput.Prefer(tcp.id, Medium.QUIC));
        peer.run(2000);
        peer.give(new LivenessInput.Backlog(tcp.id, 100_000));
        assertThat(peer.timesMs(LivenessOutput.Trial.class)).containsExactly(0L, 2000L);
    }

    @Test
    void the_first_lost_trial_after_a_fall_of_the_rate_is_repeated_once() {
        for (long rate : new long[] {1_200_000, 500_000, 290_000, 280_000, 300_000}) {
            peer.give(new LivenessInput.Backlog(quic.id, rate));
            peer.give(new LivenessInput.TrialEnded(/* won= */ false));
            peer.run(2000);
        }
        assertThat(peer.timesMs(LivenessOutput.Trial.class)).containsExactly(0L, 2000L, 4000L);
    }

    @Test
    void the_interval_between_lost_trials_doubles_from_30_seconds_to_10_minutes() {
        for (int second = 0; second < 2200; second += 2) {
            int before = peer.timesMs(LivenessOutput.Trial.class).size();
            peer.give(new LivenessInput.Backlog(quic.id, 100_000));
            if (peer.timesMs(LivenessOutput.Trial.class).size() > before) {
                peer.give(new LivenessInput.TrialEnded(/* won= */ false));
            }
            peer.run(2000);
        }

        List<Long> timesMs = peer.timesMs(LivenessOutput.Trial.class);
        assertThat(IntStream.range(1, timesMs.size()).mapToLong(i -> (timesMs.get(i) - timesMs.get(i - 1)) / 1000))
                .containsExactly(30L, 60L, 120L, 240L, 480L, 600L, 600L);
    }
}
