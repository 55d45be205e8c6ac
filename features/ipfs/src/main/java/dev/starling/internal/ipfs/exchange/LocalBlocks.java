package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Multihash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The blocks that this peer has. Implementations are thread-safe, and their methods may block on the disk. */
public interface LocalBlocks {
    /** Returns the size of a block without reading it, -1 if it is missing, or 0 if only reading can tell. */
    int size(Multihash hash);

    /** Reads and verifies a block. Returns null if it is missing or no longer has this hash. */
    @Nullable
    ByteBuffer read(Multihash hash);
}
