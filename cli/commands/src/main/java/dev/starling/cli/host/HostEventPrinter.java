package dev.starling.cli.host;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.ReachabilityReport;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Prints connection and stream events in order on its own thread, so that a slow reader never blocks an event loop.
 * Events that overflow the queue are counted and reported.
 */
final class HostEventPrinter implements AutoCloseable {
    private static final int WAITING_MAX = 10_000;
    /** On close, printing continues as long as an event is written within each such interval. */
    private static final long LAST_MS = 1_000;

    private final Console console;
    private final BlockingQueue<QueuedEvent> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong printed = new AtomicLong();
    private @Nullable Thread printer;
    private volatile boolean ending;

    HostEventPrinter(Console console) {
        this.console = console;
    }

    /** A queued event: a connection event or a change of addresses. */
    private sealed interface QueuedEvent {
        record OfConnection(ConnectionEvent event) implements QueuedEvent {}

        record Reached(List<String> addresses) implements QueuedEvent {}
    }

    /** Queues an event. Thread-safe and non-blocking. */
    void add(ConnectionEvent event) {
        add(new QueuedEvent.OfConnection(event));
    }

    /** Queues a change of addresses. Thread-safe and non-blocking. */
    void reached(List<String> addresses) {
        add(new QueuedEvent.Reached(addresses));
    }

    private void add(QueuedEvent queued) {
        if (!waiting.offer(queued)) {
            lost.incrementAndGet();
        }
    }

    /**
     * Starts the printing thread.
     *
     * @param stop is triggered if the output cannot be written
     */
    void start(StopSignal stop) {
        printer = Thread.ofPlatform().daemon().name("host events").start(() -> print(stop));
    }

    /** Prints the queued events, unless the reader has stalled. */
    @Override
    public void close() {
        ending = true;
        Thread started = printer;
        if (started == null) {
            return;
        }
        started.interrupt();
        try {
            long before = -1;
            while (started.isAlive() && before != printed.get()) {
                before = printed.get();
                started.join(LAST_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void print(StopSignal stop) {
        try {
            for (QueuedEvent event = next(); event != null; event = next()) {
                printEvent(event);
                printed.incrementAndGet();
                long gone = lost.getAndSet(0);
                if (gone > 0) {
                    console.note(gone + " events were lost because the output was not read fast enough.");
                }
            }
        } catch (RuntimeException e) {
            stop.because(e);
        }
    }

    private @Nullable QueuedEvent next() {
        try {
            return ending ? waiting.poll() : waiting.take();
        } catch (InterruptedException toEnd) {
            return waiting.poll();
        }
    }

    private void printEvent(QueuedEvent queued) {
        switch (queued) {
            case QueuedEvent.OfConnection(ConnectionEvent event) ->
                console.result(() -> json(event), () -> text(event));
            case QueuedEvent.Reached(List<String> addresses) ->
                console.result(
                        () -> new ReachabilityReport.ReachedEvent(addresses),
                        () -> "reached    at " + String.join("\n           at ", addresses));
        }
    }

    private static JsonEvent json(ConnectionEvent event) {
        return switch (event) {
            case ConnectionEvent.Opened(Connection connection) -> connection("open", connection, Optional.empty());
            case ConnectionEvent.Closed(Connection connection, String code, String reason) ->
                connection("closed", connection, Optional.of(new Cause(code, reason)));
            case ConnectionEvent.Refused(Multiaddr remote, String code, String reason) ->
                new RefusedEvent("refused", remote.toString(), code, reason);
            case ConnectionEvent.Identified(Connection connection, Connection.Identified identified, boolean pushed) ->
                IdentifyCommand.json(connection, identified, Optional.of(pushed));
            case ConnectionEvent.StreamOpened(Connection connection, String protocol, boolean outbound) ->
                new StreamEvent(
                        "open", connection.remote().toString(), protocol, direction(outbound), Optional.empty());
            case ConnectionEvent.StreamClosed(Connection connection, String protocol, boolean outbound, String code) ->
                new StreamEvent(
                        "closed", connection.remote().toString(), protocol, direction(outbound), Optional.of(code));
        };
    }

    private static JsonEvent connection(String state, Connection connection, Optional<Cause> cause) {
        return new ConnectionStateEvent(
                state,
                connection.remote().toString(),
                connection.remoteAddress().toString(),
                direction(connection.outbound()),
                connection.security(),
                connection.muxer(),
                connection.earlyMuxer(),
                cause);
    }

    private static String direction(boolean outbound) {
        return outbound ? "outbound" : "inbound";
    }

    private static String text(ConnectionEvent event) {
        return switch (event) {
            case ConnectionEvent.Opened(Connection connection) ->
                "connected  " + ends(connection) + " " + connection.security() + " " + connection.muxer();
            case ConnectionEvent.Closed(Connection connection, String code, String reason) ->
                "closed     " + ends(connection) + ": " + TerminalText.inline(reason) + " (" + code + ")";
            case ConnectionEvent.Refused(Multiaddr remote, String code, String reason) ->
                "refused    " + remote + ": " + TerminalText.inline(reason) + " (" + code + ")";
            case ConnectionEvent.Identified(Connection connection, Connection.Identified identified, boolean pushed) ->
                (pushed ? "pushed     " : "identified ") + connection.remote() + " " + agent(identified)
                        + (identified.recordVerified() ? ", record verified" : "");
            case ConnectionEvent.StreamOpened(Connection connection, String protocol, boolean outbound) ->
                "stream     " + TerminalText.inline(protocol) + with(connection, outbound);
            case ConnectionEvent.StreamClosed(Connection connection, String protocol, boolean outbound, String code) ->
                "stream     " + TerminalText.inline(protocol) + with(connection, outbound) + " closed (" + code + ")";
        };
    }

    private static String ends(Connection connection) {
        return (connection.outbound() ? "to " : "from ") + connection.remoteAddress() + "/p2p/" + connection.remote();
    }

    private static String with(Connection connection, boolean outbound) {
        return (outbound ? " to " : " from ") + connection.remote();
    }

    private static String agent(Connection.Identified identified) {
        return identified.message().agentVersion().map(TerminalText::inline).orElse("(no agent)");
    }

    @Name("connection")
    record ConnectionStateEvent(
            String state,
            String peerId,
            String address,
            String direction,
            String security,
            String muxer,
            boolean earlyMuxer,
            @Inline Optional<Cause> cause)
            implements JsonEvent {}

    record Cause(String code, String reason) {}

    @Name("connection")
    record RefusedEvent(String state, String address, String code, String reason) implements JsonEvent {}

    record StreamEvent(String state, String peerId, String protocol, String direction, Optional<String> code)
            implements JsonEvent {}
}
