package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Document;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.documents.rooms.RoomAuthors;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the updates of browsers into commits of this device. Each connection gets a feed of its own, because a feed determines the only
 * client id under which it may insert. An instance ends with its {@link Document}, whose lock guards it.
 */
final class BrowserCommits implements RoomAuthors {
    /** A page that has been offline inserts under the id of its last connection. */
    private static final int WRITERS_MAX = 1_000;

    private static final String OUTDATED =
            "the space does not accept this page's client id, as after a restart or a change of the members";

    /** The origin and the feed of the update that is being applied. An observer's own edit has another origin. */
    private record Applying(Object origin, CommitLog.Writer writer) {}

    private final Document document;
    private final CommitLog log;
    private final long revision;
    private final Runnable requireWritable;
    private final Map<Long, CommitLog.Writer> writers = BoundedMap.fifo(WRITERS_MAX);

    private @Nullable Applying applying;

    BrowserCommits(Document document, CommitLog log, List<Update> history, Runnable requireWritable) {
        this.document = document;
        this.log = log;
        this.requireWritable = requireWritable;
        revision = history.stream()
                        .filter(Update::withdrawn)
                        .mapToLong(Update::client)
                        .sum()
                & Integer.MAX_VALUE;
    }

    @Override
    public long lendClient() {
        Optional<CommitLog.Writer> lent = log.newWriter();
        lent.ifPresent(feed -> writers.put(feed.client(), feed));
        return lent.map(CommitLog.Writer::client).orElse(0L);
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public Optional<String> apply(byte[] update, Object origin) {
        List<Update> parts = CRDT.byClient(update, document).orElse(List.of());
        if (parts.size() == 1 && CRDT.unappliedBytes(update, document) == 0) {
            return applyDeletions(parts.getFirst().content().backingArray(), origin);
        }
        Optional<String> refusal = refusalOf(() -> approveOwn(0));
        if (refusal.isPresent()) {
            return refusal;
        }
        if (parts.isEmpty() || !parts.stream().map(Update::client).allMatch(writers::containsKey)) {
            return Optional.of(OUTDATED);
        }
        for (int i = 0; i < parts.size() && refusal.isEmpty(); i++) {
            refusal = applyInsertions(parts.get(i), origin);
        }
        return refusal;
    }

    private Optional<String> applyInsertions(Update part, Object origin) {
        CommitLog.Writer writer = Objects.requireNonNull(writers.get(part.client()));
        Optional<String> refusal = refusalOf(() -> writer.approve(part.content().length()));
        if (refusal.isEmpty()) {
            applying = new Applying(origin, writer);
            try {
                document.apply(part.content().backingArray(), origin);
            } finally {
                applying = null;
            }
        }
        return refusal;
    }

    /** Each browser repeats all deletions when it connects, which a reader's may do too. */
    private Optional<String> applyDeletions(byte[] deletions, Object origin) {
        Optional<String> refusal = refusalOf(() -> approveOwn(deletions.length));
        if (refusal.isEmpty()) {
            document.apply(deletions, origin);
        }
        return refusal.filter(any ->
                !CRDT.isContainedIn(deletions, List.of(CRDT.deletedIds(document).toDeletions())));
    }

    private void approveOwn(long bytes) {
        requireWritable.run();
        CRDT.useClient(document, log.client());
        log.approve(bytes);
    }

    private static Optional<String> refusalOf(Runnable approval) {
        try {
            approval.run();
            return Optional.empty();
        } catch (IllegalStateException | PeerException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    /** Returns where a transaction belongs if it has a browser's insertions. */
    Optional<Consumer<byte[]>> writerFor(@Nullable Object origin) {
        return Optional.ofNullable(applying)
                .filter(update -> update.origin().equals(origin))
                .map(update -> update.writer()::commit);
    }

    @Override
    public String nameOf(Optional<PeerId> peer) {
        return log.nameOf(peer);
    }

    @Override
    public String authorOf(long client) {
        return writers.containsKey(client) ? log.nameOf(Optional.empty()) : log.authorOf(client);
    }
}
