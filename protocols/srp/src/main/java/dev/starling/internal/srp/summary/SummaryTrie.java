package dev.starling.internal.srp.summary;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.JdkCrypto;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the cached packets, with incrementally maintained hashes for SYNC (docs/protocol/srp.md §8).
 *
 * <p>The reference implementation hashes a bucket as the SHA-1 over the text of all its sorted ids, not over the hashes
 * of the level below. This is therefore not a Merkle tree, and after a change one bucket per level must be read
 * completely. Each node caches the hash of all ids under it. Adding or removing an id marks its path as stale, and
 * hashes are recomputed only on demand. After one change, the root summary reads one sixteenth of the ids.
 *
 * <p>The reference implementation also filters by insertion time, because its entries never expire. Here entries
 * expire, so a summary always covers the whole cache and the since-time in a SYNC is ignored.
 *
 * <p>Leaves are sorted arrays, and a leaf splits into 16 children only when it would exceed {@value #LEAF_MAX} ids. Ids
 * that an attacker grinds to share a long prefix add only one node per digit.
 */
public final class SummaryTrie {
    /** The length of an id in bytes. */
    public static final int ID_BYTES = 32;

    private static final int DIGITS = 2 * ID_BYTES;
    private static final int LEAF_MAX = 48;
    /**
     * The size at which a node is merged into a leaf. It is below half a leaf, so that insertions and removals do not
     * repeatedly split and merge it.
     */
    private static final int MERGE_MAX = 16;

    private static final int GROWTH = 8;
    private static final int[] NO_STARTS = {};
    private static final int TEXT_IDS = 4;

    /** The two hexadecimal digits of each byte value, in the order that {@link #TWO_BYTES} writes them. */
    private static final short[] HEX = new short[256];

    private static final VarHandle TWO_BYTES =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    private static final VarHandle FOUR_BYTES = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    static {
        byte[] digits = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < HEX.length; i++) {
            HEX[i] = (short) (digits[i >> 4] << 8 | digits[i & 15]);
        }
    }

    private static final class Node {
        int count;
        /** The SHA-1 over the text of all ids under this node, or null if it is stale. */
        @Nullable
        Bytes hash;
        /** In a leaf, the sorted ids in the first {@code count} elements. Inner nodes do not use it. */
        Bytes[] ids = new Bytes[0];
        /** The first four bytes of each id, so that a binary search avoids a cache miss at each step. */
        int[] starts = NO_STARTS;
        /** The children, or null in a leaf. */
        @Nullable
        Node @Nullable [] children;
    }

    private final Node root = new Node();
    private final MessageDigest sha1;
    private final byte[] text = new byte[TEXT_IDS * DIGITS];
    private @Nullable CacheSummary rootSummary;

    public SummaryTrie() {
        sha1 = JdkCrypto.digest("SHA-1");
    }

    int size() {
        return root.count;
    }

    public boolean contains(Bytes id) {
        if (id.length() != ID_BYTES) {
            return false;
        }
        Node node = root;
        for (int depth = 0; node.children != null; depth++) {
            Node child = node.children[id.nibble(depth)];
            if (child == null) {
                return false;
            }
            node = child;
        }
        return search(node, node.count, id) >= 0;
    }

    private static int startOf(Bytes id) {
        return (int) FOUR_BYTES.get(id.backingArray(), 0);
    }

    /** Searches the first {@code count} ids of a leaf like {@link Arrays#binarySearch(Object[], Object)}. */
    private static int search(Node leaf, int count, Bytes id) {
        int start = startOf(id);
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Integer.compareUnsigned(leaf.starts[middle], start);
            order = order == 0 ? leaf.ids[middle].compareTo(id) : order;
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return -low - 1;
    }

    /**
     * Adds an id. Returns false if it is already present.
     *
     * @throws IllegalArgumentException if the id does not have 32 bytes
     */
    public boolean add(Bytes id) {
        if (id.length() != ID_BYTES) {
            throw new IllegalArgumentException("a packet id has 32 bytes, not " + id.length());
        }
        if (contains(id)) {
            return false;
        }
        rootSummary = null;
        add(root, id, 0);
        return true;
    }

    private static void add(Node start, Bytes id, int startDepth) {
        Node node = start;
        int depth = startDepth;
        while (node.children != null) {
            node.count++;
            node.hash = null;
            int digit = id.nibble(depth++);
            Node child = node.children[digit];
            if (child == null) {
                child = new Node();
                node.children[digit] = child;
            }
            node = child;
        }
        insert(node, id);
        if (node.count > LEAF_MAX) {
            split(node, depth);
        }
    }

    private static void insert(Node leaf, Bytes id) {
        int at = -search(leaf, leaf.count, id) - 1;
        if (leaf.count == leaf.ids.length) {
            leaf.ids = Arrays.copyOf(leaf.ids, leaf.count + GROWTH);
            leaf.starts = Arrays.copyOf(leaf.starts, leaf.ids.length);
        }
        System.arraycopy(leaf.ids, at, leaf.ids, at + 1, leaf.count - at);
        System.arraycopy(leaf.starts, at, leaf.starts, at + 1, leaf.count - at);
        leaf.ids[at] = id;
        leaf.starts[at] = startOf(id);
        leaf.count++;
        leaf.hash = null;
    }

    /** Turns an overfull leaf into an inner node with leaves. Distinct ids always diverge before the digits run out. */
    private static void split(Node leaf, int depth) {
        Bytes[] ids = leaf.ids;
        int count = leaf.count;
        leaf.ids = new Bytes[0];
        leaf.starts = NO_STARTS;
        leaf.children = new Node[CacheSummary.BUCKETS];
        leaf.count = 0;
        for (int i = 0; i < count; i++) {
            add(leaf, ids[i], depth);
        }
    }

    /** Removes an id. Returns false if it is not present. */
    public boolean remove(Bytes id) {
        if (!contains(id)) {
            return false;
        }
        rootSummary = null;
        remove(root, id, 0);
        return true;
    }

    private static void remove(Node node, Bytes id, int depth) {
        node.hash = null;
        node.count--;
        if (node.children == null) {
            int at = search(node, node.count + 1, id);
            System.arraycopy(node.starts, at + 1, node.starts, at, node.count - at);
            System.arraycopy(node.ids, at + 1, node.ids, at, node.count - at);
            Arrays.fill(node.ids, node.count, node.count + 1, null);
            return;
        }
        int digit = id.nibble(depth);
        Node child = node.children[digit];
        if (child == null) {
            throw new IllegalStateException("no node for " + id);
        }
        remove(child, id, depth + 1);
        if (child.count == 0) {
            node.children[digit] = null;
        }
        if (node.count <= MERGE_MAX) {
            List<Bytes> ids = new ArrayList<>(node.count);
            collect(node, ids, node.count);
            node.children = null;
            node.ids = ids.toArray(Bytes[]::new);
            node.starts = ids.stream().mapToInt(SummaryTrie::startOf).toArray();
        }
    }

    /** Returns the hash of the root summary, which pings carry. */
    public Bytes hash() {
        return summary("").hash();
    }

    /**
     * Returns the summary of the ids under a prefix.
     *
     * @param prefix at most 64 lower-case hexadecimal digits
     */
    public CacheSummary summary(String prefix) {
        if (!prefix.isEmpty()) {
            return CacheSummary.of(prefix, buckets(prefix));
        }
        CacheSummary known = rootSummary;
        if (known == null) {
            known = CacheSummary.of(prefix, buckets(prefix));
            rootSummary = known;
        }
        return known;
    }

    private List<@Nullable Bytes> buckets(String prefix) {
        List<@Nullable Bytes> buckets = new ArrayList<>(Collections.nCopies(CacheSummary.BUCKETS, null));
        Node node = descend(prefix);
        if (node == null || prefix.length() == DIGITS) {
            return buckets;
        }
        if (node.children == null) {
            leafBuckets(node, prefix, buckets);
            return buckets;
        }
        for (int i = 0; i < CacheSummary.BUCKETS; i++) {
            Node child = node.children[i];
            buckets.set(i, child == null ? null : hashOf(child));
        }
        return buckets;
    }

    private void leafBuckets(Node leaf, String prefix, List<@Nullable Bytes> buckets) {
        int end = leaf.count;
        for (int from = lowest(leaf, prefix); from < end && startsWith(leaf.ids[from], prefix); ) {
            int digit = leaf.ids[from].nibble(prefix.length());
            int to = from + 1;
            while (to < end && startsWith(leaf.ids[to], prefix) && leaf.ids[to].nibble(prefix.length()) == digit) {
                to++;
            }
            hashRange(leaf.ids, from, to);
            buckets.set(digit, Bytes.wrap(sha1.digest()));
            from = to;
        }
    }

    /**
     * Returns the node that holds all ids under {@code prefix}, which is at its depth or is a leaf above it. Returns
     * null if there is no such node.
     */
    private @Nullable Node descend(String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            CacheSummary.digit(prefix, i);
        }
        Node node = root;
        for (int depth = 0; depth < prefix.length() && node.children != null; depth++) {
            Node child = node.children[CacheSummary.digit(prefix, depth)];
            if (child == null) {
                return null;
            }
            node = child;
        }
        return node;
    }

    private Bytes hashOf(Node node) {
        Bytes hash = node.hash;
        if (hash == null) {
            feed(node);
            hash = Bytes.wrap(sha1.digest());
            node.hash = hash;
        }
        return hash;
    }

    private void feed(Node node) {
        if (node.children == null) {
            hashRange(node.ids, 0, node.count);
            return;
        }
        for (Node child : node.children) {
            if (child != null) {
                feed(child);
            }
        }
    }

    private void hashRange(Bytes[] ids, int from, int to) {
        int at = 0;
        for (int i = from; i < to; i++) {
            at = hex(ids[i].backingArray(), at);
            if (at == text.length) {
                sha1.update(text, 0, at);
                at = 0;
            }
        }
        sha1.update(text, 0, at);
    }

    private int hex(byte[] id, int start) {
        int at = start;
        for (byte b : id) {
            TWO_BYTES.set(text, at, HEX[b & 0xff]);
            at += 2;
        }
        return at;
    }

    /** Returns at most {@code max} ids under a prefix, in ascending order. */
    public List<Bytes> idsWithPrefix(String prefix, int max) {
        List<Bytes> ids = new ArrayList<>();
        Node node = descend(prefix);
        if (node == null) {
            return ids;
        }
        if (node.children != null) {
            collect(node, ids, max);
            return ids;
        }
        for (int i = lowest(node, prefix); i < node.count && startsWith(node.ids[i], prefix) && ids.size() < max; i++) {
            ids.add(node.ids[i]);
        }
        return ids;
    }

    private static void collect(Node node, List<Bytes> into, int max) {
        if (node.children == null) {
            for (int i = 0; i < node.count && into.size() < max; i++) {
                into.add(node.ids[i]);
            }
            return;
        }
        for (Node child : node.children) {
            if (child != null && into.size() < max) {
                collect(child, into, max);
            }
        }
    }

    /** Returns the index of the first id in a leaf that does not sort before {@code prefix}. */
    private static int lowest(Node leaf, String prefix) {
        int at = 0;
        while (at < leaf.count && below(leaf.ids[at], prefix)) {
            at++;
        }
        return at;
    }

    private static boolean below(Bytes id, String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            int order = id.nibble(i) - CacheSummary.digit(prefix, i);
            if (order != 0) {
                return order < 0;
            }
        }
        return false;
    }

    private static boolean startsWith(Bytes id, String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            if (id.nibble(i) != CacheSummary.digit(prefix, i)) {
                return false;
            }
        }
        return true;
    }
}
