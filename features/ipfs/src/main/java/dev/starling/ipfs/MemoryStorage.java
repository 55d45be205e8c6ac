package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.Blocks;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps blocks on the heap. The store itself remembers the pins. */
final class MemoryStorage implements BlockStorage {
    private final Map<Multihash, ByteBuffer> blocks = new ConcurrentHashMap<>();

    @Override
    public Map<Multihash, Integer> blocks() {
        return Map.of();
    }

    @Override
    public Map<Cid, List<Multihash>> pins() {
        return Map.of();
    }

    @Override
    public @Nullable ByteBuffer read(Multihash hash) {
        return blocks.get(hash);
    }

    @Override
    public void write(Multihash hash, ByteBuffer block) {
        blocks.put(hash, Blocks.compact(block));
    }

    @Override
    public void delete(Multihash hash) {
        blocks.remove(hash);
    }

    @Override
    public void writePin(Cid root, List<Multihash> pinned) {}

    @Override
    public void deletePin(Cid root) {}

    @Override
    public void close() {
        blocks.clear();
    }
}
