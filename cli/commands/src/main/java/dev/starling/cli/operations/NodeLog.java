package dev.starling.cli.operations;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server's log. Event loops write to it, so it never blocks: a thread of its own writes the lines, and records that do
 * not fit into its queue are counted and reported. This class is thread-safe.
 */
public final class NodeLog implements AutoCloseable {
    private static final int QUEUE_RECORDS = 4096;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    /** Ends the writer. No record is an empty line. */
    private static final String END = "";

    private final Consumer<String> output;
    private final BlockingQueue<String> queue = new ArrayBlockingQueue<>(QUEUE_RECORDS);
    private final AtomicLong dropped = new AtomicLong();
    private volatile LogLevel level = LogLevel.WARN;
    private volatile LogFormat format = LogFormat.TEXT;
    private @Nullable Thread writer;
    private @Nullable LibraryLogBridge bridge;

    private NodeLog(Consumer<String> output) {
        this.output = output;
    }

    /** Returns the log of a server that was not asked for one. It passes on only the messages of warnings and errors. */
    public static NodeLog disabled(Consumer<String> notes) {
        return new NodeLog(notes);
    }

    /**
     * Starts a log, which also receives the records of {@link System.Logger} until it is closed.
     *
     * @param lines receives each line without its terminator, and may block
     */
    public static NodeLog start(Consumer<String> lines, LogLevel level, LogFormat format) {
        NodeLog log = new NodeLog(lines);
        log.writer = Thread.ofPlatform().daemon().name("starling-log").start(log::write);
        log.bridge = LibraryLogBridge.install(log);
        log.configure(level, format);
        return log;
    }

    public boolean isEnabled() {
        return writer != null;
    }

    /** Returns whether records of this level are written. */
    public boolean accepts(LogLevel candidate) {
        return candidate.compareTo(level) <= 0;
    }

    /** Changes the level and the format of an enabled log. */
    public void configure(LogLevel level, LogFormat format) {
        if (bridge != null) {
            this.level = level;
            this.format = format;
            bridge.level(level);
        }
    }

    /**
     * Adds a record. No argument may contain a secret.
     *
     * @param logger the part of the server that reports, such as {@code relay}
     * @param fields names and values in turn
     */
    public void log(LogLevel severity, String logger, String message, String... fields) {
        if (!accepts(severity)) {
            return;
        }
        if (!isEnabled()) {
            output.accept(message);
        } else if (!queue.offer(format.line(Instant.now(), severity, logger, message, List.of(fields)))) {
            dropped.incrementAndGet();
        }
    }

    /** Returns the number of records that were dropped because the output was too slow. */
    public long dropped() {
        return dropped.get();
    }

    private void write() {
        long reported = 0;
        try {
            for (String line = queue.take(); !line.equals(END); line = queue.take()) {
                output.accept(line);
                long total = dropped.get();
                if (total > reported) {
                    output.accept(format.line(
                            Instant.now(),
                            LogLevel.WARN,
                            "log",
                            "dropped records because stderr was not read in time",
                            List.of("count", String.valueOf(total - reported))));
                    reported = total;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes the remaining records. It waits at most a second for an output that is not being read. */
    @Override
    public void close() {
        if (bridge == null || writer == null) {
            return;
        }
        bridge.close();
        while (!queue.offer(END)) {
            queue.poll();
            dropped.incrementAndGet();
        }
        try {
            writer.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
