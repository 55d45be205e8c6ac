package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.unixfs.UnixFsCodec;
import java.nio.ByteBuffer;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds leaves in the destination, so that they need not be fetched: those that an earlier attempt has written, and those that this attempt
 * has written elsewhere. Both are verified against their CID, so resuming needs no journal and survives a power failure.
 */
final class WrittenLeaves {
    private static final int LOCATIONS_MAX = 32_768;

    private record Location(Destination.Item file, long offset, int bytes) {}

    private final SequencedMap<Multihash, Location> locations = BoundedMap.fifo(LOCATIONS_MAX);

    void remember(Cid cid, Destination.Item file, long offset, int bytes) {
        locations.putLast(cid.hash(), new Location(file, offset, bytes));
    }

    /** Returns the content of a leaf that this attempt has written, or null. */
    @Nullable
    ByteBuffer find(Cid cid) {
        Location location = locations.get(cid.hash());
        return location == null ? null : verify(cid, location.file(), location.offset(), location.bytes());
    }

    /** Returns a range of a file if it is the content of the leaf with this CID, and otherwise null. */
    static @Nullable ByteBuffer verify(Cid cid, Destination.Item file, long offset, long bytes) {
        if (bytes < 0 || bytes > Blocks.BYTES_MAX) {
            return null;
        }
        ByteBuffer content = ByteBuffer.allocate((int) bytes);
        file.read(offset, content.slice());
        boolean matches = cid.codec() == Cid.RAW
                ? Blocks.matches(cid.hash(), content)
                : cid.codec() == Cid.DAG_PB
                        && (isLeaf(cid, UnixFsCodec.FILE, content) || isLeaf(cid, UnixFsCodec.RAW, content));
        return matches ? content : null;
    }

    private static boolean isLeaf(Cid cid, int type, ByteBuffer content) {
        return Blocks.matches(
                cid.hash(),
                UnixFsCodec.leaf(type, content.remaining(), ByteBuffer::allocate, into -> into.put(content.slice())));
    }
}
