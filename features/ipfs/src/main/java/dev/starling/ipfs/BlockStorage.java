package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The medium of a {@link BlockStore}, which makes all decisions. Only {@link #read} is called concurrently. Methods may block, and report
 * failures as {@link PeerException} with {@code STORAGE}.
 */
public interface BlockStorage extends AutoCloseable {
    /** Returns the size of each stored block, the oldest first. Called once, when the store is opened. */
    Map<Multihash, Integer> blocks();

    /** Returns the blocks of each pin. Called once, when the store is opened. */
    Map<Cid, List<Multihash>> pins();

    /** Returns a block in a heap buffer that nothing changes afterwards, or null if it is missing. The store verifies it. */
    @Nullable
    ByteBuffer read(Multihash hash);

    /** Stores the remaining bytes of a heap buffer without changing its position. The buffer may be kept. */
    void write(Multihash hash, ByteBuffer block);

    /** Removes a block if it exists. */
    void delete(Multihash hash);

    /** Records a pin, after which it and its blocks must survive a crash. */
    void writePin(Cid root, List<Multihash> blocks);

    /** Removes a pin if it exists. */
    void deletePin(Cid root);

    /** Releases the medium. */
    @Override
    void close();
}
