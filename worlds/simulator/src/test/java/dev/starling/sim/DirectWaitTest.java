package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import dev.starling.reach.RelayService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The wait for a direct connection between two hosts behind NATs that have met through a relay. */
final class DirectWaitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SINK = "/sink/1.0.0";

    private final SimulatedWorld world = SimulatedWorld.seeded(5).latency(Duration.ofMillis(25), Duration.ofMillis(25));
    private final Peer relay = world.peer(options -> options.srp(false)
            .listen("/ip4/0.0.0.0/tcp/4001")
            .listen("/ip4/0.0.0.0/udp/4001/quic-v1")
            .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
    private Peer caller;
    private Peer called;

    @AfterEach
    void close() {
        world.close();
    }

    private Peer behind(NatKind nat) {
        world.nextNat(nat);
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1");
            relay.addresses().forEach(address -> options.bootstrap(address.toString()));
        });
    }

    /** The called peer is behind a symmetric NAT, which only port probing from a cone NAT can pass. */
    private Connection meet(NatKind nat) {
        called = behind(NatKind.SYM);
        caller = behind(nat);
        world.run(Duration.ofSeconds(3));
        Connection first = caller.connect(List.of(Multiaddr.parse("/p2p/" + called.peerId())), TIMEOUT);
        assertThat(first.relayed()).isTrue();
        return first;
    }

    @Test
    void the_wait_ends_at_the_moment_at_which_the_direct_connection_opens() {
        Connection first = meet(NatKind.PRC);
        List<Duration> opened = new ArrayList<>();
        caller.onConnection(event -> {
            if (event instanceof ConnectionEvent.Opened(Connection connection) && !connection.relayed()) {
                opened.add(world.elapsed());
            }
        });
        assertThat(DirectConnections.await(caller, first, TIMEOUT).relayed()).isFalse();
        assertThat(world.elapsed()).isEqualTo(opened.getFirst());
    }

    @Test
    void the_wait_ends_when_a_silent_direct_connection_responds_again() {
        Connection first = meet(NatKind.PRC);
        Connection direct = DirectConnections.await(caller, first, TIMEOUT);
        called.handle(SINK, stream -> stream.readExactly(1));
        ProtocolHost host = ProtocolHost.of(caller);
        try (Stream stream = direct.open(TIMEOUT, SINK)) {
            // A replacement through the relay would also wake the caller.
            world.host(relay).disconnect(Duration.ofSeconds(20));
            world.run(Duration.ofSeconds(2));
            world.host(called).blockTo(world.host(caller), Duration.ofSeconds(2));
            stream.write(new byte[1]);
            assertThat(world.runUntil(() -> !DirectConnections.exist(host, called.peerId()), TIMEOUT))
                    .isTrue();
            Duration end = world.elapsed().plusSeconds(5);
            assertThat(DirectConnections.await(caller, first, TIMEOUT)).isSameAs(direct);
            assertThat(world.elapsed()).isLessThan(end);
        }
    }

    @Test
    void a_futile_wait_lasts_for_its_timeout_and_does_not_poll() {
        Connection first = meet(NatKind.SYM);
        AtomicInteger tests = new AtomicInteger();
        Duration end = world.elapsed().plus(TIMEOUT);
        assertThat(DirectConnections.await(caller, first, TIMEOUT, () -> tests.incrementAndGet() < 0))
                .isSameAs(first);
        assertThat(world.elapsed()).isEqualTo(end);
        assertThat(tests).hasValueLessThan(10);
    }

    @Test
    void a_caller_can_give_up_when_hole_punching_has_failed() {
        Connection first = meet(NatKind.SYM);
        Duration end = world.elapsed().plus(TIMEOUT);
        DirectConnections.await(
                caller,
                first,
                TIMEOUT,
                () -> Connectivity.whyRelayed(caller, first).isPresent());
        assertThat(world.elapsed()).isLessThan(end);
    }

    @Test
    void a_caller_can_give_up_when_the_relayed_connection_has_closed() {
        Connection first = meet(NatKind.SYM);
        called.close();
        Duration end = world.elapsed().plus(TIMEOUT);
        DirectConnections.await(caller, first, TIMEOUT, () -> !first.isOpen());
        assertThat(world.elapsed()).isLessThan(end);
    }
}
