package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.UpdateJoiner;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.CommitHeader;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.FeedHeader;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.feeds.Segment;
import dev.starling.internal.spaces.keys.Seal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Signal;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes this device's commits and signals. Commits are signed only by {@link #flush}, so a burst of them costs one signature. The
 * transactions of a long burst also share commits.
 */
public final class OwnFeeds {
    /** The limit for the memory that one transaction adds to a document. Its commit is no larger, apart from its deletions. */
    public static final int TRANSACTION_BYTES_MAX = 4 << 20;

    /** The approximate memory that a snapshot needs beside its content, with its entries in two acts. */
    static final int SNAPSHOT_OVERHEAD_BYTES = 1_700;

    static final int PIN_BYTES = 37;

    /** Transactions are joined only while this many commits wait for their signature, which no person causes by typing. */
    private static final int SEPARATE_COMMITS = 16;

    private static final int JOINED_BYTES_MAX = 16 << 10;

    private static final int PIECE_BYTES = 1 << 20;
    private static final int PIECE_PINS = PIECE_BYTES / PIN_BYTES;

    /** One feed of this run. */
    public final class Writer {
        private final FeedHeader header;
        private final Bytes id;
        private Position signed;
        private List<Bytes> unsigned = new ArrayList<>();
        private long unsignedBytes;
        private Bytes key = Bytes.EMPTY;
        private @Nullable Seal seal;

        private Writer(FeedHeader header) {
            this.header = header;
            id = header.id();
            signed = new Position(0, id);
        }

        public long client() {
            return Feed.clientOf(id);
        }

        /** Returns whether other replicas will take further commits of this feed for valid. */
        public boolean isValid() {
            Roster roster = replica.roster();
            return roster.seat(header.seat()).isPresent()
                    && roster.isLive(Grant.Kind.WRITE.of(header.write()))
                    && replica.feeds()
                            .find(id)
                            .filter(feed -> feed.isForked()
                                    || !feed.branches().getFirst().contains(signed))
                            .isEmpty();
        }

        /** Adds a commit. If this device has lost its seat since {@link #prepare}, the commit will count as withdrawn. */
        public void append(Change change) {
            prepare();
            writers.put(id, this);
            endBurst();
            addCommit(change);
        }

        /** Like {@link #append}, for a valid update, which may share a commit with those around it. */
        public void appendUpdate(String document, byte[] update) {
            prepare();
            if (burst != null && !burst.isContinuedBy(this, document, update)) {
                endBurst();
            }
            if (unsigned.size() < SEPARATE_COMMITS || update.length > JOINED_BYTES_MAX) {
                append(new Change(document, Bytes.wrap(update)));
            } else {
                burst = burst == null ? new Burst(this, document) : burst;
                burst.updates.add(update);
                burst.bytes += update.length;
            }
        }

        /** Returns whether commits wait for {@link #flush}. */
        public boolean hasUnsigned() {
            return !unsigned.isEmpty();
        }

        private void addCommit(Change change) {
            Bytes prefix = new CommitHeader(
                            seal == null ? Optional.of(key) : Optional.empty(), Reference.pinsIn(change.content()))
                    .encode();
            if (seal == null) {
                seal = new Seal(replica.keyring().key(key).orElseThrow(), id);
            }
            Bytes commit = seal.seal(signed.length() + unsigned.size(), prefix, change.encode(), replica.random());
            long bytes = Segment.weightOf(List.of(commit));
            if (unsignedBytes + bytes > Segment.JOINED_BYTES) {
                sign();
            }
            unsigned.add(commit);
            unsignedBytes += bytes;
        }

        /** Makes sure that there is a key to write with. */
        public void prepare() {
            Bytes current = mayRead() ? replica.keyForWriting() : key;
            if (!current.equals(key)) {
                endBurst();
                key = current;
                seal = null;
            }
        }

        private void sign() {
            if (!unsigned.isEmpty()) {
                Segment segment = Segment.signed(replica.identity(), header, signed, unsigned);
                replica.addOwn(segment);
                signed = segment.endPosition();
                unsigned = new ArrayList<>();
                unsignedBytes = 0;
            }
        }
    }

    /**
     * Updates that will be one commit. An update of another feed ends them, because a replica applies a commit as a whole, and two that
     * built on each other would wait forever.
     */
    private static final class Burst {
        final Writer writer;
        final String document;
        final List<byte[]> updates = new ArrayList<>();
        int bytes;

        Burst(Writer writer, String document) {
            this.writer = writer;
            this.document = document;
        }

        boolean isContinuedBy(Writer by, String name, byte[] update) {
            return by == writer && name.equals(document) && bytes + update.length <= JOINED_BYTES_MAX;
        }
    }

    private final Replica replica;
    private final Map<Bytes, Writer> writers = new LinkedHashMap<>();
    private @Nullable Writer current;
    private @Nullable Burst burst;

    public OwnFeeds(Replica replica) {
        this.replica = replica;
    }

    /** Returns the feed for the next transaction, or empty if this device may not write. */
    public Optional<Writer> current() {
        if (current == null || !current.isValid()) {
            current = newWriter().orElse(null);
        }
        return Optional.ofNullable(current);
    }

    /** Returns a new feed, or empty if this device may not write. It takes no memory here before its first commit. */
    public Optional<Writer> newWriter() {
        return newHeader(/* isSnapshot= */ false).map(Writer::new);
    }

    private Optional<FeedHeader> newHeader(boolean isSnapshot) {
        return replica.seat()
                .flatMap(seat -> replica.roster().grantsOf(seat.person(), Grant.Kind.WRITE).stream()
                        .findFirst()
                        .map(write -> new FeedHeader(seat.id(), write.act(), randomId(), isSnapshot)));
    }

    /** Returns a new feed with a document's state, which is not in the replica yet. This device must be a writer's. */
    List<Segment> snapshot(Change state, List<Pin> pins) {
        FeedHeader header = newHeader(/* isSnapshot= */ true).orElseThrow();
        Bytes key = replica.keyForWriting();
        Seal seal = new Seal(replica.keyring().key(key).orElseThrow(), header.id());
        Bytes content = state.content();

        List<Segment> segments = new ArrayList<>();
        // A reference is longer than its pin, so the pieces suffice for all pins.
        for (int piece = 0; piece * PIECE_BYTES < content.length(); piece++) {
            Bytes prefix = new CommitHeader(
                            piece == 0 ? Optional.of(key) : Optional.empty(),
                            pins.subList(
                                    Math.min(pins.size(), piece * PIECE_PINS),
                                    Math.min(pins.size(), (piece + 1) * PIECE_PINS)))
                    .encode();
            Bytes slice = content.slice(piece * PIECE_BYTES, Math.min(content.length(), (piece + 1) * PIECE_BYTES));
            Bytes commit = seal.seal(piece, prefix, new Change(state.document(), slice).encode(), replica.random());
            Position start = piece == 0
                    ? new Position(0, header.id())
                    : segments.getLast().endPosition();
            segments.add(Segment.signed(replica.identity(), header, start, List.of(commit)));
        }
        seal.release();
        return segments;
    }

    /** Makes the next transaction start a new feed, and so a new client id. */
    public void restart() {
        current = null;
    }

    boolean isOwn(Feed feed) {
        return writers.containsKey(feed.id());
    }

    /** Returns whether commits of this run follow a gap, so that no neighbour can get them. */
    public boolean hasDetachedCommits() {
        return replica.feeds().detached().stream().anyMatch(writers::containsKey);
    }

    /** Passes all commits to the replica. */
    public void flush() {
        endBurst();
        writers.values().forEach(Writer::sign);
    }

    private void endBurst() {
        Burst ended = burst;
        burst = null;
        if (ended != null) {
            ended.writer.addCommit(new Change(ended.document, Bytes.wrap(UpdateJoiner.join(ended.updates))));
        }
    }

    /** Sends a signal if this device may read, and returns false if it is too long. */
    public boolean signal(Change change) {
        if (!mayRead() || replica.keyring().isEmpty()) {
            return true;
        }
        Bytes key = replica.keyForWriting();
        Bytes series = randomId();
        Bytes sealed = new Seal(replica.keyring().key(key).orElseThrow(), series)
                .seal(0, Bytes.EMPTY, change.encode(), replica.random());
        Signal signal =
                Signal.signed(replica.identity(), replica.seat().orElseThrow().id(), key, series, sealed);
        if (signal.fits()) {
            replica.flood(signal, null);
        }
        return signal.fits();
    }

    private boolean mayRead() {
        return replica.seat().filter(seat -> seat.role().includes(Role.READER)).isPresent();
    }

    private Bytes randomId() {
        byte[] id = new byte[Wire.ID_BYTES];
        replica.random().nextBytes(id);
        return Bytes.wrap(id);
    }
}
