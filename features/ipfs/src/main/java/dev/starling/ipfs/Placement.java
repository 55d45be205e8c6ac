package dev.starling.ipfs;

import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.unixfs.UnixFsCodec;
import java.nio.ByteBuffer;

/** The location of a block of content that is served in place. */
sealed interface Placement {
    Multihash hash();

    /** A node that exists only in memory: a directory, a link, or an inner node of a file. */
    record InMemory(Multihash hash, ByteBuffer block) implements Placement {}

    /**
     * A range of a file.
     *
     * @param blockBytes the size of the block. If it exceeds {@code bytes}, the block is a dag-pb leaf around the range
     */
    record InFile(Multihash hash, Source.File file, long offset, int bytes, int blockBytes) implements Placement {
        ByteBuffer read() {
            if (blockBytes > bytes) {
                return UnixFsCodec.leaf(UnixFsCodec.FILE, bytes, ByteBuffer::allocate, into -> file.read(offset, into));
            }
            ByteBuffer block = ByteBuffer.allocate(bytes);
            file.read(offset, block.slice());
            return block;
        }
    }
}
