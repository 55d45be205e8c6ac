package dev.starling.reach;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.liveness.Liveness;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.ping.PingResponder;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LivenessProbeTest {
    private static final Multiaddr PEER =
            Multiaddr.parse("/ip4/11.0.0.1/tcp/4001").withPeerId(ScriptedHost.peer(1));

    private final ScriptedHost host = new ScriptedHost();

    @ParameterizedTest
    @CsvSource({"true, false, false", "true, true, true", "false, false, true"})
    void the_second_connection_is_closed_only_if_it_is_unused_and_the_probed_one_has_survived(
            boolean survives, boolean used, boolean stays) {
        Liveness.of(host.api);
        ScriptedConnection probed = host.open(PEER, /* outbound= */ true, List.of(), StarlingPeers.PROBE_PROTOCOL);
        host.loop.run(ofSeconds(10));
        ScriptedConnection second = host.open(PEER, /* outbound= */ true, List.of());
        host.dials.getFirst().answer().connected(second.api);
        if (used) {
            second.streams.add(StreamUse.of(new PingResponder()));
        }

        probed.open = survives;
        probed.answerProbe();
        host.loop.run(ofSeconds(10));

        assertThat(second.open).isEqualTo(stays);
    }
}
