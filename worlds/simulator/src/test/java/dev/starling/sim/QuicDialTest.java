package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which the QUIC transport dials, in a strict world with a round trip of 40 ms. */
final class QuicDialTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LISTEN = "/ip4/0.0.0.0/udp/4001/quic-v1";

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(20), Duration.ofMillis(20));
    private final List<Connection> accepted = new ArrayList<>();
    private final Peer server =
            world.peer(options -> options.srp(false).listen(LISTEN).onConnection(event -> {
                if (event instanceof ConnectionEvent.Opened(Connection connection)) {
                    accepted.add(connection);
                }
            }));
    private final Peer client = world.peer(options -> options.srp(false).listen(LISTEN));
    private final Multiaddr address =
            server.addresses().getFirst().withoutPeerId().orElseThrow();
    private final ConnectionTransport links =
            world.node(client).links().connectionTransports().getFirst();
    private final Recorder dial = new Recorder();

    @AfterEach
    void close() {
        world.close();
    }

    private void run(long milliseconds) {
        world.run(Duration.ofMillis(milliseconds));
    }

    private static long counter(Peer peer, String name) {
        return peer.status().counters().getOrDefault("links." + name, 0L);
    }

    @Test
    void a_dial_takes_one_round_trip_and_the_host_releases_its_last_flight_at_once() {
        Duration start = world.elapsed();
        client.connect(address, TIMEOUT);
        assertThat(world.elapsed().minus(start).toMillis()).isBetween(40L, 50L);
        run(30);
        assertThat(accepted).hasSize(1);
    }

    @Test
    @StillUses(accounts = "internal.quic.stream.", reason = "no connection reads the dialed link")
    void the_last_flight_of_an_unused_link_is_held_for_one_second() {
        links.dial(address, DialMode.Kind.USUAL, dial, dial);
        run(1000);
        assertThat(dial.link).isNotNull();
        assertThat(accepted).isEmpty();
        run(100);
        assertThat(accepted).hasSize(1);
    }

    @Test
    void the_server_never_accepts_a_link_that_is_aborted_while_it_is_held() {
        links.dial(address, DialMode.Kind.USUAL, dial, dial);
        run(500);
        dial.abort();
        world.run(TIMEOUT);
        assertThat(dial.codes).containsExactly("aborted");
        assertThat(counter(server, "links-accepted")).isZero();
    }

    @Test
    void a_server_with_another_peer_id_never_accepts_the_connection() {
        Multiaddr wrong = address.withPeerId(world.newIdentity().peerId());
        assertThatThrownBy(() -> client.connect(wrong, TIMEOUT)).hasMessageContaining("wrong-peer");
        world.run(TIMEOUT);
        assertThat(counter(server, "links-accepted")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 30})
    void a_cancelled_dial_reports_nothing_and_frees_its_port(int afterMs) {
        Dialing dialing = links.dial(address, new DialMode.FromPort(5000), dial, dial);
        if (afterMs > 0) {
            run(afterMs);
        }
        dialing.cancel();
        run(1);
        assertFree(5000);
        world.run(TIMEOUT);
        assertThat(dial.link).isNull();
        assertThat(dial.codes).isEmpty();
        assertThat(accepted).isEmpty();
    }

    private void assertFree(int port) {
        assertThat(links.listen(Multiaddr.parse("/ip4/0.0.0.0/udp/" + port + "/quic-v1"), dial)
                        .addresses())
                .hasSize(1);
    }

    @Test
    void a_dial_from_a_chosen_port_occupies_it_until_the_connection_ends() {
        links.dial(address, new DialMode.FromPort(5000), dial, dial);
        links.dial(address, new DialMode.FromPort(5000), dial, dial);
        run(1500);
        assertThat(dial.codes).containsExactly(CloseCode.NO_PORT.code);
        assertThat(accepted.getFirst().remoteAddress().toString()).contains("/udp/5000/");
        dial.abort();
        run(30);
        assertFree(5000);
        assertThat(server.connections()).isEmpty();
    }

    @Test
    void an_unanswered_dial_times_out_and_frees_its_port() {
        world.loss(1);
        links.dial(address, new DialMode.FromPort(5000), dial, dial);
        run(10_100);
        assertThat(dial.codes).containsExactly("timeout");
        assertThat(counter(client, "dials-failed-timeout")).isOne();
        assertFree(5000);
    }

    @Test
    @StillUses(accounts = "internal.quic.stream.", reason = "no connection reads the dialed link")
    void an_anonymous_dial_reveals_neither_the_peer_id_nor_the_listening_port() {
        links.dial(address, DialMode.Kind.ANONYMOUS, dial, dial);
        run(1500);
        assertThat(accepted.getFirst().remote()).isNotEqualTo(client.peerId());
        assertThat(accepted.getFirst().remoteAddress().toString()).doesNotContain("/udp/4001/");
    }

    @Test
    @StillUses(accounts = "internal.quic.stream.", reason = "no connection reads the dialed link")
    void neither_an_anonymous_dial_nor_one_from_a_chosen_port_shares_its_socket() {
        links.dial(address, new DialMode.FromPort(5000), dial, dial);
        links.dial(address, DialMode.Kind.FROM_ANY_PORT, dial, dial);
        links.dial(address, DialMode.Kind.ANONYMOUS, dial, dial);
        run(1500);
        assertThat(accepted).map(Connection::remoteAddress).hasSize(3).doesNotHaveDuplicates();
    }

    private Pending<Connection> probe(PeerId expected) {
        Pending<Connection> result = world.pending();
        ProtocolHost.of(client).dialBack(expected, address, TIMEOUT, new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                result.complete(connection);
            }

            @Override
            public void failed(PeerException cause) {
                result.fail(cause);
            }
        });
        return result;
    }

    @Test
    void a_dial_back_is_anonymous() {
        assertThat(probe(server.peerId()).await(TIMEOUT).orElseThrow().remote()).isEqualTo(server.peerId());
        run(1500);
        assertThat(accepted.getFirst().remote()).isNotEqualTo(client.peerId());
    }

    @Test
    void a_dial_back_fails_if_another_peer_responds() {
        assertThatThrownBy(() -> probe(world.newIdentity().peerId()).await(TIMEOUT))
                .hasMessageContaining("a different peer responded");
    }

    @Test
    void a_hole_punch_sends_little_elicits_nothing_and_times_out_after_ten_seconds() {
        links.dial(address, DialMode.Kind.ACCEPT_HOLE_PUNCH, dial, dial);
        run(9900);
        assertThat(dial.codes).isEmpty();
        run(1200);
        assertThat(dial.codes).containsExactly("timeout");
        assertThat(counter(server, "link-bytes-in")).isBetween(100L, 500L);
        assertThat(counter(server, "link-bytes-out")).isZero();
    }

    @Test
    void a_cancelled_hole_punch_stops_sending() {
        Dialing punch = links.dial(address, DialMode.Kind.ACCEPT_HOLE_PUNCH, dial, dial);
        run(500);
        punch.cancel();
        long sent = counter(client, "link-bytes-out");
        world.run(TIMEOUT);
        assertThat(counter(client, "link-bytes-out")).isPositive().isEqualTo(sent);
        assertThat(dial.codes).isEmpty();
    }

    @Test
    void both_sides_count_the_link_and_its_bytes() {
        links.dial(address, DialMode.Kind.USUAL, dial, dial);
        run(2000);
        assertThat(client.status().counters())
                .containsEntry("links.links-dialed", 1L)
                .containsEntry("links.links-open", 1L);
        assertThat(server.status().counters()).containsEntry("links.links-accepted", 1L);
        assertThat(counter(client, "link-bytes-out")).isGreaterThan(1200).isEqualTo(counter(server, "link-bytes-in"));
        dial.abort();
        run(2000);
        assertThat(counter(client, "links-open")).isZero();
        assertThat(counter(server, "links-open")).isZero();
    }

    /** Takes a link without using it, and records the codes of failures and closures. */
    private static final class Recorder implements ConnectionAcceptor, TransportConnection.Owner, Dialing.Failure {
        final List<String> codes = new ArrayList<>();
        TransportConnection link;

        void abort() {
            link.loop().execute(link::abort);
        }

        @Override
        public TransportConnection.Owner accepted(TransportConnection established) {
            link = established;
            return this;
        }

        @Override
        public void failed(String code, String reason) {
            codes.add(code);
        }

        @Override
        public void closed(String code, String reason) {
            codes.add(code);
        }

        @Override
        public void out(ConnectionOutput output) {}

        @Override
        public void batchEnded() {}

        @Override
        public void feed(ConnectionInput input) {}

        @Override
        public void feedInBatch(ConnectionInput input, boolean heard) {}
    }
}
