package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class NatRecheckTest {
    private static final int PROBE_PORT = 9001;

    private final Lan lan = Lan.of(1, 0, SrpConfig.DEFAULT);

    private static List<NatType> verdicts(Lan.Node node) {
        return node.all(SrpEvent.Ready.class).stream()
                .map(SrpEvent.Ready::natType)
                .toList();
    }

    private Lan.Node joinAndExpectAFilter() {
        Lan.Node node = lan.join(SrpConfig.DEFAULT);
        lan.runUntil(() -> !verdicts(node).isEmpty(), 10 * SECOND);
        assertThat(verdicts(node)).containsExactly(NatType.PORT_RESTRICTED);
        return node;
    }

    @Test
    void a_verdict_after_a_timeout_of_the_first_stage_is_corrected_within_seconds() {
        lan.filter = send -> send.to().port() != PROBE_PORT;
        Lan.Node node = joinAndExpectAFilter();
        lan.filter = null;
        lan.run(5 * SECOND);
        assertThat(verdicts(node)).endsWith(NatType.UNRESTRICTED);
    }

    @Test
    void a_late_probe_corrects_the_verdict() {
        lan.weather = (from, to) -> List.of(from.port() == PROBE_PORT && to.port() == PROBE_PORT ? 4 * SECOND : Lan.MS);
        Lan.Node node = joinAndExpectAFilter();
        lan.run(5 * SECOND);
        assertThat(verdicts(node)).endsWith(NatType.UNRESTRICTED);
    }

    @Test
    void the_verdict_stays_while_probes_are_lost_and_changes_when_they_pass() {
        lan.filter = send -> send.socket() != SrpMachine.PROBE || send.to().port() != PROBE_PORT;
        Lan.Node node = joinAndExpectAFilter();
        lan.run(200 * SECOND);
        assertThat(verdicts(node)).containsExactly(NatType.PORT_RESTRICTED);
        lan.filter = null;
        lan.run(200 * SECOND);
        assertThat(verdicts(node)).endsWith(NatType.UNRESTRICTED);
    }
}
