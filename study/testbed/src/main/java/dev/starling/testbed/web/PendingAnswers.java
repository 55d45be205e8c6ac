package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.testbed.live.ControlAnswer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The results of commands that clients poll by number. A browser opens at most six connections per server, so blocking
 * requests could leave none for the command that unblocks them. It is thread-safe.
 */
final class PendingAnswers {
    private static final int KEPT_MAX = 1024;

    private final LinkedHashMap<Long, CompletableFuture<ControlAnswer>> answers = BoundedMap.fifo(KEPT_MAX);
    private long last;

    synchronized long add(CompletableFuture<ControlAnswer> answer) {
        answers.put(++last, answer);
        return last;
    }

    synchronized Optional<CompletableFuture<ControlAnswer>> of(long number) {
        return Optional.ofNullable(answers.get(number));
    }
}
