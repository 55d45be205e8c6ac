package dev.starling.internal.simulator.time;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The code that has caused an event, for the report of two runs that differ.
 *
 * @param host the name of the host, or null for the test's own code
 * @param frame the nearest frame of the application, or null if Starling has acted by itself
 */
public record Origin(@Nullable String host, @Nullable StackFrame frame) {
    public static final Origin UNKNOWN = new Origin(null, null);

    private static final List<String> NOT_APPLICATION = List.of("dev.starling.", "java.", "jdk.", "org.junit.");

    /** A scheduled task with the code that has scheduled it. */
    public record Task(Runnable body, Origin origin) {}

    /** The frames below the simulator's {@code runEvent} belong to the driver of the simulation, and not to the event. */
    static Origin ofCaller(@Nullable String host) {
        return new Origin(
                host,
                StackWalker.getInstance()
                        .walk(frames -> frames.takeWhile(
                                        each -> !each.getMethodName().equals("runEvent"))
                                .filter(each -> NOT_APPLICATION.stream().noneMatch(each.getClassName()::startsWith))
                                .findFirst())
                        .orElse(null));
    }

    /** Returns the end of a sentence, such as " on alice, scheduled at Raft.java:17", without the parts that are unknown. */
    public String describe(String relation) {
        return (host == null ? "" : " on " + host)
                + (frame == null ? "" : ", " + relation + " at " + frame.getFileName() + ":" + frame.getLineNumber());
    }
}
