package dev.starling.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Stream;
import dev.starling.testing.Tier;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases in the simulator. The script {@code run} checks the same outcomes on the kernel's network. */
@StillUses(
        accounts = {
            StillUses.OPEN_STREAM,
            StillUses.UNREAD_DATA,
            StillUses.BLOCKED_WRITE,
            "resumable.",
            "internal.host.liveness.PeerMonitor claims",
            "internal.quic.stream.ChunkPool",
            "internal.libp2p.datagram.DatagramQueue",
            "internal.srp.Publisher",
            "internal.srp.ReplicationTracker"
        },
        reason = "a case ends as soon as it has its outcome, with open streams and unread data")
final class ConformanceTest {
    @ParameterizedTest
    @MethodSource("dev.starling.conformance.Case#all")
    void the_simulator_has_the_outcome_of_the_real_network(Case one) {
        for (int seed = 1; seed <= Tier.count(1, 10); seed++) {
            try (Network network = new SimulatedNetwork(seed)) {
                assertThat(one.program().apply(network))
                        .as("%s, with seed %d", one, seed)
                        .isEqualTo(one.expected());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"QUIC", "WEBRTC"})
    void a_new_connection_on_a_long_path_survives_an_address_change(Transport transport) {
        Case change = transport.test("address change", "ok", pair -> {
            Stream stream = pair.openEcho();
            pair.world.sleep(Duration.ofSeconds(1));
            pair.clientHost.changePublicAddress();
            pair.world.sleep(Duration.ofSeconds(20));
            return Case.outcome(() -> PeerPair.echo(stream));
        });
        try (Network network = new SimulatedNetwork(1, Duration.ofMillis(40))) {
            assertThat(change.program().apply(network)).isEqualTo(change.expected());
        }
    }
}
