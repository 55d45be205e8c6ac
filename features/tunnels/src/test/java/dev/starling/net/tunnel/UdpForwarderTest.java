package dev.starling.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A forwarder whose first datagram arrives before the other side has granted access. */
@NullMarked
class UdpForwarderTest {
    private static final TunnelAddress ADDRESS = TunnelAddress.udp("127.0.0.1", 5300);
    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(2);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer client = world.peer(options -> options.srp(false));
    private final Pending<Boolean> grant = world.pending();
    private final List<byte[]> responses = new ArrayList<>();
    private final MemoryUdpSockets local;

    UdpForwarderTest() {
        Tunnels exposing = Tunnels.on(server).beforeAccess(caller -> true, caller -> grant.await(SESSION_TIMEOUT));
        MemoryUdpSockets.install(world, exposing, SESSION_TIMEOUT, (source, payload) -> {});
        exposing.expose("echo", ADDRESS, caller -> true);
        Tunnels forwarding = Tunnels.on(client);
        local = MemoryUdpSockets.install(world, forwarding, SESSION_TIMEOUT, (to, payload) -> responses.add(payload));
        forwarding.forward(Ticket.of(server), "echo", ADDRESS);
        local.sendFrom(1, new byte[1]);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void the_reader_sleeps_until_the_grant_and_then_sends_the_datagram() {
        world.run(Duration.ofSeconds(1));
        assertThat(responses).isEmpty();
        assertThat(local.receives()).isEqualTo(2);
        grant.complete(true);
        world.run(Duration.ofMillis(800));
        assertThat(responses).hasSize(1);
    }

    @Test
    void a_datagram_that_expires_is_counted_without_a_further_event() {
        world.run(UdpTunnels.MAX_DELAY.plusMillis(10));
        assertThat(client.status().counters()).containsEntry("host.tunnel-udp-dropped-not-connected", 1L);
        assertThat(local.receives()).isEqualTo(3);
        grant.complete(true);
        world.run(Duration.ofSeconds(1));
        assertThat(responses).isEmpty();
    }

    @Test
    void access_is_requested_again_after_the_connection_of_the_grant_has_closed() {
        grant.complete(true);
        world.run(Duration.ofSeconds(1));
        client.connections().forEach(Connection::close);
        world.run(Duration.ofSeconds(5));
        client.connect(server.addresses().getFirst());
        responses.clear();

        for (int source = 2; source < 5; source++) {
            local.sendFrom(source, new byte[1]);
            world.run(Duration.ofSeconds(1));
        }
        assertThat(responses).hasSize(3);
    }
}
