package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Thousands of streams over a path that loses packets: each byte arrives, and each end. */
@Timeout(180)
@Tag("slow")
class LossyPathTest {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final int AT_ONCE = 64;
    private static final int STREAMS = Integer.getInteger("quic.streams", 800);

    /** When the client says the end of what it asks. */
    private enum End {
        /** With the question. */
        AT_ONCE,
        /** A moment later: in a packet of its own, which crosses the answer. */
        CROSSING,
        /** Behind the answer, whose end has come before. */
        LAST
    }

    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger ends = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"0.02, 1", "0.1, 2"})
    void each_byte_arrives_and_each_end(double loss, long seed) throws Exception {
        try (RealWorld world = RealWorld.open((text, cause) -> failures.add(text + ": " + cause))) {
            Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            server.handle("/answer", this::answer);
            int port = Integer.parseInt(server.addresses().getFirst().toString().split("/")[4]);
            try (LossyPath path = new LossyPath(port, loss, Duration.ofMillis(4), seed)) {
                Multiaddr there =
                        Multiaddr.parse("/ip4/127.0.0.1/udp/" + path.port() + "/quic-v1/p2p/" + server.peerId());
                Connection connection = world.peer(options -> {}).connect(List.of(there), SOON);
                askMany(connection, seed);
                Eventually.holds(SOON, () -> ends.get() >= STREAMS || !failures.isEmpty());
                assertThat(failures).isEmpty();
                assertThat(ends).hasValue(STREAMS);
                assertThat(path.lost).hasValueGreaterThan(STREAMS / 100);
                System.out.printf(
                        "%d streams, %d of %d packets lost%n",
                        STREAMS, path.lost.get(), path.lost.get() + path.passed.get());
            }
        }
    }

    private void askMany(Connection connection, long seed) throws InterruptedException {
        Semaphore turns = new Semaphore(AT_ONCE);
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < STREAMS; i++) {
            Random random = new Random(seed * STREAMS + i);
            turns.acquire();
            all.add(Thread.ofVirtual().start(() -> {
                try {
                    ask(connection, random);
                } catch (Exception e) {
                    failures.add("the client: " + e);
                } finally {
                    turns.release();
                }
            }));
        }
        for (Thread one : all) {
            one.join();
        }
    }

    /** One byte says how many hundred bytes follow; they come back. */
    private static void ask(Connection connection, Random random) throws InterruptedException {
        End end = End.values()[random.nextInt(End.values().length)];
        byte[] question = new byte[1 + 100 * random.nextInt(60)];
        random.nextBytes(question);
        question[0] = (byte) (question.length / 100);
        try (Stream stream = connection.open("/answer")) {
            stream.timeout(SOON);
            stream.write(question);
            if (end != End.LAST) {
                if (end == End.CROSSING) {
                    Thread.sleep(random.nextInt(12));
                }
                stream.closeWrite();
            }
            byte[] answer = stream.readAll(question.length);
            if (!Arrays.equals(answer, question)) {
                throw new IllegalStateException(answer.length + " of " + question.length + " bytes came back");
            }
            stream.closeWrite();
        }
    }

    private void answer(Stream stream) {
        stream.timeout(SOON);
        try {
            byte[] head = stream.readExactly(1);
            byte[] rest = stream.readExactly(100 * head[0]);
            stream.write(head);
            stream.write(rest);
            stream.closeWrite();
            stream.readAll(0);
            ends.incrementAndGet();
        } catch (RuntimeException e) {
            failures.add("the server: " + e);
        }
    }
}
