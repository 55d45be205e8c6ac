package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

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
}
