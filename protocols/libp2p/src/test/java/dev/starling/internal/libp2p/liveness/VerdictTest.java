package dev.starling.internal.libp2p.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.liveness.LivenessOutput.Abort;
import dev.starling.internal.libp2p.liveness.LivenessOutput.Probe;
import dev.starling.internal.libp2p.liveness.LivenessOutput.Search;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    @ValueSource(ints = {2, LivenessInput.Probed.UNKNOWN})
    void silence_supersedes_a_connection_but_never_closes_it(int remoteConnections) {
        peer.remoteConnections = remoteConnections;
        peer.remoteLostOne = true;
        peer.connect();
        path.suspect(false);
        assertThat(after(250)).isEqualTo(Verdict.REPLACED);
        assertThat(path.superseded).isTrue();
        peer.run(60_000);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
        assertThat(peer.timesMs(Probe.class)).hasSizeLessThan(12);
    }

    @ParameterizedTest
    @CsvSource({"true, 250", "false, 3000"})
    void a_connection_is_closed_if_the_peer_has_lost_it_or_has_restarted(boolean lost, long closedMs) {
        peer.remoteConnections = 1;
        peer.remoteLostOne = lost;
        peer.connect();
        path.suspect(false);
        peer.run(5000);
        assertThat(peer.timesMs(Abort.class)).containsExactly(closedMs);
    }

    @Test
    void two_false_alarms_make_the_host_wait_longer_for_half_a_minute() {
        peer.connect();
        for (int alarm = 0; alarm < 2; alarm++) {
            path.suspect(false);
            assertThat(after(2000)).isEqualTo(Verdict.REPLACED);
            path.receive(10);
            path.responds = true;
            peer.give(new LivenessInput.Probed(path.id, true, LivenessInput.Probed.UNKNOWN, false));
            path.responds = false;
            assertThat(after(1000)).isEqualTo(Verdict.LIVE);
        }

        path.suspect(false);
        assertThat(after(3900)).isEqualTo(Verdict.LIVE);
        assertThat(after(400)).isEqualTo(Verdict.REPLACED);

        peer.run(30_000);
        ScriptedPeer.Path later = peer.connect();
        later.responds = false;
        later.suspect(false);
        peer.run(250);
        assertThat(later.verdict).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void a_report_of_a_failure_finds_the_connection_that_the_peer_has_lost() {
        peer.remoteConnections = 2;
        peer.remoteLostOne = true;
        ScriptedPeer.Path second = peer.connect();
        ScriptedPeer.Path third = peer.connect();
        peer.give(new LivenessInput.PeerLostOne());
        peer.run(1000);
        assertThat(peer.timesMs(Abort.class)).containsExactly(250L);
        assertThat(peer.timesMs(new Abort(path.id, 0, Evidence.RESET)::equals)).hasSize(1);
        assertThat(second.superseded || third.superseded).isFalse();
    }

    @Test
    void a_count_that_fits_either_of_two_silent_connections_closes_neither() {
        peer.remoteConnections = 2;
        peer.remoteLostOne = true;
        peer.connect().responds = false;
        peer.connect();
        path.suspect(false);
        peer.run(60_000);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
    }

    /** Two processes with one identity each count only their own connections. */
    @Test
    void responses_with_different_counts_do_not_add_up() {
        ScriptedPeer.Path second = peer.connect();
        ScriptedPeer.Path third = peer.connect();
        second.responds = false;
        third.responds = false;
        peer.give(new LivenessInput.PeerLostOne());
        peer.give(new LivenessInput.Probed(second.id, true, 2, true));
        peer.give(new LivenessInput.Probed(third.id, true, 1, true));
        peer.run(400);
        assertThat(path.verdict).isEqualTo(Verdict.REPLACED);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
    }

    @Test
    void a_new_address_closes_no_connection_that_has_only_lost_a_packet() {
        peer.connect();
        path.addressGone = true;
        path.suspect(false);
        assertThat(after(900)).isEqualTo(Verdict.REPLACED);
        assertThat(peer.timesMs(Abort.class)).isEmpty();
    }

    @Test
    void a_connection_whose_address_is_gone_is_closed_when_it_has_been_replaced() {
        path.addressGone = true;
        path.suspect(false);
        peer.run(2000);
        peer.connect();
        assertThat(peer.timesMs(Abort.class)).containsExactly(2000L);
    }

    @Test
    void quic_that_receives_only_acknowledgements_is_left_for_another_medium() {
        path.medium = Medium.QUIC;
        path.suspect(false);
        for (int packet = 0; packet < 15; packet++) {
            path.receive(0);
            peer.run(200);
        }
        assertThat(peer.timesMs(LivenessOutput.DialAlternative.class)).hasSize(1);
        peer.connect();
        peer.give(new LivenessInput.Probed(path.id, true, 2, false));
        assertThat(path.verdict).isEqualTo(Verdict.LIVE);
        assertThat(path.superseded).isTrue();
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
    void with_heartbeats_only_a_response_revokes_the_verdict() {
        path.heartbeats = true;
        peer.connect();
        path.suspect(false);
        peer.run(600);
        for (int second = 0; second < 5; second++) {
            path.receive(17);
            assertThat(after(1000)).isEqualTo(Verdict.REPLACED);
        }
        assertThat(peer.timesMs(Abort.class)).isEmpty();
        peer.give(new LivenessInput.Probed(path.id, true, 2, false));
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
        peer.give(new LivenessInput.Probed(path.id, false, 2, false));
        assertThat(after(1000)).isEqualTo(Verdict.LIVE);
        path.suspect(false);
        peer.run(500);
        peer.give(new LivenessInput.Probed(path.id, false, 2, false));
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
    void a_second_connection_that_does_not_respond_falls_silent_too() {
        ScriptedPeer.Path other = peer.connect();
        other.responds = false;
        path.suspect(false);
        peer.run(500);
        assertThat(other.verdict).isEqualTo(Verdict.SILENT);
    }
}
