package dev.starling.internal.ipfs.bitswap;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Payload;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Presence;
import dev.starling.internal.ipfs.ipld.Blocks;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes Bitswap messages without copying large blocks. */
public final class BitswapCodec {
    /** The largest message, without its length prefix. */
    public static final int MESSAGE_BYTES_MAX = 4 << 20;

    /** Further items of one kind in a message are ignored. No peer accepts or requests nearly as many at once. */
    private static final int ITEMS_MAX = 8192;
    /** Smaller blocks are copied into the message, which is cheaper than a write of their own. */
    private static final int SEPARATE_BYTES_MIN = 32 << 10;

    private static final int CID_BYTES_MAX = 192;
    private static final int WANTLIST = 1;
    private static final int BLOCKS = 2;
    private static final int PAYLOAD = 3;
    private static final int PRESENCES = 4;

    private BitswapCodec() {}

    /**
     * Decodes a message of any version. Its blocks are views into {@code message}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static BitswapMessage decode(ByteBuffer message) {
        List<Entry> entries = new ArrayList<>();
        List<Payload> blocks = new ArrayList<>();
        List<Presence> presences = new ArrayList<>();
        boolean full = false;
        ProtoReader in = ProtoReader.wrap(message);
        while (in.next()) {
            if (in.field() == WANTLIST) {
                full |= decodeWantlist(in.message(), entries);
            } else if (in.field() == BLOCKS && blocks.size() < ITEMS_MAX) {
                blocks.add(new Payload(0, Cid.DAG_PB, Multihash.SHA2_256, 32, block(in)));
            } else if (in.field() == PAYLOAD && blocks.size() < ITEMS_MAX) {
                blocks.add(decodePayload(in.message()));
            } else if (in.field() == PRESENCES && presences.size() < ITEMS_MAX) {
                presences.add(decodePresence(in.message()));
            }
        }
        return new BitswapMessage(entries, full, blocks, presences);
    }

    /** Returns the flag {@code full}. */
    private static boolean decodeWantlist(ProtoReader in, List<Entry> entries) {
        boolean full = false;
        while (in.next()) {
            if (in.field() == 1 && entries.size() < ITEMS_MAX) {
                entries.add(decodeEntry(in.message()));
            } else if (in.field() == 2) {
                full = in.bool();
            }
        }
        return full;
    }

    private static Entry decodeEntry(ProtoReader in) {
        Bytes cid = Bytes.EMPTY;
        int priority = 0;
        boolean cancel = false;
        boolean have = false;
        boolean sendDontHave = false;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> cid = in.bytes(CID_BYTES_MAX);
                case 2 -> priority = (int) in.varint();
                case 3 -> cancel = in.bool();
                case 4 -> have = in.bool();
                case 5 -> sendDontHave = in.bool();
                default -> in.skip();
            }
        }
        return new Entry(
                Cid.of(cid), cancel ? Kind.CANCEL : have ? Kind.WANT_HAVE : Kind.WANT_BLOCK, priority, sendDontHave);
    }

    private static Payload decodePayload(ProtoReader in) {
        byte[] prefix = {};
        ByteBuffer data = ByteBuffer.allocate(0);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> prefix = in.bytes(4 * Varint.BYTES_MAX).backingArray();
                case 2 -> data = block(in);
                default -> in.skip();
            }
        }
        long[] fields = new long[4];
        int at = 0;
        for (int index = 0; index < fields.length; index++) {
            fields[index] = Varint.decode(prefix, at, prefix.length);
            at += Varint.length(fields[index]);
        }
        return new Payload(fields[0] == 0 ? 0 : 1, fields[1], fields[2], fields[3], data);
    }

    private static ByteBuffer block(ProtoReader in) {
        ByteBuffer data = in.bytesView();
        if (data.remaining() > Blocks.BYTES_MAX) {
            throw new IllegalArgumentException("a block of " + data.remaining() + " bytes exceeds the limit of 2 MiB");
        }
        return data;
    }

    private static Presence decodePresence(ProtoReader in) {
        Bytes cid = Bytes.EMPTY;
        boolean have = true;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> cid = in.bytes(CID_BYTES_MAX);
                case 2 -> have = !in.bool();
                default -> in.skip();
            }
        }
        return new Presence(Cid.of(cid), have);
    }

    /**
     * Encodes a message with its length prefix, as pieces to write in order. Before version 1.2, a want-have becomes a want-block and
     * presences are left out. The result is empty if nothing remains.
     */
    public static List<ByteBuffer> encode(BitswapMessage message, BitswapVersion version) {
        boolean presence = version == BitswapVersion.V1_2;
        List<ByteBuffer> pieces = new ArrayList<>();
        ByteArrayOutputStream small = new ByteArrayOutputStream();
        if (!message.entries().isEmpty() || message.full()) {
            small.writeBytes(new ProtoWriter()
                    .message(WANTLIST, encodeWantlist(message, presence))
                    .toArray());
        }
        for (Payload block : message.blocks()) {
            small.writeBytes(blockHeader(block, presence || version == BitswapVersion.V1_1));
            if (block.data().remaining() < SEPARATE_BYTES_MIN) {
                small.writeBytes(Blocks.copy(block.data()));
            } else {
                pieces.add(ByteBuffer.wrap(small.toByteArray()));
                pieces.add(block.data().slice());
                small.reset();
            }
        }
        for (Presence one : presence ? message.presences() : List.<Presence>of()) {
            ProtoWriter out = new ProtoWriter().bytes(1, one.cid().bytes());
            small.writeBytes(new ProtoWriter()
                    .message(PRESENCES, one.have() ? out : out.varint(2, 1))
                    .toArray());
        }
        if (small.size() > 0) {
            pieces.add(ByteBuffer.wrap(small.toByteArray()));
        }
        if (!pieces.isEmpty()) {
            byte[] length = Varint.encode(
                    pieces.stream().mapToLong(ByteBuffer::remaining).sum());
            ByteBuffer first = pieces.getFirst();
            pieces.set(
                    0,
                    ByteBuffer.allocate(length.length + first.remaining())
                            .put(length)
                            .put(first)
                            .flip());
        }
        return pieces;
    }

    private static ProtoWriter encodeWantlist(BitswapMessage message, boolean presence) {
        ProtoWriter list = new ProtoWriter();
        for (Entry entry : message.entries()) {
            ProtoWriter out = new ProtoWriter().bytes(1, entry.cid().bytes());
            if (entry.priority() > 0) {
                out.varint(2, entry.priority());
            }
            if (entry.kind() == Kind.CANCEL) {
                out.bool(3, true);
            }
            if (presence && entry.kind() == Kind.WANT_HAVE) {
                out.varint(4, 1);
            }
            if (presence && entry.sendDontHave()) {
                out.bool(5, true);
            }
            list.message(1, out);
        }
        return message.full() ? list.bool(2, true) : list;
    }

    /** Returns everything of a block's field that precedes the block itself. */
    private static byte[] blockHeader(Payload block, boolean withPrefix) {
        int dataBytes = block.data().remaining();
        if (!withPrefix) {
            return fieldHeader(BLOCKS, dataBytes).backingArray();
        }
        Bytes prefix = Bytes.concat(
                varint(block.cidVersion()),
                varint(block.codec()),
                varint(block.hashFunction()),
                varint(block.digestBytes()));
        Bytes inner = Bytes.concat(fieldHeader(1, prefix.length()), prefix, fieldHeader(2, dataBytes));
        return Bytes.concat(fieldHeader(PAYLOAD, inner.length() + dataBytes), inner)
                .backingArray();
    }

    private static Bytes fieldHeader(int field, int length) {
        return Bytes.concat(varint(field << 3 | 2), varint(length));
    }

    private static Bytes varint(long value) {
        return Bytes.wrap(Varint.encode(value));
    }
}
