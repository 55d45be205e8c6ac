package dev.starling.internal.http.websocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SilenceWatchTest {
    private final List<String> events = new CopyOnWriteArrayList<>();

    private static InputStream until(CompletableFuture<Integer> input) {
        return new InputStream() {
            @Override
            public int read() {
                return input.join();
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                return read();
            }
        };
    }

    @Test
    void a_silent_peer_is_asked_once_and_then_given_up() {
        CompletableFuture<Integer> input = new CompletableFuture<>();
        try (SilenceWatch watch =
                new SilenceWatch(Duration.ofMillis(1), () -> events.add("ping"), () -> input.complete(-1))) {
            assertThatThrownBy(() -> watch.read(until(input), new byte[1])).isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(events).containsExactly("ping");
    }
}
