package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.DagPb;
import dev.starling.internal.ipfs.ipld.Link;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.LongStream;

/** Encodes and decodes the UnixFS message in the data of a dag-pb node. */
public final class UnixFsCodec {
    /** The type of leaves that old importers and the trickle layout write. */
    public static final int RAW = 0;
    /** The type of the nodes of a file. */
    public static final int FILE = 2;

    private static final int DIRECTORY = 1;
    private static final int SYMLINK = 4;
    private static final int SHARD = 5;

    private static final int TYPE = 1;
    private static final int DATA = 2;
    private static final int FILESIZE = 3;
    private static final int BLOCKSIZES = 4;
    private static final int HASH_TYPE = 5;
    private static final int FANOUT = 6;

    private static final int MURMUR3_X64_64 = 0x22;
    private static final int TARGET_BYTES_MAX = 4096;

    private UnixFsCodec() {}

    /** Decodes a raw or dag-pb block. */
    public static UnixFsNode decode(Cid cid, ByteBuffer block) {
        if (cid.codec() == Cid.RAW) {
            return new UnixFsNode.File(block.slice(), List.of(), new long[0], block.remaining());
        }
        if (cid.codec() != Cid.DAG_PB) {
            throw new IllegalArgumentException("its codec is 0x" + Long.toHexString(cid.codec())
                    + ", but files and directories use dag-pb or raw");
        }
        DagPb node = DagPb.decode(block);
        long type = -1;
        ByteBuffer data = ByteBuffer.allocate(0);
        OptionalLong fileBytes = OptionalLong.empty();
        LongStream.Builder childBytes = LongStream.builder();
        long hashType = 0;
        long fanout = 0;
        ProtoReader in = ProtoReader.wrap(node.data());
        while (in.next()) {
            switch (in.field()) {
                case TYPE -> type = in.varint();
                case DATA -> data = in.bytesView();
                case FILESIZE -> fileBytes = OptionalLong.of(in.varint());
                case BLOCKSIZES -> in.repeatedVarints(childBytes);
                case HASH_TYPE -> hashType = in.varint();
                case FANOUT -> fanout = in.varint();
                default -> in.skip();
            }
        }
        if (type == RAW || type == FILE) {
            return decodeFile(data, node.links(), childBytes.build().toArray(), fileBytes);
        } else if (type == DIRECTORY) {
            return new UnixFsNode.Directory(node.links());
        } else if (type == SHARD) {
            return decodeShard(node.links(), hashType, fanout);
        } else if (type == SYMLINK && data.remaining() <= TARGET_BYTES_MAX) {
            return new UnixFsNode.Symlink(Bytes.wrap(Blocks.copy(data)));
        }
        throw new IllegalArgumentException(
                type == SYMLINK
                        ? "the target of the symbolic link has " + data.remaining() + " bytes"
                        : type < 0 ? "it has no UnixFS type" : "it has the unsupported UnixFS type " + type);
    }

    private static UnixFsNode decodeFile(ByteBuffer data, List<Link> links, long[] childBytes, OptionalLong declared) {
        if (links.size() != childBytes.length) {
            throw new IllegalArgumentException("it has " + links.size() + " links but " + childBytes.length + " sizes");
        }
        long bytes = data.remaining();
        for (long child : childBytes) {
            bytes += child;
            if (child < 0 || bytes < 0) {
                throw new IllegalArgumentException("its parts have more than 2^63 bytes");
            }
        }
        if (declared.orElse(bytes) != bytes) {
            throw new IllegalArgumentException("it declares " + Long.toUnsignedString(declared.getAsLong())
                    + " bytes, but its parts have " + bytes);
        }
        return new UnixFsNode.File(data, links, childBytes, bytes);
    }

    private static UnixFsNode decodeShard(List<Link> links, long hashType, long fanout) {
        if (hashType != MURMUR3_X64_64) {
            throw new IllegalArgumentException("the shard uses the unknown hash 0x" + Long.toHexString(hashType));
        }
        if (fanout < 8 || fanout > 1024 || Long.bitCount(fanout) != 1) {
            throw new IllegalArgumentException(
                    "the shard's fanout is " + fanout + ", not a power of two from 8 to 1024");
        }
        if (links.size() > fanout) {
            throw new IllegalArgumentException("the shard has " + links.size() + " links but " + fanout + " buckets");
        }
        for (Link link : links) {
            if (link.name().length() < Hamt.prefixLength((int) fanout)) {
                throw new IllegalArgumentException("a link of the shard has no bucket number");
            }
        }
        return new UnixFsNode.Shard(links, (int) fanout);
    }

    /**
     * Builds a dag-pb leaf around content that is read directly into it.
     *
     * @param type {@link #FILE} or {@link #RAW}
     * @param allocator returns a buffer with the given number of remaining bytes and position 0
     * @param reader fills the buffer that it is given with the content
     */
    public static ByteBuffer leaf(
            int type, int contentBytes, IntFunction<ByteBuffer> allocator, Consumer<ByteBuffer> reader) {
        byte[] size = Varint.encode(contentBytes);
        int messageBytes = 2 + (contentBytes == 0 ? 0 : 1 + size.length + contentBytes) + 1 + size.length;
        byte[] length = Varint.encode(messageBytes);
        ByteBuffer block = allocator.apply(1 + length.length + messageBytes);
        // The keys are those of PBNode.Data, Type, Data and filesize.
        block.put((byte) 0x0a).put(length).put((byte) 0x08).put((byte) type);
        if (contentBytes > 0) {
            block.put((byte) 0x12).put(size);
            reader.accept(block.slice(block.position(), contentBytes));
            block.position(block.position() + contentBytes);
        }
        return block.put((byte) 0x18).put(size).flip();
    }

    static byte[] file(long bytes, long[] childBytes) {
        ProtoWriter out = new ProtoWriter().varint(TYPE, FILE).varint(FILESIZE, bytes);
        for (long child : childBytes) {
            out.varint(BLOCKSIZES, child);
        }
        return out.toArray();
    }

    static byte[] directory() {
        return new ProtoWriter().varint(TYPE, DIRECTORY).toArray();
    }

    static byte[] symlink(Bytes target) {
        return new ProtoWriter().varint(TYPE, SYMLINK).bytes(DATA, target).toArray();
    }

    static byte[] shard(byte[] bitfield, int fanout) {
        return new ProtoWriter()
                .varint(TYPE, SHARD)
                .bytes(DATA, bitfield)
                .varint(HASH_TYPE, MURMUR3_X64_64)
                .varint(FANOUT, fanout)
                .toArray();
    }
}
