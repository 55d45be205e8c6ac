package dev.starling.reach;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.libp2p.IdentifyMessage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer reports on a new connection that it observes this host at another address than before. */
class ReportedAddressChangeTest {
    private static final Multiaddr OBSERVER =
            Multiaddr.parse("/ip4/11.0.0.1/tcp/4001").withPeerId(ScriptedHost.peer(1));
    private static final Multiaddr OTHER =
            Multiaddr.parse("/ip4/11.0.0.2/tcp/4001").withPeerId(ScriptedHost.peer(2));

    private final ScriptedHost host = new ScriptedHost();

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void only_a_bootstrap_peer_is_believed_about_the_connections_to_other_peers(boolean bootstrap, int probes) {
        if (bootstrap) {
            host.bootstrapPeers.add(ScriptedHost.peer(1));
        }
        Liveness.of(host.api);
        ScriptedConnection toOther = open(OTHER, "12.0.0.1");
        ScriptedConnection toObserver = open(OBSERVER, "12.0.0.1");
        host.loop.run(ofSeconds(1));

        open(OBSERVER, "12.0.0.2");

        assertThat(toObserver.probes).hasSize(1);
        assertThat(toOther.probes).hasSize(probes);
    }

    private ScriptedConnection open(Multiaddr remote, String observedIp) {
        IdentifyMessage identify = new IdentifyMessage(
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.of(Multiaddr.parse("/ip4/" + observedIp + "/tcp/4001")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return host.open(remote, /* outbound= */ true, identify);
    }
}
