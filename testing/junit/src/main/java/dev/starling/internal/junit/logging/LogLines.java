package dev.starling.internal.junit.logging;

import dev.starling.internal.junit.scope.RunScope;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats a logger's line, and passes it to the log of a run. */
public final class LogLines {
    private static final Pattern STARLING = Pattern.compile("dev\\.starling\\.(\\w+|documents\\.Documents)");
    private static final Set<String> PROBLEM_LEVELS = Set.of("WARN", "WARNING", "ERROR", "SEVERE");

    private LogLines() {}

    /** Begins to divert lines, unless that has been done. Call it before each test, because others may reconfigure the logging. */
    public static synchronized void install() {
        ConsoleTap.install();
        initializeSlf4j();
        JulHandler.install();
    }

    /** While one thread initializes SLF4J, it collects the lines of all others and logs them itself, which would mix parallel runs. */
    private static void initializeSlf4j() {
        try {
            Class.forName("org.slf4j.LoggerFactory")
                    .getMethod("getILoggerFactory")
                    .invoke(null);
        } catch (ClassNotFoundException absent) {
            // The application does not use SLF4J.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("SLF4J cannot be initialized; check its provider and configuration", e);
        }
    }

    public static void add(RunScope scope, String level, String logger, String text, @Nullable Throwable thrown) {
        StringBuilder line =
                new StringBuilder(level + " " + logger.substring(logger.lastIndexOf('.') + 1) + ": " + text);
        if (thrown != null) {
            line.append(": ").append(thrown);
            if (thrown.getCause() != null) {
                line.append(", caused by ").append(thrown.getCause());
            }
            Arrays.stream(thrown.getStackTrace())
                    .limit(3)
                    .forEach(frame -> line.append("\n  at ").append(frame));
        }
        if (STARLING.matcher(logger).matches()) {
            scope.log().starlingLine(scope.node(), line.toString());
        } else {
            scope.log().applicationLine(scope.node(), line.toString(), PROBLEM_LEVELS.contains(level));
        }
    }
}
