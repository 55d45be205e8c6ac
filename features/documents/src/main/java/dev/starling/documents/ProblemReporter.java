package dev.starling.documents;

import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports why a document's changes cannot be stored, sent or read. Each occurrence is counted, and goes to the peer's limit log if a limit
 * caused it. The application's listeners hear of each kind once. This class is thread-safe.
 */
final class ProblemReporter {
    enum Kind {
        NO_ROOM_TO_KEEP(
                "is no longer stored on disk, because the rooms that browsers have opened have used up their quota."
                        + " Its latest changes are lost when the last peer that has it closes it",
                new Limit(
                        "room-storage",
                        "did not store a change of",
                        "the storage quota of all browsers' rooms",
                        "raise the quota (BrowserRoomsOptions.storedBytesMax)")),
        WRITE_FAILED(
                "cannot be written to the disk, so its latest changes are confirmed to no peer, and are lost when this process"
                        + " ends. Free some space, or follow the state folder's warning; writing then resumes by itself",
                null),
        UNREADABLE(
                "cannot be read from the disk, so it lacks its stored content until a further attempt succeeds", null),
        EDITS_MISSING(
                "has received edits that depend on missing ones, and holds them back. They appear once a peer with a"
                        + " complete copy is online",
                null),
        TOO_LONG_FOR_GROUP(
                "has a change that exceeds a group's limit of 1 MiB, so only peers with a libp2p connection receive it",
                new Limit(
                        "document-group-message",
                        "did not send to a group a change of",
                        "1 MiB for a group message",
                        "connect the members through libp2p")),
        FULL(
                "has reached its memory limit (memoryBytesMax), so remote changes are refused. Delete content, or give the JVM a"
                        + " larger heap (-Xmx)",
                new Limit(
                        "document-memory",
                        "refused a remote change of",
                        "the document's memory",
                        "delete content, or raise the limit (Document.memoryBytesMax)")),
        VALUE_TOO_LONG(
                "has a single value that did not fit into the memory for downloads, so this peer requests it again later."
                        + " Give the JVM a larger heap (-Xmx), or split the value",
                new Limit(
                        "document-value",
                        "did not download a single value of",
                        "a quarter of the heap for all values above 2 MiB that are arriving",
                        "give the JVM a larger heap (-Xmx)")),
        WAITING_DROPPED(
                null,
                new Limit(
                        "document-pending-updates",
                        "discarded pending updates of",
                        "the document's memory",
                        "they are fetched again; raise the limit (Document.memoryBytesMax)")),
        MESSAGES_EARLY(
                null,
                new Limit(
                        "document-message-order",
                        "delivered a message before its predecessor in",
                        "5 s for each of 10,000 waiting messages",
                        "the predecessor follows when it arrives")),
        MESSAGES_UNREAD(
                "has more than 1,000,000 unread messages, so the oldest are skipped. Call History.readNew more often",
                new Limit(
                        "document-unread-messages",
                        "skipped a message of",
                        "1,000,000 unread messages",
                        "read them sooner (History.readNew)")),
        REPAIRED("was damaged in the store, and has been repaired without a loss. Check the disk", null),
        DAMAGED("was damaged in the store, so some changes are missing until a peer that has them connects", null);

        /** The report for the application, or null if nothing is lost. */
        private final @Nullable String text;

        /** The document's name completes the effect. */
        @SuppressWarnings("ImmutableEnumChecker") // A limit is a record of strings.
        private final @Nullable Limit limit;

        Kind(@Nullable String text, @Nullable Limit limit) {
            this.text = text;
            this.limit = limit;
        }
    }

    private final String name;
    private final ProtocolHost host;
    private final Consumer<String> listener;
    private final Set<Kind> reported = EnumSet.noneOf(Kind.class);

    ProblemReporter(String name, ProtocolHost host, Consumer<String> listener) {
        // Untrusted clients choose room names, so control characters are replaced.
        this.name = name.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
        this.host = host;
        this.listener = listener;
    }

    static void reached(ProtocolHost host, Limit limit) {
        InternalHost.of(host)
                .problems()
                .limits()
                .reached(limit, host.eventLoop().nowNs());
    }

    void count(String event) {
        host.incrementCounter("documents-" + event);
    }

    void report(Kind kind) {
        count(kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        String subject = "the document \"" + name + "\"";
        Limit limit = kind.limit;
        if (limit != null) {
            reached(host, new Limit(limit.name(), limit.effect() + " " + subject, limit.value(), limit.remedy()));
        }
        if (kind.text != null && isNew(kind)) {
            listener.accept(subject + " " + kind.text);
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

    /** Records that the disk has taken all changes. */
    void reportWritten() {
        if (forget(Kind.WRITE_FAILED)) {
            listener.accept(
                    "the document \"" + name + "\" is stored again, including all changes made in the meantime");
        }
    }

    /** Lets the next occurrence of a problem be reported again, and returns whether it had been reported. */
    synchronized boolean forget(Kind kind) {
        return reported.remove(kind);
    }

    /** Reports that a journal that could not be read at first has been loaded. */
    void reportLoaded() {
        listener.accept("the document \"" + name + "\" could be read now, and has its stored content again");
    }

    private synchronized boolean wasNotKept() {
        return reported.remove(Kind.NO_ROOM_TO_KEEP);
    }
}
