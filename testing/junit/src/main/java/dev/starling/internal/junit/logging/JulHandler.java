package dev.starling.internal.junit.logging;

import dev.starling.internal.junit.scope.RunScope;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.logging.ConsoleHandler;
import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/** Receives the records of {@code java.util.logging}, which is also the default backend of {@code System.Logger}. */
final class JulHandler extends Handler {
    private static final JulHandler INSTANCE = new JulHandler();

    private final SimpleFormatter formatter = new SimpleFormatter();

    private record NotCaptured(@Nullable Filter original) implements Filter {
        @Override
        public boolean isLoggable(LogRecord record) {
            return RunScope.capturingLogs() == null && (original == null || original.isLoggable(record));
        }
    }

    static void install() {
        Logger root = Logger.getLogger("");
        List<Handler> handlers = List.of(root.getHandlers());
        for (Handler handler : handlers) {
            if (handler instanceof ConsoleHandler && !(handler.getFilter() instanceof NotCaptured)) {
                handler.setFilter(new NotCaptured(handler.getFilter()));
            }
        }
        if (!handlers.contains(INSTANCE)) {
            root.addHandler(INSTANCE);
        }
    }

    @Override
    public void publish(LogRecord record) {
        RunScope scope = RunScope.capturingLogs();
        if (scope != null && !isBridged()) {
            LogLines.add(
                    scope,
                    record.getLevel().getName(),
                    Objects.requireNonNullElse(record.getLoggerName(), "anonymous"),
                    formatter.formatMessage(record),
                    record.getThrown());
        }
    }

    /** Returns whether the records also go to another framework, from which they would arrive a second time. */
    private static boolean isBridged() {
        return Arrays.stream(Logger.getLogger("").getHandlers())
                .anyMatch(handler -> ConsoleTap.isFramework(handler.getClass().getName()));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
