package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The library forgets a stream once its bytes are acknowledged and both ends are said, whether or not its own has arrived. */
@Timeout(60)
class ForgottenEndTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Duration ONE_WAY = Duration.ofMillis(80);

    @Test
    @Tag("system")
    void an_end_arrives_although_its_packet_and_all_copies_were_lost() throws Exception {
        try (RealWorld world = RealWorld.open((text, cause) -> {})) {
            Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            Semaphore mayEnd = new Semaphore(0);
            server.handle("/answer", stream -> {
                stream.write(stream.readAll(1));
                mayEnd.acquire();
            });
            int port = Integer.parseInt(server.addresses().getFirst().toString().split("/")[4]);
            try (LossyPath path = new LossyPath(port, 0, ONE_WAY, 1)) {
                Multiaddr there = Multiaddr.parse("/ip4/127.0.0.1/udp/" + path.port() + "/quic-v1");
                Connection connection = world.peer(options -> {}).connect(List.of(there), SOON);
                try (Stream stream = connection.open("/answer")) {
                    stream.timeout(SOON);
                    stream.write(new byte[] {7});
                    stream.closeWrite();
                    assertThat(stream.readExactly(1)).containsExactly(7);
                    // The acknowledgement is on its way, and crosses the end.
                    path.deaf();
                    mayEnd.release();
                    Thread.sleep(ONE_WAY.multipliedBy(4));
                    path.hearing();
                    assertThat(stream.readAll(0)).isEmpty();
                }
            }
        }
    }

    @Test
    void a_notice_is_kept_for_a_stream_that_was_skipped_or_not_reached() {
        EarlyFinNotices early = new EarlyFinNotices(1, 8);
        assertThat(early.opened(5)).isEmpty();
        early.endsAt(1, 100);
        early.endsAt(13, 200);
        assertThat(early.opened(1)).hasValue(100);
        assertThat(early.opened(9)).isEmpty();
        assertThat(early.opened(13)).hasValue(200);
    }

    @Test
    void notices_do_not_move_the_limit() {
        EarlyFinNotices early = new EarlyFinNotices(1, 8);
        early.endsAt(1 + 4 * 7, 100);
        early.endsAt(1 + 4 * 8, 100);
        assertThat(early.opened(1 + 4 * 7)).hasValue(100);
        assertThat(early.opened(1 + 4 * 8)).isEmpty();
    }

    @Test
    void none_is_kept_for_a_stream_that_is_over_or_ours_or_beyond_the_limit() {
        EarlyFinNotices early = new EarlyFinNotices(1, 8);
        early.opened(1);
        for (long stream : new long[] {1, 4, -3, 5 + 4 * 8, Long.MAX_VALUE}) {
            early.endsAt(stream, 100);
        }
        assertThat(early.opened(1)).isEmpty();
        assertThat(early.opened(4)).isEmpty();
        assertThat(early.opened(5 + 4 * 8)).isEmpty();
    }
}
