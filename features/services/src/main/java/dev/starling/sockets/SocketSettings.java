package dev.starling.sockets;

import dev.starling.internal.services.Deadline;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The options of a socket. Libraries set them routinely, so they are stored even if they mean nothing for a stream. */
final class SocketSettings {
    private static final Map<SocketOption<?>, Object> DEFAULTS = Map.of(
            StandardSocketOptions.TCP_NODELAY,
            true,
            StandardSocketOptions.SO_KEEPALIVE,
            false,
            StandardSocketOptions.SO_REUSEADDR,
            false,
            StandardSocketOptions.SO_LINGER,
            -1,
            StandardSocketOptions.SO_SNDBUF,
            64 << 10,
            StandardSocketOptions.SO_RCVBUF,
            64 << 10,
            StandardSocketOptions.IP_TOS,
            0);

    private final Map<SocketOption<?>, Object> values = new ConcurrentHashMap<>(DEFAULTS);
    private volatile int timeoutMs;

    static Set<SocketOption<?>> supported() {
        return DEFAULTS.keySet();
    }

    <T> void set(SocketOption<T> option, T value) {
        get(option);
        values.put(option, Objects.requireNonNull(value, "value"));
    }

    <T> T get(SocketOption<T> option) {
        Object value = values.get(option);
        if (value == null) {
            throw new UnsupportedOperationException("a socket over a stream does not support the option " + option);
        }
        return option.type().cast(value);
    }

    void timeoutMs(int value) {
        timeoutMs = checkTimeout(value);
    }

    int timeoutMs() {
        return timeoutMs;
    }

    /** Returns {@code SO_TIMEOUT}, for which 0 means no timeout. */
    Duration timeout() {
        int value = timeoutMs;
        return value == 0 ? Deadline.FOREVER : Duration.ofMillis(value);
    }

    static int checkTimeout(int timeoutMs) {
        if (timeoutMs < 0) {
            throw new IllegalArgumentException("a timeout must not be negative, but is " + timeoutMs + " ms");
        }
        return timeoutMs;
    }
}
