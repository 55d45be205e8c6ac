package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A peer's cached and pinned blocks, with a size limit. When it is full, the least recently used blocks that no pin needs are removed. The
 * peer serves every block in its store. Files that are added in place take no space here.
 *
 * <p>{@code IpfsFiles.store} opens a store on the disk. This class is thread-safe, and its methods may block on the disk.
 */
public final class BlockStore implements AutoCloseable {
    /** Each block counts with this much more than its size, which bounds the memory of the index. */
    private static final int OVERHEAD_BYTES = 256;
    /** Directories and small files are read again and again, and opening their files would take most of the time. */
    private static final int RECENT_BLOCK_BYTES_MAX = 64 << 10;

    private static final long RECENT_BYTES_MAX = 8 << 20;
    private static final int RECENT_SHARE_DIVISOR = 16;
    private static final int CHECKSUMS_MAX = 16_384;

    private static final class Pinned {
        /** The size, or -1 if the block has been lost. */
        int bytes = -1;

        int pins;
    }

    private final BlockStorage storage;
    private final boolean verifies;
    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    /** The sizes of the blocks without a pin, the least recently used first. */
    private final SequencedMap<Multihash, Integer> cached = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Multihash, Pinned> pinned = new HashMap<>();
    private final Map<Cid, List<Multihash>> pins = new LinkedHashMap<>();

    /** The pins whose removal has failed, and which the storage may therefore lack. */
    private final Set<Cid> uncertainPins = new LinkedHashSet<>();

    /** The size and CRC-32C of the large blocks that have been verified most recently. */
    private final Map<Multihash, Long> checksums = Collections.synchronizedMap(BoundedMap.lru(CHECKSUMS_MAX));

    /** The small blocks that have been read from the medium most recently, or null if this store is in memory itself. */
    private final @Nullable BlockStore recent;

    private long cachedBytes;
    private long pinnedBytes;

    private BlockStore(BlockStorage storage, long bytesMax, boolean verifies) {
        this.storage = storage;
        this.bytesMax = bytesMax;
        this.verifies = verifies;
        recent = verifies ? inMemory(Math.min(RECENT_BYTES_MAX, bytesMax / RECENT_SHARE_DIVISOR)) : null;
    }

    /**
     * Returns an empty store on the heap.
     *
     * @throws IllegalArgumentException if the limit is negative
     */
    public static BlockStore inMemory(long bytesMax) {
        return new BlockStore(new MemoryStorage(), checked(bytesMax), /* verifies= */ false);
    }

    /**
     * Opens a store on a medium, and takes over closing it. Existing pins stay even if they exceed the limit.
     *
     * @throws IllegalArgumentException if the limit is negative
     * @throws PeerException with {@code STORAGE} if the medium cannot be read
     */
    public static BlockStore on(BlockStorage storage, long bytesMax) {
        try {
            BlockStore store = new BlockStore(storage, checked(bytesMax), /* verifies= */ true);
            storage.blocks().forEach(store::index);
            storage.pins().forEach((root, blocks) -> {
                store.pins.put(root, blocks);
                blocks.forEach(store::retain);
            });
            store.evict(0);
            return store;
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    private static long checked(long bytesMax) {
        if (bytesMax < 0) {
            throw new IllegalArgumentException("the size limit must not be negative, but it is " + bytesMax);
        }
        return bytesMax;
    }

    /** Returns the size of all blocks in bytes, with 256 bytes of overhead for each. */
    public long bytes() {
        return locked(() -> cachedBytes + pinnedBytes);
    }

    /** Returns the part of {@link #bytes} that pins need. */
    public long pinnedBytes() {
        return locked(() -> pinnedBytes);
    }

    /** Returns the roots of the pins. */
    public List<Cid> pins() {
        return locked(() -> List.copyOf(pins.keySet()));
    }

    /** Closes the medium. */
    @Override
    public void close() {
        storage.close();
    }

    int size(Multihash hash) {
        return locked(() -> {
            Pinned held = pinned.get(hash);
            return held == null ? cached.getOrDefault(hash, -1) : held.bytes;
        });
    }

    /**
     * Returns a block, or null.
     *
     * @param damaged is called if the medium has lost or changed the block, which is then forgotten so that it can be fetched again
     */
    @Nullable
    ByteBuffer read(Multihash hash, Runnable damaged) {
        if (size(hash) < 0) {
            return null;
        }
        ByteBuffer block = recent == null ? null : recent.read(hash, () -> {});
        if (block != null) {
            return block;
        }
        block = storage.read(hash);
        if (block != null && (!verifies || isIntact(hash, block))) {
            if (recent != null && block.remaining() <= RECENT_BLOCK_BYTES_MAX) {
                recent.put(hash, block);
            }
            return block;
        }
        // Without the lock, the block may merely have been evicted.
        if (locked(() -> forgetIfDamaged(hash))) {
            damaged.run();
        }
        return null;
    }

    /** A block is hashed when it is first read. After that, a checksum finds damage by the medium at a fraction of the cost. */
    private boolean isIntact(Multihash hash, ByteBuffer block) {
        CRC32C crc = new CRC32C();
        crc.update(block.duplicate());
        long checksum = (long) block.remaining() << Integer.SIZE | crc.getValue();
        if (Objects.equals(checksums.get(hash), checksum)) {
            return true;
        }
        boolean matches = Blocks.matches(hash, block);
        if (matches && block.remaining() > RECENT_BLOCK_BYTES_MAX) {
            checksums.put(hash, checksum);
        }
        return matches;
    }

    private boolean forgetIfDamaged(Multihash hash) {
        int bytes = size(hash);
        ByteBuffer block = bytes < 0 ? null : storage.read(hash);
        if (bytes < 0 || (block != null && Blocks.matches(hash, block))) {
            return false;
        }
        Pinned held = pinned.get(hash);
        if (held == null) {
            cached.remove(hash);
            cachedBytes -= cost(bytes);
        } else {
            held.bytes = -1;
            pinnedBytes -= cost(bytes);
        }
        storage.delete(hash);
        return true;
    }

    /** Stores a verified block if the pins leave room for it, and returns whether the store has it now. */
    boolean put(Multihash hash, ByteBuffer block) {
        return locked(() -> {
            if (size(hash) >= 0) {
                return true;
            }
            if (pinnedBytes + cost(block.remaining()) > bytesMax) {
                return false;
            }
            evict(cost(block.remaining()));
            storage.write(hash, block);
            index(hash, block.remaining());
            return true;
        });
    }

    private void index(Multihash hash, int bytes) {
        Pinned held = pinned.get(hash);
        if (held == null) {
            cached.put(hash, bytes);
            cachedBytes += cost(bytes);
        } else {
            held.bytes = bytes;
            pinnedBytes += cost(bytes);
        }
    }

    private void evict(long neededBytes) {
        while (!cached.isEmpty() && cachedBytes + pinnedBytes + neededBytes > bytesMax) {
            Map.Entry<Multihash, Integer> oldest = cached.pollFirstEntry();
            cachedBytes -= cost(oldest.getValue());
            storage.delete(oldest.getKey());
        }
    }

    /** Erases all blocks that no pin holds, such as those of content that was only fetched. It may block on the disk. */
    public void clearCache() {
        locked(() -> {
            List.copyOf(cached.keySet()).forEach(this::eraseIfCached);
            return true;
        });
    }

    private void eraseIfCached(Multihash hash) {
        Integer bytes = cached.remove(hash);
        if (bytes != null) {
            cachedBytes -= cost(bytes);
            storage.delete(hash);
        }
    }

    private static long cost(int bytes) {
        return bytes < 0 ? 0 : (long) bytes + OVERHEAD_BYTES;
    }

    private void retain(Multihash hash) {
        Pinned held = pinned.computeIfAbsent(hash, unpinned -> new Pinned());
        held.pins++;
        Integer bytes = cached.remove(hash);
        if (bytes != null) {
            cachedBytes -= cost(bytes);
            index(hash, bytes);
        }
    }

    private void release(Multihash hash) {
        Pinned held = Objects.requireNonNull(pinned.get(hash));
        if (--held.pins == 0) {
            pinned.remove(hash);
            pinnedBytes -= cost(held.bytes);
            if (held.bytes >= 0) {
                index(hash, held.bytes);
            }
        }
    }

    /** Returns whether the pin existed. Its blocks are erased unless another pin holds them. */
    boolean unpin(Cid root) {
        return locked(() -> {
            if (pins.containsKey(root)) {
                uncertainPins.add(root);
            }
            storage.deletePin(root);
            uncertainPins.remove(root);
            List<Multihash> blocks = pins.remove(root);
            if (blocks != null) {
                blocks.forEach(this::release);
                blocks.forEach(this::eraseIfCached);
            }
            return blocks != null;
        });
    }

    /** A pin that is being built. Its blocks are safe from eviction until it is closed, and remain so if it was committed. */
    final class PinBuilder implements AutoCloseable {
        private final Set<Multihash> blocks = new LinkedHashSet<>();

        /** Stores a verified block, or fails with {@code TOO_LARGE}. */
        void add(Multihash hash, ByteBuffer block) {
            boolean stored = Blocks.implied(hash) != null
                    || locked(() -> {
                        if (verifies && !blocks.contains(hash)) {
                            // A power cut may have torn the cached copy, which the pin would otherwise keep.
                            forgetIfDamaged(hash);
                        }
                        boolean fits = put(hash, block);
                        if (fits && blocks.add(hash)) {
                            retain(hash);
                        }
                        return fits;
                    });
            if (!stored) {
                throw new PeerException(
                        PeerException.Code.TOO_LARGE,
                        "the pinned content would exceed the block store's limit of " + bytesMax
                                + " bytes; remove a pin or use a larger store");
            }
        }

        void commit(Cid root) {
            locked(() -> {
                if (uncertainPins.contains(root)) {
                    storage.writePin(root, List.copyOf(blocks));
                    uncertainPins.remove(root);
                } else if (!pins.containsKey(root)) {
                    List<Multihash> all = List.copyOf(blocks);
                    storage.writePin(root, all);
                    pins.put(root, all);
                    blocks.clear();
                }
                return true;
            });
        }

        @Override
        public void close() {
            locked(() -> {
                blocks.forEach(BlockStore.this::release);
                blocks.clear();
                return true;
            });
        }
    }

    PinBuilder beginPin() {
        return new PinBuilder();
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
