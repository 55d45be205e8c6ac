package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The commits of one run of one device. A feed has several branches only if that device has signed different chains. */
public final class Feed {
    /**
     * The valid part of a feed.
     *
     * @param length the number of valid commits; the branch's other commits are withdrawn
     */
    public record Validity(Branch branch, int length) {}

    /** Lower client ids are those that Yjs draws itself. */
    private static final long CLIENT_MIN = 1L << 32;

    private static final long CLIENT_LIMIT = 1L << 53;

    private final Bytes id;
    private final FeedHeader header;
    private final List<Grant> uses;
    final List<Branch> branches = new ArrayList<>(1);
    private Optional<Body.Cover> cover = Optional.empty();

    Feed(Bytes id, FeedHeader header, Bytes person) {
        this.id = id;
        this.header = header;
        uses = List.of(
                Grant.Kind.SEAT.of(header.seat()), Grant.Kind.PERSON.of(person), Grant.Kind.WRITE.of(header.write()));
        branches.add(new Branch(header, start()));
    }

    /** Returns the only Yjs client id under which a feed may insert. */
    public static long clientOf(Bytes feed) {
        return CLIENT_MIN
                + Long.remainderUnsigned(ByteBuffer.wrap(feed.backingArray()).getLong(), CLIENT_LIMIT - CLIENT_MIN);
    }

    public Bytes id() {
        return id;
    }

    public FeedHeader header() {
        return header;
    }

    public List<Grant> uses() {
        return uses;
    }

    public List<Branch> branches() {
        return Collections.unmodifiableList(branches);
    }

    /** Returns the commits that the applied compactions have replaced. */
    public Optional<Body.Cover> cover() {
        return cover;
    }

    /** Starts the feed at the end of another cover, and returns the segments that a lower floor leaves without predecessors. */
    List<Segment> moveFloor(Optional<Body.Cover> other) {
        boolean lowers = other.map(Body.Cover::end).map(Position::length).orElse(0) < start().length();
        cover = other;
        Position floor = start();
        if (lowers) {
            List<Segment> orphans = branches.stream()
                    .flatMap(branch -> branch.segments().stream())
                    .toList();
            branches.clear();
            branches.add(new Branch(header, floor));
            return orphans;
        }
        Branch first = branches.getFirst();
        branches.removeIf(branch -> !branch.contains(floor));
        if (branches.isEmpty()) {
            // A chain that is merely shorter stays the same object, because its commits remain valid.
            branches.add(first.length() < floor.length() ? first : new Branch(header, floor));
        }
        branches.forEach(branch -> branch.raiseFloor(floor));
        return List.of();
    }

    /** Returns a cover for the commits of a branch up to a length above its floor. */
    public Body.Cover coverUpTo(Branch branch, int length) {
        Optional<Bytes> key = Optional.empty();
        for (int index = length - 1; index >= branch.floor() && key.isEmpty(); index--) {
            key = CommitHeader.of(branch.commit(index)).flatMap(CommitHeader::key);
        }
        return new Body.Cover(
                header.seat(),
                header.write(),
                header.nonce(),
                branch.at(length),
                key.or(() -> cover.flatMap(Body.Cover::key)));
    }

    public boolean isForked() {
        return branches.size() > 1;
    }

    /** Returns a value that two replicas share exactly if they have the same commits. Its length is 0 if the feed is forked. */
    public Position summary() {
        if (!isForked()) {
            return branches.getFirst().head();
        }
        byte[][] heads = branches.stream()
                .map(branch -> branch.head().hash())
                .sorted()
                .map(Bytes::backingArray)
                .toArray(byte[][]::new);
        return new Position(0, Bytes.wrap(Hashes.sha256(heads)));
    }

    /** @param hasVoidGrant whether one of the grants that the feed uses is void */
    Validity validity(Roster roster, boolean hasVoidGrant) {
        List<Entry> all = uses.stream()
                .flatMap(grant -> roster.revocationsOf(grant).stream())
                .toList();
        // The author can make further revocations, by which it must neither extend nor shorten an administrator's cut.
        List<Entry> decisive = all.stream()
                .filter(entry -> entry.act().admin().isPresent() && !roster.isVoid(entry))
                .toList();
        List<Entry> credible = all.stream()
                .filter(entry -> entry.act().admin().isPresent() || !roster.isVoid(entry))
                .toList();
        Position end;
        if (!decisive.isEmpty()) {
            end = cuts(decisive).max(Comparator.naturalOrder()).orElseThrow();
        } else if (hasVoidGrant) {
            end = start();
        } else {
            end = cuts(credible.isEmpty() ? all : credible)
                    .min(Comparator.naturalOrder())
                    .orElseGet(this::commonEnd);
        }
        Branch chosen = branches.stream()
                .filter(branch -> branch.contains(end))
                .min(Comparator.comparing(branch -> branch.head().hash()))
                .orElseThrow();
        return new Validity(chosen, end.length());
    }

    /** Returns the floor. No cut reaches below it. */
    private Position start() {
        return cover.map(Body.Cover::end).orElseGet(() -> new Position(0, id));
    }

    /** Returns, for each revocation, the last position of its cut that this replica can verify. */
    private Stream<Position> cuts(List<Entry> revocations) {
        return revocations.stream()
                .map(entry -> ((Body.Revoke) entry.body())
                        .cut().getOrDefault(id, List.of()).stream()
                                .filter(position -> branches.stream().anyMatch(branch -> branch.contains(position)))
                                .max(Comparator.naturalOrder())
                                .orElseGet(this::start));
    }

    private Position commonEnd() {
        Branch first = branches.getFirst();
        int length = first.length();
        for (Branch other : branches) {
            while (!other.contains(first.at(length))) {
                length--;
            }
        }
        return first.at(length);
    }
}
