package dev.starling.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.liveness.LivenessOutput.Abort;
import dev.starling.liveness.LivenessOutput.Probe;
import dev.starling.liveness.LivenessOutput.Search;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VerdictTest {
    private final ScriptedPeer peer = new ScriptedPeer(1);
    private final ScriptedPeer.Path path = peer.connect();

    VerdictTest() {
        path.responds = false;
    }

    private Verdict after(long ms) {
        peer.run(ms);
        return path.verdict;
    }

    @Test
    void without_a_second_connection_a_silent_one_is_never_aborted() {
        path.suspect(false);
        assertThat(after(249)).isEqualTo(Verdict.SUSPECT);
        assertThat(after(60_000)).isEqualTo(Verdict.SILENT);
        assertThat(peer.timesMs(Search.class)).startsWith(250L).hasSizeBetween(6, 9);
        assertThat(peer.timesMs(Probe.class)).hasSize(1);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5000})
    void a_replaced_connection_is_aborted_only_after_its_backlog_and_two_retransmissions(long backlogMs) {
        peer.connect();
        path.backlogMs = backlogMs;
        path.suspect(false);
        assertThat(after(backlogMs + 1000)).isEqualTo(Verdict.REPLACED);
        assertThat(peer.timesMs(Abort.class)).containsExactly(backlogMs + 850);
    }

    @Test
    void a_late_response_to_an_early_request_proves_nothing() {
        ScriptedPeer.Path other = peer.connect();
        other.responds = false;
        path.suspect(false);
        peer.run(2000);
        other.receive(2);
        peer.give(new LivenessInput.Confirmed(other.id, true));
        assertThat(peer.timesMs(Abort.class)).isEmpty();
        peer.give(new LivenessInput.Confirmed(other.id, true));
        assertThat(peer.timesMs(Abort.class)).hasSize(1);
    }

    @Test
    void a_slow_confirmation_is_repeated_once() {
        path.suspect(false);
        peer.run(2000);
        ScriptedPeer.Path other = peer.new Path();
        other.responds = false;
        peer.paths.add(other);
        for (int aborts = 0; aborts <= 1; aborts++) {
            peer.run(300);
            other.receive(2);
            peer.give(new LivenessInput.Confirmed(other.id, true));
            assertThat(peer.timesMs(Abort.class)).hasSize(aborts);
        }
    }

    @Test
    void any_data_restores_a_replaced_connection_but_the_unanswered_probe_is_not_forgotten() {
        peer.connect();
        path.suspect(false);
        assertThat(after(800)).isEqualTo(Verdict.REPLACED);
        path.receive(1);
        assertThat(after(1000)).isEqualTo(Verdict.LIVE);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
        assertThat(after(500)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void a_connection_whose_replacement_has_closed_needs_another() {
        ScriptedPeer.Path other = peer.connect();
        path.suspect(false);
        peer.run(800);
        peer.clear();
        peer.paths.remove(other);
        assertThat(after(1000)).isEqualTo(Verdict.SILENT);
        assertThat(peer.timesMs(Search.class)).isNotEmpty();
    }

    @Test
    void queued_data_only_postpones_the_timeout_of_a_test() {
        path.suspect(true);
        peer.run(400);
        path.receive(10);
        assertThat(after(499)).isEqualTo(Verdict.SUSPECT);
        assertThat(after(1)).isEqualTo(Verdict.SILENT);
    }

    @Test
    void heartbeats_prevent_an_abort_but_only_a_response_revokes_the_verdict() {
        path.heartbeats = true;
        peer.connect();
        path.suspect(false);
        peer.run(600);
        for (int second = 0; second < 5; second++) {
            path.receive(17);
            assertThat(after(1000)).isEqualTo(Verdict.REPLACED);
        }
        assertThat(peer.timesMs(Abort.class)).isEmpty();
        peer.give(new LivenessInput.Probed(path.id, true));
        assertThat(path.verdict).isEqualTo(Verdict.LIVE);
    }

    @Test
    void bulk_data_after_a_gap_extends_the_timeout_until_it_turns_out_to_be_a_backlog() {
        path.heartbeats = true;
        path.suspect(false);
        assertThat(after(1000)).isEqualTo(Verdict.SILENT);
        path.receive(16_000);
        assertThat(after(5000)).isEqualTo(Verdict.LIVE);
        for (int round = 0; round < 3; round++) {
            path.receive(100);
            peer.run(250);
        }
        assertThat(path.verdict).isEqualTo(Verdict.SILENT);
    }

    @Test
    void a_failed_probe_neither_causes_nor_revokes_a_verdict() {
        path.suspect(false);
        peer.give(new LivenessInput.Probed(path.id, false));
        assertThat(after(1000)).isEqualTo(Verdict.LIVE);
        path.suspect(false);
        peer.run(500);
        peer.give(new LivenessInput.Probed(path.id, false));
        assertThat(after(1000)).isEqualTo(Verdict.SILENT);
        assertThat(peer.timesMs(Probe.class)).hasSize(3);
    }

    @Test
    void a_second_connection_waits_for_the_hosts_limit() {
        peer.mayReplace = false;
        path.suspect(false);
        peer.run(3000);
        peer.mayReplace = true;
        peer.run(0);
        assertThat(peer.timesMs(Search.class)).containsExactly(3000L);
    }

    @Test
    void a_second_connection_that_does_not_confirm_falls_silent_too() {
        ScriptedPeer.Path other = peer.connect();
        other.responds = false;
        path.suspect(false);
        peer.run(500);
        assertThat(other.verdict).isEqualTo(Verdict.SILENT);
    }
}
