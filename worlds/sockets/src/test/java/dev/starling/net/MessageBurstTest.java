package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.testing.Eventually;
import dev.starling.topics.Gossip;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A publisher that never waits loses nothing, while other threads sign and verify its messages. */
@Tag("system")
class MessageBurstTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final RealWorld world = RealWorld.open((text, cause) -> failures.add(cause));
    private final Queue<Integer> received = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        world.close();
        assertThat(failures).isEmpty();
    }

    private static List<Integer> publish(Consumer<byte[]> publisher, int count, int bytes) {
        List<Integer> numbers = IntStream.range(0, count).boxed().toList();
        numbers.forEach(number ->
                publisher.accept(ByteBuffer.allocate(bytes).putInt(number).array()));
        return numbers;
    }

    private void awaitMessages(int count) {
        Eventually.holds(TIMEOUT, () -> received.size() >= count);
    }

    private Peer peerWithReader() {
        Peer reader = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
        Gossip.on(reader)
                .topic("burst")
                .subscribe(message -> received.add(
                        ByteBuffer.wrap(message.content().toArray()).getInt()));
        Peer publisher = world.peer(options -> {});
        publisher.connect(reader.addresses(), TIMEOUT);
        assertThat(Gossip.on(publisher).topic("burst").awaitPeers(1, TIMEOUT)).isTrue();
        return publisher;
    }

    @ParameterizedTest
    @CsvSource({"4000, 100", "1000, 10000"})
    void a_topic_delivers_a_burst_in_order(int count, int bytes) {
        List<Integer> published = publish(Gossip.on(peerWithReader()).topic("burst")::publish, count, bytes);
        awaitMessages(count);
        assertThat(List.copyOf(received)).isEqualTo(published);
    }

    @Test
    void a_close_follows_the_messages_that_are_still_being_signed_or_verified() {
        Gossip gossip = Gossip.on(peerWithReader());
        List<Integer> published = publish(gossip.topic("burst")::publish, 1000, 100);
        assertThat(gossip.closeAndConfirm(TIMEOUT)).isTrue();
        awaitMessages(1000);
        assertThat(List.copyOf(received)).isEqualTo(published);
    }
}
