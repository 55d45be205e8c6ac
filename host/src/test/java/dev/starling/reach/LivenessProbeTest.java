package dev.starling.reach;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.Claim;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.peer.protocol.StreamUse;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    private ScriptedConnection probedThreeTimes(Consumer<ScriptedConnection> afterResponse) {
        Liveness liveness = Liveness.of(host.api);
        ScriptedConnection connection = host.open(PEER, /* outbound= */ true, List.of(), StarlingPeers.PROBE_PROTOCOL);
        for (int probe = 1; probe < 3; probe++) {
            connection.answerProbe();
            afterResponse.accept(connection);
            liveness.onLocalPathChanged();
            host.loop.runDue();
        }
        return connection;
    }

    @Test
    void all_probes_after_the_first_share_a_stream() {
        assertThat(probedThreeTimes(connection -> {}).probes).hasSize(2);
    }

    @Test
    void a_peer_that_finishes_the_stream_gets_a_new_one_for_each_probe() {
        assertThat(probedThreeTimes(connection ->
                                connection.probes.getLast().result().finished())
                        .probes)
                .hasSize(3);
    }

    @Test
    void a_change_of_the_local_network_ends_the_backoff() {
        Liveness liveness = Liveness.of(host.api);
        liveness.claim(ScriptedHost.peer(1), Need.CONTACT, new Claim.Holder() {})
                .set(Claim.Urgency.NORMAL);
        for (int attempt = 0; attempt < 10; attempt++) {
            while (host.dials.isEmpty()) {
                host.loop.run(ofSeconds(1));
            }
            host.dials.removeFirst().fail();
        }
        host.loop.run(ofSeconds(60));
        assertThat(host.dials).isEmpty();
        liveness.onLocalPathChanged();
        host.loop.runDue();
        assertThat(host.dials).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void of_two_punched_connections_only_the_one_dialed_by_the_larger_id_is_closed(int peer) {
        Liveness liveness = Liveness.of(host.api);
        Multiaddr remote = Multiaddr.parse("/ip4/11.0.0.1/tcp/4001").withPeerId(ScriptedHost.peer(peer));
        ScriptedConnection own = host.open(remote, /* outbound= */ true, List.of());
        liveness.closeIfRedundant(own.api);
        host.open(remote, /* outbound= */ false, List.of(), StarlingPeers.PROBE_PROTOCOL)
                .answerProbe();
        host.loop.run(ofSeconds(3));
        assertThat(own.open).isEqualTo(ScriptedHost.peer(0).compareTo(ScriptedHost.peer(peer)) < 0);
    }
}
