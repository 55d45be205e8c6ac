package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.ReturnNotices;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.resumable.ResumableStreams;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A relay reports the return of an absent peer. */
class ReturnNoticesTest {
    private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
    private static final Duration TIMEOUT = ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(20), ofMillis(20));
    private final Peer relay = newRelay();

    @AfterEach
    void closeWorld() {
        // Some clients still wait for a peer that has not returned.
        Baseline.close(
                world,
                Baseline.OPEN_TUNNEL,
                "internal.host.liveness.ReturnNotices waiting",
                "internal.host.liveness.PeerMonitor attempts");
    }

    private Peer newPeer() {
        return world.peer(options -> options.srp(false).listen(LISTEN));
    }

    private Peer newRelay() {
        return world.peer(options -> options.srp(false)
                .listen(LISTEN)
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
    }

    private Peer reserving() {
        Peer peer = world.peer(options -> options.srp(false)
                .listen(LISTEN)
                .bootstrap(relay.addresses().getFirst().toString()));
        world.run(ofSeconds(3));
        return peer;
    }

    /** Returns both ends of a resumable stream, the opener's first. */
    private List<Stream> openSession(Peer client, Peer server) {
        Pending<Stream> accepted = world.pending();
        ResumableStreams.on(server).handle("/session/1", ofHours(2), stream -> {
            accepted.complete(stream);
            world.sleep(ofHours(3));
        });
        Stream opened =
                ResumableStreams.on(client).open(client.connect(server.addresses(), TIMEOUT), "/session/1", ofHours(2));
        opened.write(new byte[1]);
        Stream remote = accepted.await(TIMEOUT).orElseThrow();
        remote.readExactly(1);
        world.run(ofSeconds(1));
        return List.of(opened, remote);
    }

    private Stream request(PeerId wanted) {
        Stream stream = newPeer().open(relay.addresses().getFirst(), ReturnNotices.PROTOCOL);
        stream.write(new byte[] {(byte) wanted.bytes().length()});
        stream.write(wanted.bytes().toArray());
        stream.timeout(ofSeconds(3));
        return stream;
    }

    private static void assertReadFails(Stream stream, PeerException.Code code) {
        assertThatThrownBy(() -> stream.readAll(1))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void a_reservation_ends_all_remaining_requests_for_that_peer_and_no_others() {
        Peer wanted = reserving();
        var absent = world.leave(wanted);
        List<Stream> waiting = List.of(request(wanted.peerId()), request(wanted.peerId()));
        Stream cancelled = request(wanted.peerId());
        Stream unrelated = request(newPeer().peerId());
        world.run(ofMinutes(10));
        cancelled.reset();
        waiting.forEach(stream -> assertReadFails(stream, PeerException.Code.TIMEOUT));

        world.restart(absent);

        waiting.forEach(stream -> assertThat(stream.readAll(1)).isEmpty());
        assertReadFails(unrelated, PeerException.Code.TIMEOUT);
    }

    @Test
    void a_peer_whose_connection_survives_is_reported_after_each_outage() {
        Peer wanted = reserving();
        for (int outage = 0; outage < 2; outage++) {
            world.host(wanted).disconnect(ofSeconds(4));
            Stream stream = request(wanted.peerId());
            assertReadFails(stream, PeerException.Code.TIMEOUT);
            stream.timeout(TIMEOUT);
            assertThat(stream.readAll(1)).isEmpty();
        }
    }

    @Test
    void the_timeout_of_a_crashed_peers_connection_is_not_a_return() {
        Peer wanted = reserving();
        world.crash(wanted);
        Stream stream = request(wanted.peerId());
        world.run(ofMinutes(2));
        assertReadFails(stream, PeerException.Code.TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, 65})
    void a_malformed_or_oversized_peer_id_resets_the_stream(byte length) {
        Stream stream = newPeer().open(relay.addresses().getFirst(), ReturnNotices.PROTOCOL);
        stream.write(new byte[] {length, 7});
        assertReadFails(stream, PeerException.Code.RESET);
    }

    @Test
    void a_client_keeps_polling_a_peer_that_has_no_address_at_the_relay() {
        Peer server = newPeer();
        List<Stream> ends = openSession(reserving(), server);
        world.host(server).disconnect(ofMinutes(3));
        ends.getFirst().write(new byte[] {7});
        world.run(ofMinutes(3));
        ends.getLast().timeout(ofSeconds(3));
        assertThat(ends.getLast().readExactly(1)).containsExactly(7);
    }

    @Test
    void a_second_relay_that_is_down_stays_within_the_budget() {
        Peer second = newRelay();
        world.nextNat(NatKind.PRC);
        Peer server = reserving();
        Peer client = world.nextNat(NatKind.PRC)
                .peer(options -> options.srp(false)
                        .listen(LISTEN)
                        .bootstrap(relay.addresses().getFirst().toString())
                        .bootstrap(second.addresses().getFirst().toString()));
        world.run(ofSeconds(3));
        List<Stream> ends = openSession(client, server);
        world.crash(second);
        world.crash(server);
        ends.getFirst().write(new byte[1]);
        world.run(ofHours(1));
        assertThat(client.status().counters().get("swarm.dials")).isLessThan(400);
    }

    @Test
    void a_peer_in_the_same_lan_that_returns_without_its_relay_is_found_directly() {
        world.nextNat(NatKind.PRC);
        Peer server = reserving();
        world.nextInSameLan(server);
        Peer client = reserving();
        List<Stream> ends = openSession(client, server);
        world.host(server).disconnect(ofMinutes(6));
        relay.ban(server.peerId(), ofHours(1));
        ends.getFirst().write(new byte[] {7});
        world.run(ofMinutes(6));
        Duration began = world.elapsed();
        ends.getLast().timeout(ofHours(1));
        ends.getLast().readExactly(1);
        assertThat(world.elapsed().minus(began)).isLessThan(ofSeconds(3));
    }

    @Test
    void an_idle_stream_to_a_peer_that_refuses_it_backs_off() {
        world.nextNat(NatKind.PRC);
        Peer server = reserving();
        world.nextNat(NatKind.PRC);
        Peer client = reserving();
        openSession(client, server);
        world.run(ofSeconds(30));
        server.ban(client.peerId(), ofHours(2));
        world.run(ofHours(1));
        assertThat(client.status().counters().get("swarm.dials"))
                .as("with those of hole punching")
                .isLessThan(400);
    }
}
