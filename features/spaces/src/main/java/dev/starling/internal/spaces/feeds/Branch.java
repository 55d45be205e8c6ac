package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** One chain of commits from the start of a feed. It only grows, and it ends with a verified signature. */
public final class Branch {
    private final FeedHeader header;
    private final List<Bytes> commits = new ArrayList<>(1);
    /** The hash at each length, starting with the feed's id. */
    private byte[] hashes;

    private final NavigableMap<Integer, Bytes> signatures = new TreeMap<>();
    /** The weight of the commits that only the last signature covers. */
    private long lastRunBytes;

    Branch(FeedHeader header, Bytes feed) {
        this.header = header;
        hashes = feed.toArray();
    }

    /** Returns a copy of the first commits, which the caller must extend at once. */
    Branch prefix(int length) {
        Branch copy = new Branch(header, Bytes.of(hashes, 0, (length + 1) * Wire.ID_BYTES));
        copy.commits.addAll(commits.subList(0, length));
        copy.signatures.putAll(signatures.headMap(length, true));
        copy.lastRunBytes = Segment.JOINED_BYTES;
        return copy;
    }

    public int length() {
        return commits.size();
    }

    public Bytes commit(int index) {
        return commits.get(index);
    }

    public Position at(int length) {
        return new Position(length, Bytes.of(hashes, length * Wire.ID_BYTES, Wire.ID_BYTES));
    }

    public Position head() {
        return at(length());
    }

    public boolean contains(Position position) {
        return position.length() <= length() && at(position.length()).equals(position);
    }

    /** Returns the weight of the first commits that follow the last signature among them. */
    long unsignedBytes(int length) {
        return Segment.weightOf(commits.subList(Objects.requireNonNullElse(signatures.floorKey(length), 0), length));
    }

    long weight(int length) {
        return Segment.weightOf(commits.subList(0, length));
    }

    void append(List<Bytes> more, List<Bytes> theirHashes, Bytes signature) {
        int needed = (length() + more.size() + 1) * Wire.ID_BYTES;
        if (needed > hashes.length) {
            hashes = Arrays.copyOf(hashes, Math.max(needed, hashes.length + hashes.length / 2));
        }
        for (int i = 0; i < more.size(); i++) {
            commits.add(more.get(i));
            System.arraycopy(theirHashes.get(i).backingArray(), 0, hashes, length() * Wire.ID_BYTES, Wire.ID_BYTES);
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
        return new Segment(header, at(start), List.copyOf(commits.subList(start, end.getKey())), end.getValue());
    }
}
