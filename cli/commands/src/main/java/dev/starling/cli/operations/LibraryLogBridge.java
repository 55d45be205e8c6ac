package dev.starling.cli.operations;

import java.util.List;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Routes the records of {@link System.Logger} and of Netty into a {@link NodeLog}. Both use {@code java.util.logging} by
 * default, so this class replaces the handlers of its root logger. Only Starling's loggers follow the level DEBUG.
 */
final class LibraryLogBridge extends Handler {
    private static final String PREFIX = "dev.starling";

    private final NodeLog log;
    private final Formatter messages = new SimpleFormatter();
    private final Logger root = Logger.getLogger("");
    /** The log manager holds loggers only weakly, and would forget the level. */
    private final Logger starling = Logger.getLogger(PREFIX);

    private final List<Handler> replaced = List.of(root.getHandlers());

    private LibraryLogBridge(NodeLog log) {
        this.log = log;
    }

    static LibraryLogBridge install(NodeLog log) {
        LibraryLogBridge bridge = new LibraryLogBridge(log);
        bridge.replaced.forEach(bridge.root::removeHandler);
        bridge.root.addHandler(bridge);
        return bridge;
    }

    void level(LogLevel level) {
        starling.setLevel(level == LogLevel.DEBUG ? Level.FINE : Level.INFO);
    }

    @Override
    public void publish(LogRecord record) {
        String name = String.valueOf(record.getLoggerName());
        String logger = name.startsWith(PREFIX + ".") ? name.substring(PREFIX.length() + 1) : name;
        String message = String.valueOf(messages.formatMessage(record));
        Throwable cause = record.getThrown();
        String[] fields = cause == null ? new String[0] : new String[] {"error", cause.toString()};
        log.log(levelOf(record.getLevel().intValue()), logger, message, fields);
    }

    private static LogLevel levelOf(int value) {
        if (value >= Level.WARNING.intValue()) {
            return value >= Level.SEVERE.intValue() ? LogLevel.ERROR : LogLevel.WARN;
        }
        return value >= Level.INFO.intValue() ? LogLevel.INFO : LogLevel.DEBUG;
    }

    @Override
    public void flush() {}

    /** Restores the earlier handlers. */
    @Override
    public void close() {
        starling.setLevel(null);
        root.removeHandler(this);
        replaced.forEach(root::addHandler);
    }
}
