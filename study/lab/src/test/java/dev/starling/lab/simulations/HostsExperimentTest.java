package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HostsExperimentTest {
    private static Experiment hosts(int peers, int links, String security) {
        return experiment("hosts --duration 60s --peers", peers, "--links", links, "--security", security);
    }

    private static Outcome run(int peers, String security, long seed) {
        return hosts(peers, 2, security).run(seed);
    }

    @Test
    @Tag("slow")
    void two_hundred_hosts_get_connected_and_the_same_seed_gives_the_same_trace() {
        Outcome first = run(200, "noise", 1);
        assertThat(first.number("hosts")).isEqualTo(200);
        assertThat(first.number("failed")).isZero();
        assertThat(first.number("pings")).isEqualTo(400);
        // Where two have dialed each other one connection serves both.
        assertThat(first.number("connections")).isBetween(380.0, 400.0);
        Outcome again = run(200, "noise", 1);
        assertThat(again.traceHash()).isEqualTo(first.traceHash());
        assertThat(again.number("events")).isEqualTo(first.number("events"));
    }

    @Test
    @Tag("slow")
    void another_seed_or_another_handshake_gives_another_trace() {
        Outcome noise = run(20, "noise", 1);
        Outcome tls = run(20, "tls", 1);
        assertThat(tls.number("failed")).isZero();
        assertThat(tls.number("pings")).isEqualTo(40);
        assertThat(tls.traceHash()).isNotEqualTo(noise.traceHash());
        assertThat(run(20, "noise", 2).traceHash()).isNotEqualTo(noise.traceHash());
    }

    @Test
    void settings_that_make_no_sense_are_refused() {
        assertThatIllegalArgumentException().isThrownBy(() -> hosts(1, 1, "noise"));
        assertThatIllegalArgumentException().isThrownBy(() -> hosts(2, 2, "noise"));
        assertThatIllegalArgumentException().isThrownBy(() -> hosts(20, 2, "plain"));
    }
}
