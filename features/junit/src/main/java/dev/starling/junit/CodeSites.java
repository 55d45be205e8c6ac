package dev.starling.junit;

import dev.starling.sim.step.Step;
import java.util.regex.Pattern;
import java.util.HashSet;
import java.util.Set;
import java.util.HashMap;
import java.util.Map;
import java.util.List;

/**
 * Recognizes a place in the application's code when it runs again, on any node. The numbers serve only for comparison, so an edit that
 * moves code does not change a campaign.
 */
final class CodeSites {
    private static final int FRAMES = 12;
    private static final Pattern IDENTIFIER = Pattern.compile("\\p{Alnum}*\\d\\p{Alnum}*");
    private static final List<String> PLATFORM = List.of("java.", "jdk.", "sun.", "dev.starling.sim.");

    private final Map<String, Long> tasks = new HashMap<>();
    private final Set<Long> inTurn = new HashSet<>();

    /** Returns the site of a step. That of a task's turn includes the places at which the task has logged or used the disk. */
    long of(Step step, String name) {
        return switch (step) {
            case SEND, RECEIVE -> 0;
            case POINT -> name.hashCode();
            case DISK -> noteCaller();
            case TASK -> {
                long site = tasks.computeIfAbsent(name, task -> (long) IDENTIFIER.matcher(task).replaceAll("").hashCode());
                for (long place : inTurn) {
                    site += place;
                }
                inTurn.clear();
                yield site;
            }
        };
    }

    /** Returns whether the running task has logged or used the disk in this turn. */
    boolean isTurnEventful() {
        return !inTurn.isEmpty();
    }

    /** Adds the caller's stack to the turn of the running task, and returns its site. */
    long noteCaller() {
        long site = StackWalker.getInstance().walk(frames -> frames
                .filter(frame -> PLATFORM.stream().noneMatch(frame.getClassName()::startsWith))
                .limit(FRAMES)
                .mapToLong(frame -> ((long) frame.getMethodName().hashCode() << 16) + frame.getByteCodeIndex())
                .reduce(0, (hash, frame) -> (hash + frame) * 0x9e3779b97f4a7c15L));
        inTurn.add(site);
        return site;
    }
}
