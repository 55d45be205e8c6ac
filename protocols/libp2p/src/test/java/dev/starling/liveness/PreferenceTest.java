package dev.starling.liveness;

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
