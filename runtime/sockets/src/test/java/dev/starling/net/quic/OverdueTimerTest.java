package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.tcp.IoLoops;
import dev.starling.net.tcp.LinkOptions;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.net.udp.WorldClock;
import dev.starling.peer.Peer;
import dev.starling.peer.link.LinkHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing a connection always returns control to its event loop. */
@Tag("system")
@Timeout(60)
final class OverdueTimerTest {
    @Test
    void a_close_ends_although_the_probe_timeout_of_the_handshake_is_overdue() throws Exception {
        CompletableFuture<QuicLink> dialed = new CompletableFuture<>();
        CompletableFuture<String> closed = new CompletableFuture<>();
        try (QuicPeers peers = new QuicPeers();
                IoLoops loops = IoLoops.open(LinkOptions.DEFAULT.loops(1), WorldClock.system(), (text, cause) -> {});
                SocketLinkDriver links = loops.driver();
                QuicTransport client =
                        QuicTransport.open(links, Identity.generate(new SplittableRandom(99)), QuicOptions.DEFAULT)) {
            Peer server = peers.listening(QuicOptions.DEFAULT);
            try (LossyPath path = new LossyPath(QuicPeers.port(server), 0, Duration.ZERO, 1)) {
                client.dial(
                        Multiaddr.parse("/ip4/127.0.0.1/udp/" + path.port() + "/quic-v1"),
                        link -> {
                            // The client's last handshake packet is never acknowledged.
                            path.cut();
                            dialed.complete((QuicLink) link);
                            return new Recorder(closed);
                        },
                        (code, reason) -> dialed.completeExceptionally(new AssertionError(reason)));
                QuicLink link = dialed.get(20, TimeUnit.SECONDS);

                link.loop().execute(() -> {
                    link.confirm();
                    // The stimulus: a busy event loop, which lets the timer expire without running it.
                    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                    link.abort();
                });

                assertThat(closed.get(20, TimeUnit.SECONDS)).isEqualTo("aborted");
                assertThat(path.lost.get()).isLessThan(30);
            }
        }
    }

    private record Recorder(CompletableFuture<String> code) implements LinkHandler {
        @Override
        public void received(ByteBuffer data) {}

        @Override
        public void pause() {}

        @Override
        public void sent(int bytes) {}

        @Override
        public void ended() {}

        @Override
        public void closed(String fault, String reason) {
            code.complete(fault);
        }
    }
}
