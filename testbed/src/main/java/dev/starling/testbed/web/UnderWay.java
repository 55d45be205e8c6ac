package dev.starling.testbed.web;

import dev.starling.testbed.live.ControlAnswer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Controls whose answers are asked for later, by a number: a browser has six connections with a server, and a control that waited on
 * each would leave none for the one that ends the waiting. Safe for several threads.
 */
final class UnderWay {
    private static final int KEPT_MAX = 1024;

    private final LinkedHashMap<Long, CompletableFuture<ControlAnswer>> answers = new LinkedHashMap<>();
    private long last;

    synchronized long keep(CompletableFuture<ControlAnswer> answer) {
        answers.put(++last, answer);
        if (answers.size() > KEPT_MAX) {
            answers.pollFirstEntry();
        }
        return last;
    }

    synchronized Optional<CompletableFuture<ControlAnswer>> of(long number) {
        return Optional.ofNullable(answers.get(number));
    }
}
