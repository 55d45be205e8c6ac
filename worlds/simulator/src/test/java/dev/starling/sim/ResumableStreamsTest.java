package dev.starling.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStream.State;
import dev.starling.resumable.ResumableStreams;
import dev.starling.testing.accounts.StillUses;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StillUses(
        accounts = {
            StillUses.OPEN_STREAM,
            StillUses.UNREAD_DATA,
            "resumable.",
            "internal.host.liveness.PeerMonitor claims"
        },
        reason = "the streams stay open, and their handlers sleep for hours")
class ResumableStreamsTest {
    private static final String PROTOCOL = "/session/1";
    private static final Duration SOON = ofSeconds(20);
    private static final Bytes ID = Bytes.wrap(new byte[ResumeCodec.STREAM_ID_BYTES]);

    private final SimulatedWorld world = SimulatedWorld.seeded(5).latency(ofMillis(10), ofMillis(20));
    private final List<Stream> accepted = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    /** Lets the test use the streams that a peer accepts. */
    private Peer serving(Peer peer, Duration resumeTimeout) {
        ResumableStreams.on(peer).handle(PROTOCOL, resumeTimeout, stream -> {
            accepted.add(stream);
            world.sleep(ofHours(10));
        });
        return peer;
    }

    private Peer publicPeer() {
        Peer peer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        ResumableStreams.on(peer);
        return peer;
    }

    private Peer relay(CircuitLimit limit) {
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(limit))));
    }

    private Peer behind(NatKind nat, Peer relay) {
        Peer peer = world.nextNat(nat)
                .peer(options -> options.srp(false)
                        .listen("/ip4/0.0.0.0/tcp/4001")
                        .bootstrap(relay.addresses().getFirst().toString()));
        ResumableStreams.on(peer);
        world.run(ofSeconds(3));
        return peer;
    }

    private Stream open(Peer client, Connection connection) {
        Stream stream = ResumableStreams.on(client).open(connection, PROTOCOL, ofHours(1));
        stream.write(new byte[] {1});
        world.run(ofSeconds(1));
        assertThat(accepted.getLast().readExactly(1)).containsExactly(1);
        return stream;
    }

    private Stream open(Peer client, Peer server) {
        return open(client, client.connect(server.addresses(), SOON));
    }

    private static Code failureOf(Runnable call) {
        return catchThrowableOfType(PeerException.class, call::run).code();
    }

    @Test
    void a_stream_is_ordinary_unless_both_sides_ask_for_resumption() {
        Peer server = serving(publicPeer(), ofHours(1));
        assertThat(open(publicPeer(), server)).isInstanceOf(ResumableStream.class);
        assertThat(open(publicPeer(), serving(publicPeer(), Duration.ZERO))).isNotInstanceOf(ResumableStream.class);

        publicPeer().open(server.addresses().getFirst(), PROTOCOL).write(new byte[1]);
        world.run(ofSeconds(1));
        assertThat(accepted).hasSize(3).last().isNotInstanceOf(ResumableStream.class);
    }

    @Test
    void a_stream_reports_that_it_waits_and_fails_after_the_smaller_timeout() {
        Peer client = publicPeer();
        ResumableStream stream = (ResumableStream) open(client, serving(publicPeer(), ofMinutes(2)));
        List<State> states = new ArrayList<>();
        stream.onStateChange(states::add);
        world.host(client).disconnect(ofSeconds(100));
        world.run(ofSeconds(110));
        assertThat(states).containsExactly(State.WAITING, State.CONNECTED);

        world.host(client).disconnect(ofHours(1));
        Duration began = world.elapsed();
        stream.write(new byte[10]);
        assertThat(failureOf(stream::awaitDelivery)).isEqualTo(Code.CLOSED);
        assertThat(world.elapsed().minus(began)).isBetween(ofSeconds(120), ofSeconds(124));
        assertThat(failureOf(accepted.getFirst()::read)).isEqualTo(Code.CLOSED);
        assertThat(client.status().counters())
                .containsEntry("host.undelivered-bytes", 10L)
                .containsEntry("host.resume-failed-expired", 1L);
    }

    @Test
    void a_peer_that_closes_delivers_its_data_and_ends_its_streams_at_once() {
        Peer client = publicPeer();
        Stream stream = open(client, serving(publicPeer(), ofHours(1)));
        stream.write(new byte[200_000]);
        Duration began = world.elapsed();
        client.close();
        assertThat(world.elapsed().minus(began)).isLessThan(ofSeconds(1));
        assertThat(accepted.getFirst().readAll(1 << 20)).hasSize(200_000);
        assertThat(failureOf(() -> accepted.getFirst().write(new byte[1]))).isEqualTo(Code.CLOSED);
    }

    @Test
    void a_restarted_server_resets_the_streams_of_its_predecessor() {
        Peer server = serving(publicPeer(), ofHours(1));
        Stream stream = open(publicPeer(), server);
        var absent = world.crash(server);
        world.run(ofMinutes(3));
        serving(world.restart(absent), ofHours(1));
        stream.timeout(ofSeconds(3));
        assertThat(failureOf(stream::read)).isEqualTo(Code.RESET);
        assertThat(accepted).hasSize(1);
    }

    @Test
    void access_is_checked_again_before_a_stream_resumes() {
        Peer client = publicPeer();
        Stream stream = open(client, serving(publicPeer(), ofHours(1)));
        ((ResumableStream) accepted.getFirst()).resumeOnlyIf(() -> false);
        world.host(client).resetConnections();
        accepted.getFirst().write(new byte[1]);
        assertThat(catchThrowableOfType(PeerException.class, stream::read))
                .hasMessageContaining("no longer has access");
        assertThat(failureOf(accepted.getFirst()::read)).isEqualTo(Code.RESET);
    }

    private static Stream send(Peer from, Peer to, String protocol, ResumeFrame frame) {
        ByteBuffer bytes = ByteBuffer.allocate(ResumeCodec.FRAME_BYTES_MAX);
        ResumeCodec.encode(frame, bytes);
        Stream carrier = from.open(to.addresses().getFirst(), protocol);
        carrier.write(Arrays.copyOf(bytes.array(), bytes.position()));
        return carrier;
    }

    @Test
    void another_peer_cannot_resume_a_stream_even_with_its_id() {
        Peer server = serving(publicPeer(), ofHours(1));
        Peer owner = publicPeer();
        send(owner, server, ResumeCodec.openProtocol(PROTOCOL), new ResumeFrame.Open(ID, 60_000))
                .readExactly(1);
        ResumeFrame resume = new ResumeFrame.Resume(ID, 1, new ResumeFrame.Ack(0, 1000));

        assertThat(send(publicPeer(), server, ResumeCodec.RESUME_PROTOCOL, resume)
                        .readAll(100))
                .containsExactly(7, 3);
        assertThat(send(owner, server, ResumeCodec.RESUME_PROTOCOL, resume).readExactly(1))
                .containsExactly(3);
    }

    @Test
    void a_peer_that_leaves_streams_waiting_displaces_only_its_own() {
        Peer server = serving(publicPeer(), ofHours(1));
        Peer other = publicPeer();
        open(other, server);
        world.host(other).disconnect(ofHours(1));
        Peer flooder = publicPeer();
        for (int index = 0; index < 520; index++) {
            Bytes id = Bytes.wrap(ByteBuffer.allocate(ID.length()).putInt(index).array());
            Stream carrier =
                    send(flooder, server, ResumeCodec.openProtocol(PROTOCOL), new ResumeFrame.Open(id, 3_600_000));
            carrier.readExactly(1);
            carrier.reset();
        }
        assertThat(server.status().counters())
                .containsEntry("host.resume-evicted", 8L)
                .doesNotContainKey("host.resume-refused-" + CloseReason.BUSY.code());
        assertThat(((ResumableStream) accepted.getFirst()).state()).isEqualTo(State.WAITING);
    }

    @Test
    void a_better_connection_to_another_process_with_the_same_identity_does_not_end_a_stream() {
        Peer relay = relay(CircuitLimit.NONE);
        Peer server = serving(behind(NatKind.SYM, relay), ofHours(1));
        Peer client = behind(NatKind.SYM, relay);
        Stream stream = open(client, client.connect(server.peerId(), SOON));
        Peer twin = world.peer(server.identity(), options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        ResumableStreams.on(twin);
        client.dialNewConnection(twin.addresses(), SOON);
        world.run(SOON);
        stream.write(new byte[] {2});
        assertThat(accepted.getFirst().readExactly(1)).containsExactly(2);
        // The stream tries each connection once.
        assertThat(twin.status().counters().get("host.resume-refused-unknown")).isBetween(1L, 4L);
    }

    @Test
    void a_reset_after_the_other_sides_fin_counts_as_a_failure_for_both_kinds_of_stream() {
        for (Duration resumeTimeout : List.of(ofHours(1), Duration.ZERO)) {
            Stream stream = open(publicPeer(), serving(publicPeer(), resumeTimeout));
            accepted.getLast().closeWrite();
            assertThat(stream.read()).isEmpty();
            accepted.getLast().reset();
            world.run(ofSeconds(1));
            stream.closeWrite();
            assertThat(InternalStream.of(stream).usage().failure()).hasMessageContaining("reset");
        }
    }

    @Test
    void a_stream_moves_from_a_limited_relay_to_the_direct_path() {
        Peer relay = relay(new CircuitLimit(120, 128 << 10));
        Peer server = serving(behind(NatKind.PRC, relay), ofHours(1));
        Peer client = behind(NatKind.PRC, relay);
        Stream stream = ResumableStreams.on(client).open(client.connect(server.peerId(), SOON), PROTOCOL, ofHours(1));
        assertThat(stream.connection().relayed()).isTrue();
        world.run(ofMinutes(3));
        assertThat(stream.connection().relayed()).isFalse();
        stream.write(new byte[200_000]);
        assertThat(accepted.getFirst().readExactly(200_000)).hasSize(200_000);
    }

    @Test
    void a_stream_obeys_the_limit_of_a_public_relay_and_ends_with_its_circuit() {
        Peer relay = relay(new CircuitLimit(120, 128 << 10));
        Peer server = serving(behind(NatKind.SYM, relay), ofHours(1));
        Peer client = behind(NatKind.SYM, relay);
        Stream stream = open(client, client.connect(server.peerId(), SOON));
        assertThat(failureOf(() -> stream.write(new byte[200_000]))).isEqualTo(Code.LIMITED);
        world.run(ofMinutes(3));
        assertThat(failureOf(stream::read)).isEqualTo(Code.CLOSED);
        assertThat(failureOf(accepted.getFirst()::read)).isEqualTo(Code.CLOSED);
        assertThat(client.status().counters()).doesNotContainKey("host.resume-succeeded");
    }

    @Test
    void a_stream_that_has_lost_its_direct_path_waits_instead_of_using_a_limited_relay() {
        Peer relay = relay(new CircuitLimit(120, 128 << 10));
        Peer server = serving(behind(NatKind.PRC, relay), ofHours(1));
        Peer client = behind(NatKind.PRC, relay);
        ResumableStream stream = (ResumableStream) open(client, client.connect(server.peerId(), SOON));
        world.run(ofSeconds(5));
        world.host(client).blockTo(world.host(server), ofMinutes(5));
        world.host(server).blockTo(world.host(client), ofMinutes(5));
        stream.write(new byte[1]);
        world.run(ofMinutes(5));
        assertThat(stream.state()).isEqualTo(State.WAITING);
        assertThat(relay.status().counters().get("host.relay-connected")).isLessThan(15);
        accepted.getFirst().timeout(ofMinutes(3));
        assertThat(accepted.getFirst().readExactly(1)).hasSize(1);
        assertThat(stream.connection().relayed()).isFalse();
    }

    @Test
    void a_waiting_stream_asks_a_limited_relay_rarely_although_it_has_never_used_a_circuit() {
        Peer relay = relay(new CircuitLimit(120, 128 << 10));
        Peer server = serving(world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001")), ofHours(1));
        Peer client = serving(behind(NatKind.PRC, relay), ofHours(1));
        Stream stream = open(client, client.connect(server.addresses(), SOON));
        world.crash(server);
        stream.write(new byte[1]);
        world.run(ofMinutes(1));
        long before = client.status().counters().get("swarm.dials.relay-no-reservation");
        world.run(ofMinutes(10));
        assertThat(client.status().counters().get("swarm.dials.relay-no-reservation") - before)
                .isBetween(30L, 40L);
    }

    private ResumableStream idleStream(Peer client, Connection connection) {
        ResumableStream stream = (ResumableStream) open(client, connection);
        world.run(SOON);
        return stream;
    }

    @Test
    void an_idle_stream_dials_an_absent_peer_at_most_200_times_in_an_hour() {
        Peer relay = relay(CircuitLimit.NONE);
        Peer server = serving(behind(NatKind.PRC, relay), ofHours(1));
        Peer client = behind(NatKind.PRC, relay);
        idleStream(client, client.connect(server.peerId(), SOON));
        long before = client.status().counters().get("swarm.dials");
        world.crash(server);
        world.run(ofHours(1));
        assertThat(client.status().counters().get("swarm.dials") - before).isBetween(50L, 200L);
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 25, 3500})
    void a_stream_in_use_dials_at_most_200_times_and_still_resumes_within_three_seconds(int outageSeconds) {
        Peer relay = relay(CircuitLimit.NONE);
        Peer server = serving(behind(NatKind.PRC, relay), ofHours(1));
        Peer client = world.nextNat(NatKind.PRC)
                .peer(options -> options.srp(false)
                        .outboundOnly(true)
                        .bootstrap(relay.addresses().getFirst().toString()));
        Stream stream = open(client, client.connect(server.peerId(), SOON));
        world.host(server).disconnect(ofSeconds(outageSeconds));
        stream.write(new byte[] {7});
        world.run(ofSeconds(outageSeconds));
        assertThat(client.status().counters().get("swarm.dials")).isLessThanOrEqualTo(200);
        accepted.getFirst().timeout(ofSeconds(3));
        assertThat(accepted.getFirst().readExactly(1)).containsExactly(7);
    }

    @Test
    void a_write_ends_the_backoff_of_an_idle_stream() {
        assertEndsBackoff((client, stream) -> stream.write(new byte[1]));
    }

    @Test
    void a_suspension_ends_the_backoff_of_an_idle_stream() {
        assertEndsBackoff((client, stream) -> {
            world.host(client).suspend(ofSeconds(5));
            world.run(ofSeconds(5));
        });
    }

    private void assertEndsBackoff(BiConsumer<Peer, Stream> event) {
        Peer server = serving(publicPeer(), ofHours(1));
        Peer client = publicPeer();
        ResumableStream stream = idleStream(client, client.connect(server.addresses(), SOON));
        world.host(server).disconnect(ofMinutes(10));
        world.run(ofMinutes(10).plusSeconds(3));
        assertThat(stream.state()).isEqualTo(State.WAITING);
        event.accept(client, stream);
        world.run(ofSeconds(1));
        assertThat(stream.state()).isEqualTo(State.CONNECTED);
    }

    @Test
    void a_stream_that_was_receiving_does_not_back_off() {
        Peer server = serving(publicPeer(), ofHours(1));
        Peer client = publicPeer();
        ResumableStream stream = idleStream(client, client.connect(server.addresses(), SOON));
        accepted.getFirst().write(new byte[1]);
        stream.readExactly(1);
        world.host(server).disconnect(ofMinutes(10));
        world.run(ofMinutes(10).plusSeconds(3));
        assertThat(stream.state()).isEqualTo(State.CONNECTED);
    }

    @Test
    void an_idle_stream_does_not_expire_during_its_backoff() {
        Peer server = serving(publicPeer(), ofMinutes(10));
        Peer client = publicPeer();
        ResumableStream stream = idleStream(client, client.connect(server.addresses(), SOON));
        world.host(server).disconnect(ofMinutes(10).minusSeconds(2));
        world.run(ofMinutes(11));
        assertThat(stream.state()).isEqualTo(State.CONNECTED);
    }

    @Test
    void a_returning_server_with_data_announces_itself_to_an_idle_client() {
        Peer relay = relay(CircuitLimit.NONE);
        Peer server = serving(behind(NatKind.SYM, relay), ofHours(1));
        Peer client = behind(NatKind.SYM, relay);
        Stream stream = idleStream(client, client.connect(server.peerId(), SOON));
        world.host(server).disconnect(ofMinutes(10));
        accepted.getFirst().write(new byte[] {7});
        world.run(ofMinutes(10));
        stream.timeout(ofSeconds(3));
        assertThat(stream.readExactly(1)).containsExactly(7);
    }

    @Test
    void an_upload_through_a_relay_makes_progress_on_a_slow_link() {
        Peer relay = relay(CircuitLimit.NONE);
        Peer client = behind(NatKind.SYM, relay);
        world.bandwidth(128_000, 32 << 10);
        Peer server = serving(behind(NatKind.SYM, relay), ofHours(1));
        Stream stream = open(client, client.connect(server.peerId(), SOON));
        Duration began = world.elapsed();
        world.spawn("upload", () -> accepted.getFirst().write(new byte[1_000_000]));
        stream.readExactly(1_000_000);
        // The link alone needs 63 s.
        assertThat(world.elapsed().minus(began)).isBetween(ofSeconds(63), ofSeconds(90));
    }
}
