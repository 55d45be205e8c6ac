package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** One chain of commits from the floor of a feed. It ends with a verified signature. Indices and lengths count from the feed's start. */
public final class Branch {
    private final FeedHeader header;
    private int floor;
    private List<Bytes> commits = new ArrayList<>(1);
    /** The hash at each length, starting with the floor's. */
    private byte[] hashes;

    private final NavigableMap<Integer, Bytes> signatures = new TreeMap<>();
    /** The weight of the commits that only the last signature covers. */
    private long lastRunBytes;

    Branch(FeedHeader header, Position floor) {
        this.header = header;
        this.floor = floor.length();
        hashes = floor.hash().toArray();
    }

    /** Returns a copy of the first commits, which the caller must extend at once. */
    Branch prefix(int length) {
        Branch copy = new Branch(header, at(floor));
        copy.hashes = Arrays.copyOf(hashes, offset(length + 1));
        copy.commits.addAll(commits.subList(0, length - floor));
        copy.signatures.putAll(signatures.headMap(length, true));
        copy.lastRunBytes = Segment.JOINED_BYTES;
        return copy;
    }

    /** Drops the commits before a position, or all of them if this chain does not contain it. */
    void raiseFloor(Position position) {
        if (contains(position)) {
            hashes = Arrays.copyOfRange(hashes, offset(position.length()), offset(length() + 1));
            commits = new ArrayList<>(commits.subList(position.length() - floor, commits.size()));
            signatures.headMap(position.length(), true).clear();
        } else {
            hashes = position.hash().toArray();
            commits = new ArrayList<>(1);
            signatures.clear();
        }
        floor = position.length();
    }

    private int offset(int length) {
        return (length - floor) * Wire.ID_BYTES;
    }

    /** Returns the number of commits that a compaction has replaced. */
    public int floor() {
        return floor;
    }

    public int length() {
        return floor + commits.size();
    }

    public Bytes commit(int index) {
        return commits.get(index - floor);
    }

    /** Returns a view of the commits above the floor. */
    List<Bytes> commits() {
        return Collections.unmodifiableList(commits);
    }

    public Position at(int length) {
        return new Position(length, Bytes.of(hashes, offset(length), Wire.ID_BYTES));
    }

    public Position head() {
        return at(length());
    }

    /** Returns false also for the positions below the floor. */
    public boolean contains(Position position) {
        return position.length() >= floor
                && position.length() <= length()
                && at(position.length()).equals(position);
    }

    /** Returns the weight of the first commits that follow the last signature among them. */
    long unsignedBytes(int length) {
        return weight(Objects.requireNonNullElse(signatures.floorKey(length), floor), length);
    }

    public long weight(int from, int to) {
        return Segment.weightOf(commits.subList(from - floor, to - floor));
    }

    void append(List<Bytes> more, List<Bytes> theirHashes, Bytes signature) {
        int needed = offset(length() + more.size() + 1);
        if (needed > hashes.length) {
            hashes = Arrays.copyOf(hashes, Math.max(needed, hashes.length + hashes.length / 2));
        }
        for (int i = 0; i < more.size(); i++) {
            commits.add(more.get(i));
            System.arraycopy(theirHashes.get(i).backingArray(), 0, hashes, offset(length()), Wire.ID_BYTES);
        }
        long bytes = Segment.weightOf(more);
        if (lastRunBytes + bytes <= Segment.JOINED_BYTES) {
            signatures.pollLastEntry();
            lastRunBytes += bytes;
        } else {
            lastRunBytes = bytes;
        }
        signatures.put(length(), signature);
    }

    /** Returns the commits from an index to the next signature. */
    public Segment segmentFrom(int start) {
        Map.Entry<Integer, Bytes> end = Objects.requireNonNull(signatures.higherEntry(start));
        return new Segment(
                header, at(start), List.copyOf(commits.subList(start - floor, end.getKey() - floor)), end.getValue());
    }

    public List<Segment> segments() {
        List<Segment> all = new ArrayList<>();
        for (int from = floor; from < length(); from = all.getLast().end()) {
            all.add(segmentFrom(from));
        }
        return all;
    }
}
