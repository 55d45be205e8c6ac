package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A writer that waits for flow control learns of STOP_SENDING, even after it has received the remote peer's FIN. */
@Tag("system")
final class StoppedWriterTest {
    @RepeatedTest(5)
    void a_write_fails_when_the_remote_peer_answers_early_and_stops_reading() throws Exception {
        try (RealWorld world = RealWorld.open((thread, cause) -> {})) {
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            Peer client = world.peer(options -> options.srp(false));
            server.handle("/echo", stream -> stream.write(stream.readAll(2 << 20)));
            server.handle("/early", stream -> {
                stream.readExactly(8);
                stream.write(new byte[50]);
            });
            // The first exchange opens the congestion window, so that flow control is what blocks the second one.
            try (Stream echo = client.open(server.addresses().getFirst(), "/echo")) {
                echo.write(new byte[1 << 20]);
                echo.closeWrite();
                assertThat(echo.readAll(2 << 20)).hasSize(1 << 20);
            }
            Stream request = client.open(server.addresses().getFirst(), "/early");
            request.timeout(Duration.ofSeconds(20));

            assertThatThrownBy(() -> request.write(new byte[32 << 20]))
                    .isInstanceOfSatisfying(
                            PeerException.class,
                            failure -> assertThat(failure.code()).isEqualTo(PeerException.Code.RESET));
            assertThat(request.readExactly(50)).hasSize(50);
        }
    }

    /** go-libp2p sends both frames in Close, and STOP_SENDING alone in CloseRead. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_blocked_write_fails_on_stop_sending_with_or_without_a_fin_behind_it(boolean withFin) throws Exception {
        CompletableFuture<PeerException.Code> failure = new CompletableFuture<>();
        try (QuicPeers peers = new QuicPeers();
                RawPeer raw = new RawPeer()) {
            Peer server = peers.listening(QuicOptions.DEFAULT);
            server.handle("/endless", stream -> {
                try {
                    stream.write(new byte[32 << 20]);
                } catch (PeerException e) {
                    failure.complete(e.code());
                }
            });
            QuicChannel connection = raw.dial(QuicPeers.port(server));
            QuicStreamChannel stream = RawPeer.open(connection, QuicStreamType.BIDIRECTIONAL);
            stream.config().setAutoRead(false);
            RawPeer.write(stream, RawPeer.beginning("/endless"));
            // The stream's receive window is 1 MiB.
            Eventually.holds(
                    Duration.ofSeconds(20),
                    () -> connection
                                    .collectStats()
                                    .syncUninterruptibly()
                                    .getNow()
                                    .recvBytes()
                            > 1 << 20);

            stream.eventLoop().execute(() -> {
                stream.shutdownInput(0);
                if (withFin) {
                    stream.shutdownOutput();
                }
            });

            assertThat(failure.get(10, TimeUnit.SECONDS)).isEqualTo(PeerException.Code.RESET);
        }
    }
}
