package dev.starling.cli.topic;

import dev.starling.cli.terminal.OutputKind;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether anyone reads what a private chat prints. A script that only sends must leave the user's messages unread. Thread-safe. */
final class ChatAudience {
    /** A program that reads the events from a pipe, and keeps the input open for this long, takes part in the conversation. */
    private static final Duration DIALOGUE_MIN = Duration.ofSeconds(2);

    private final OutputKind output;
    private final boolean json;
    private final Supplier<Duration> elapsed;
    private boolean reading;
    private @Nullable Duration inputOpenSince;

    /** @param terminal whether stdin or stdout is a terminal */
    ChatAudience(boolean terminal, OutputKind output, boolean json, Supplier<Duration> elapsed) {
        this.output = output;
        this.json = json;
        this.elapsed = elapsed;
        reading = terminal;
    }

    synchronized void inputOpened() {
        inputOpenSince = elapsed.get();
    }

    /** A run whose input has no message can only have been started to read. */
    synchronized void inputEnded(boolean hadMessages) {
        reading = isReading() || !hadMessages;
        inputOpenSince = null;
    }

    synchronized boolean isReading() {
        boolean dialogue = json
                && output == OutputKind.STREAM
                && inputOpenSince != null
                && elapsed.get().minus(inputOpenSince).compareTo(DIALOGUE_MIN) >= 0;
        return output != OutputKind.DISCARDED && (reading || dialogue);
    }
}
