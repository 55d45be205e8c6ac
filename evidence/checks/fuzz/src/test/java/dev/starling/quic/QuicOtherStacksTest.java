package dev.starling.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.crypto.SignatureScheme;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour of go-libp2p and rust-libp2p that differs from Starling's own. */
@Tag("system")
@Timeout(90)
final class QuicOtherStacksTest {
    private static final String PROTOCOL = "/test";

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause));
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
    private final CompletableFuture<Object> result = new CompletableFuture<>();
    private final RawClient client;

    QuicOtherStacksTest() throws IOException {
        client = new RawClient(
                server.addresses().getFirst().endpoint().orElseThrow().port());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        world.close();
        assertThat(failures).isEmpty();
    }

    private void serve(Function<Stream, Object> handler) {
        server.handle(PROTOCOL, stream -> {
            try {
                result.complete(handler.apply(stream));
            } catch (PeerException failure) {
                result.complete(failure.code());
            }
        });
    }

    private Object awaitResult() {
        client.runUntil(result::isDone);
        return result.join();
    }

    /** go-libp2p sends STOP_SENDING in Close and CloseRead, and rust-libp2p when a stream is dropped. */
    @Test
    void data_that_follows_stop_sending_is_read_to_its_end() {
        serve(stream -> {
            stream.readExactly(1);
            stream.closeWrite();
            return stream.readAll(1 << 20).length;
        });
        QuicStream stream = RawClient.open(client.connect(), PROTOCOL);
        client.runUntil(() -> stream.in.read() != null);
        stream.in.stop(0);
        stream.out.write(ByteBuffer.allocate(600_001));
        stream.out.finish();
        assertThat(awaitResult()).isEqualTo(600_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_blocked_write_fails_on_stop_sending_with_or_without_a_fin(boolean withFin) {
        serve(stream -> {
            stream.write(new byte[16 << 20]);
            return "written";
        });
        QuicStream stream = RawClient.open(client.connect(), PROTOCOL);
        client.runUntil(() -> client.receivedBytes > 1 << 20);
        stream.in.stop(0);
        if (withFin) {
            stream.out.finish();
        }
        assertThat(awaitResult()).isEqualTo(PeerException.Code.RESET);
    }

    @Test
    void a_graceful_close_leaves_time_to_read_acknowledged_data() {
        serve(stream -> {
            stream.write(new byte[800_000]);
            stream.readExactly(1);
            stream.close();
            stream.connection().close();
            return "closed";
        });
        QuicConnection connection = client.connect();
        // An open identify stream would also delay the close.
        client.runUntil(() -> connection.streams.count() > 0);
        connection.pollStream().close(0);
        QuicStream stream = RawClient.open(connection, PROTOCOL);
        client.runUntil(() -> client.receivedBytes > 800_000);
        long startNs = System.nanoTime();
        stream.out.write(ByteBuffer.allocate(1));
        client.runUntil(() -> connection.closure() != null);
        assertThat(System.nanoTime() - startNs).isGreaterThan(149 * MS);
    }

    @Test
    void stalled_readers_lose_nothing_and_block_no_other_stream() {
        AtomicInteger received = new AtomicInteger();
        server.handle("/stalled", stream -> {
            result.get();
            received.addAndGet(stream.readExactly(500_000).length);
        });
        serve(stream -> stream.readExactly(1 << 20).length);
        QuicConnection connection = client.connect();
        for (int i = 0; i < 3; i++) {
            RawClient.open(connection, "/stalled").out.write(ByteBuffer.allocate(500_000));
        }
        RawClient.open(connection, PROTOCOL).out.write(ByteBuffer.allocate(1 << 20));
        assertThat(awaitResult()).isEqualTo(1 << 20);
        client.runUntil(() -> received.get() == 1_500_000);
    }

    @Test
    void a_certificate_may_have_a_p256_key_in_either_role() throws ReflectiveOperationException {
        Identity identity = world.newIdentity();
        HostCertificates only = HostCertificates.make(identity, client.random);
        // Starling would otherwise choose the Ed25519 certificate.
        Field ed25519 = HostCertificates.class.getDeclaredField("ed25519");
        ed25519.setAccessible(true);
        ed25519.set(only, only.preferred(SignatureScheme.ECDSA_SECP256R1_SHA256.number()));
        client.dial(only);
        client.runUntil(() -> !server.connections().isEmpty());
        Connection inbound = server.connections().getFirst();
        assertThat(inbound.remote()).isEqualTo(identity.peerId());

        client.endpoint.listen(new HandshakeSetup(only, ProofVerifier.EACH_TIME, false, Optional.empty(), List.of()));
        world.spawn(
                "dial",
                () -> result.complete(server.dialNewConnection(List.of(inbound.remoteAddress()), Duration.ofSeconds(30))
                        .remote()));
        assertThat(awaitResult()).isEqualTo(identity.peerId());
    }
}
