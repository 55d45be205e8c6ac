package dev.starling.reach;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LivenessProbeTest {
    private static final Multiaddr PEER =
            Multiaddr.parse("/ip4/11.0.0.1/tcp/4001").withPeerId(ScriptedHost.peer(1));

    private final ScriptedHost host = new ScriptedHost();

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void the_second_connection_is_closed_only_if_the_probed_one_has_survived(boolean survives, boolean dialEndsFirst) {
        PathMonitor monitor = new PathMonitor();
        monitor.begin(host.api);
        ScriptedConnection probed = host.open(PEER, /* outbound= */ true, List.of(), PathMonitor.PROTOCOL);
        monitor.localPathChanged();
        host.loop.run(ofSeconds(10));
        ProtocolHost.Answer dial = host.dials.getFirst().answer();
        ScriptedConnection second = host.open(PEER, /* outbound= */ true, List.of());

        if (dialEndsFirst) {
            dial.connected(second.api);
        }
        probed.open = survives;
        probed.endStream(survives ? StreamUse.DONE : "closed");
        if (!dialEndsFirst) {
            dial.connected(second.api);
        }

        assertThat(second.open).isEqualTo(!survives);
    }
}
