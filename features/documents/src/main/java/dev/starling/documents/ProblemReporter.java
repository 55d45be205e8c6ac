package dev.starling.documents;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports why a document's changes cannot be stored or sent. Each occurrence is counted, and each kind is reported
 * once. This class is thread-safe.
 */
final class ProblemReporter {
    enum Kind {
        TOO_LONG_TO_KEEP(
                "is larger than the 16 MiB that this peer's store holds, so its latest changes are not stored. What is not"
                        + " stored is lost when the last peer that has it ends. Delete content, or continue in another"
                        + " document"),
        NO_ROOM_TO_KEEP(
                "is no longer stored on disk, because the rooms that browsers have opened have used up their quota."
                        + " Its latest changes are lost when the last peer that has it closes it"),
        TOO_LONG_TO_SEND("cannot be synchronized, because two peers differ by more than 64 MiB."
                + " Delete content, or continue in another document"),
        TOO_LONG_FOR_GROUP(
                "has a change that exceeds a group's limit of 1 MiB, so only peers with a libp2p connection receive it"),
        FULL("has reached its memory limit (memoryBytesMax), so remote"
                + " changes are refused. Delete content, or raise that limit"),
        DAMAGED("was damaged in the store, so some changes are missing until a peer that has them connects");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final String name;
    private final Consumer<String> counts;
    private final Consumer<String> listener;
    private final Set<Kind> reported = EnumSet.noneOf(Kind.class);

    ProblemReporter(String name, Consumer<String> counts, Consumer<String> listener) {
        // Untrusted clients choose room names, so control characters are replaced.
        this.name = name.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
        this.counts = counts;
        this.listener = listener;
    }

    void report(Kind kind) {
        counts.accept("documents-" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        if (isNew(kind)) {
            listener.accept("the document \"" + name + "\" " + kind.text);
        }
    }

    private synchronized boolean isNew(Kind kind) {
        return reported.add(kind);
    }

    /** Records that the document is completely stored again, so that a later failure is reported again. */
    void reportRecovery() {
        if (wasNotKept()) {
            listener.accept(
                    "the document \"" + name + "\" is stored again, including all changes made in the meantime");
        }
    }

    /** Reports that a journal that could not be read at first has been loaded. */
    void reportLoaded() {
        listener.accept("the document \"" + name + "\" could be read now, and has its stored content again");
    }

    private synchronized boolean wasNotKept() {
        return reported.removeAll(Set.of(Kind.TOO_LONG_TO_KEEP, Kind.NO_ROOM_TO_KEEP));
    }
}
