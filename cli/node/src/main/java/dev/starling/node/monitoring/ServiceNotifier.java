package dev.starling.node.monitoring;

import dev.starling.internal.host.platform.Platform;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports a server's state to systemd, as described in sd_notify(3). It does nothing unless the variable
 * {@code NOTIFY_SOCKET} is set. This class is thread-safe.
 */
public final class ServiceNotifier {
    private static final Duration WATCHDOG_INTERVAL_MAX = Duration.ofSeconds(5);

    private final Map<String, String> environment;
    private final String socket;
    private final Consumer<String> warnings;
    private boolean failing;
    private boolean stopping;

    public ServiceNotifier(Map<String, String> environment, Consumer<String> warnings) {
        this.environment = environment;
        this.warnings = warnings;
        socket = Platform.current().hasNotifySocket() ? environment.getOrDefault("NOTIFY_SOCKET", "") : "";
    }

    /** Reports that the start or a reload is complete. */
    public void ready() {
        send("READY=1");
    }

    /** Reports the beginning of a reload. On Linux, {@link System#nanoTime} reads CLOCK_MONOTONIC. */
    public void reloading() {
        send("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1000);
    }

    /** Reports the beginning of the shutdown. Nothing is sent afterwards. */
    public synchronized void stopping() {
        send("STOPPING=1");
        stopping = true;
    }

    /** Resets the watchdog's timer. */
    public void alive() {
        send("WATCHDOG=1");
    }

    /**
     * Returns the pause between two health checks for {@link #alive}, or empty if there is no watchdog. It is at most half
     * the watchdog's timeout. With exactly half of a long timeout, a single failed check would end the process.
     */
    public Optional<Duration> watchdogInterval() {
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        String pid = environment.getOrDefault("WATCHDOG_PID", "");
        if (socket.isEmpty()
                || micros.isEmpty()
                || (!pid.isEmpty()
                        && !pid.equals(String.valueOf(ProcessHandle.current().pid())))) {
            return Optional.empty();
        }
        if (!micros.matches("[1-9][0-9]{0,14}")) {
            warnings.accept(
                    "the watchdog is ignored, because WATCHDOG_USEC must be a positive number of microseconds, not \""
                            + micros + "\"");
            return Optional.empty();
        }
        Duration half = Duration.of(Long.parseLong(micros), ChronoUnit.MICROS).dividedBy(2);
        return Optional.of(half.compareTo(WATCHDOG_INTERVAL_MAX) < 0 ? half : WATCHDOG_INTERVAL_MAX);
    }

    private synchronized void send(String message) {
        if (socket.isEmpty() || stopping) {
            return;
        }
        try {
            NotifySocket.send(socket, message);
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                warnings.accept("cannot notify the service manager at NOTIFY_SOCKET=" + socket + ": " + e.getMessage()
                        + "; unset the variable if no service manager listens there");
            }
            failing = true;
        }
    }
}
