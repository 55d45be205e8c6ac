package dev.starling.internal.srp.group;

import dev.starling.internal.core.crypto.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.LongStream;

/**
 * An immutable set of groups, held as their {@linkplain GroupId#tag tags} in ascending order (docs/protocol/srp.md §22). Unlike a
 * {@link GroupBloomFilter}, it stays exact for thousands of groups.
 */
public final class GroupList {
    /** The maximum number of groups in the list of one peer. */
    public static final int GROUPS_MAX = 8192;

    /** A value that is the digest of no list. */
    public static final long NO_DIGEST = 0;

    public static final GroupList EMPTY = new GroupList(new long[0]);

    private final long[] tags;
    private long digest = NO_DIGEST;

    private GroupList(long[] tags) {
        this.tags = tags;
    }

    private static GroupList of(LongStream tags) {
        return new GroupList(tags.sorted().distinct().toArray());
    }

    /** Returns the list of those groups whose ids are complete. */
    public static GroupList of(Collection<GroupId> groups) {
        return of(groups.stream().filter(GroupId::isComplete).mapToLong(GroupId::tag));
    }

    public int size() {
        return tags.length;
    }

    public LongStream tags() {
        return Arrays.stream(tags);
    }

    public boolean contains(long tag) {
        return Arrays.binarySearch(tags, tag) >= 0;
    }

    /** Returns the first eight bytes of the SHA-256 of the tags, with the lowest bit set. */
    public long digest() {
        if (digest == NO_DIGEST) {
            ByteBuffer all = ByteBuffer.allocate(Long.BYTES * tags.length);
            all.asLongBuffer().put(tags);
            digest = ByteBuffer.wrap(Hashes.sha256(all.array())).getLong() | 1;
        }
        return digest;
    }

    /** Returns up to {@code count} tags that are not below {@code from}. */
    public List<Long> page(long from, int count) {
        return tags().dropWhile(tag -> tag < from).limit(count).boxed().toList();
    }

    /** Returns a list in which the given tags replace all those from {@code from} to {@code to}, inclusive. */
    public GroupList withRange(long from, long to, List<Long> replacement) {
        return of(LongStream.concat(
                tags().filter(tag -> tag < from || tag > to),
                replacement.stream().mapToLong(Long::longValue)));
    }

    /** Returns a list of at most the first {@code count} tags. */
    public GroupList first(int count) {
        return count >= tags.length ? this : new GroupList(Arrays.copyOf(tags, count));
    }
}
