package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exposing side is behind a symmetric NAT, so a circuit to it is ready long before a direct connection. */
@Tag("large")
class TunnelRestartTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(5), ofMillis(15));
    private final Peer relay = world.peer(options -> options.srp(false)
            .listen("/ip4/0.0.0.0/tcp/4001")
            .listen("/ip4/0.0.0.0/udp/4001/quic-v1")
            .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));

    @AfterEach
    void close() {
        world.close();
    }

    private Peer home(NatKind nat) {
        world.nextNat(nat);
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1").listen("/ip4/0.0.0.0/tcp/4001");
            relay.addresses().forEach(address -> options.bootstrap(address.toString()));
        });
    }

    private static void serve(Peer desktop) {
        Tunnels.on(desktop).serve("echo", stream -> stream.write(stream.readAll(100)), caller -> true);
    }

    @ParameterizedTest
    @CsvSource({"false, 300", "false, 5000", "true, 300", "true, 1500", "true, 5000"})
    void a_stream_waits_for_hole_punching_although_the_connection_to_a_killed_process_is_still_open(
            boolean inUse, int downtimeMs) {
        Peer desktop = home(NatKind.SYM);
        serve(desktop);
        RemoteService service =
                Tunnels.on(home(NatKind.PRC)).service(Multiaddr.parse("/p2p/" + desktop.peerId()), "echo");
        world.run(ofSeconds(3));
        Stream before = service.open();
        assertThat(before.connection().relayed()).isFalse();
        if (!inUse) {
            before.closeWrite();
            assertThat(before.read()).isEmpty();
            before.close();
        }
        world.run(ofSeconds(2));

        StoppedPeer killed = world.crash(desktop);
        world.run(ofMillis(downtimeMs));
        serve(world.restart(killed));
        world.run(ofMillis(200));
        Stream after = service.open();

        assertThat(after.connection().relayed()).isFalse();
        after.reset();
        before.reset();
    }
}
