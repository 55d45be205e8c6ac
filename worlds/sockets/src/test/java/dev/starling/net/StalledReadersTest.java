package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import dev.starling.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
@Timeout(120)
class StalledReadersTest {
    @ParameterizedTest
    @ValueSource(strings = {"udp/0/quic-v1", "tcp/0", "tcp/0/ws"})
    void stalled_readers_block_only_their_own_streams(String transport) {
        byte[] data = new byte[3 << 20];
        new Random(1).nextBytes(data);
        AtomicInteger writers = new AtomicInteger();
        // The data of the streams that are reset is reported as undelivered.
        try (RealWorld world = RealWorld.open((problem, cause) -> {})) {
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/" + transport));
            server.handle("/source", stream -> {
                writers.incrementAndGet();
                try {
                    stream.write(data);
                } finally {
                    writers.decrementAndGet();
                }
            });
            server.handle("/small", stream -> stream.write(data, 0, 200_000));
            Connection connection = world.peer(options -> options.srp(false))
                    .connect(server.addresses().getFirst());
            // QUIC's initial credit of 24 MiB is used up first, because quiche may grant less afterwards.
            for (int i = 0; i < 130; i++) {
                try (Stream earlier = connection.open("/small")) {
                    earlier.readAll(data.length);
                }
            }
            List<Stream> stalled = new ArrayList<>();
            for (int i = 0; i < Tier.count(40, 200); i++) {
                Stream stream = connection.open("/source");
                stream.closeWrite();
                stream.readExactly(1);
                stalled.add(stream);
            }

            assertThat(Arrays.mismatch(connection.open("/source").readAll(data.length), data))
                    .isNegative();
            assertThat(stalled.getFirst().readAll(data.length).length).isEqualTo(data.length - 1);
            assertThat(stalled.getLast().readAll(data.length).length).isEqualTo(data.length - 1);

            stalled.forEach(Stream::reset);
            Eventually.holds(() -> writers.get() == 0);
        }
    }
}
