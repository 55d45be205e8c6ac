package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.CborReader;
import dev.starling.internal.core.util.VarintDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies the blocks of a CAR file of version 1 or 2. A file that is cut between two sections looks valid, so the caller must
 * check that the DAG is complete.
 */
public final class CarReader {
    private static final int HEADER_BYTES_MAX = 1 << 20;
    private static final int SECTION_BYTES_MAX = Blocks.BYTES_MAX + 192;
    private static final int V2_HEADER_BYTES = 40;
    private static final int V2_DATA_OFFSET = 16;
    private static final int V0_CID_BYTES = 34;

    /**
     * A verified block.
     *
     * @param offset the position of the block's first byte in the file
     */
    public record Section(Cid cid, ByteBuffer block, long offset) {}

    private final InputStream in;
    private List<Cid> roots = List.of();
    private long position;
    private long end = Long.MAX_VALUE;

    /** Reads the header from a stream, which should be buffered. */
    public CarReader(InputStream in) throws IOException {
        this.in = in;
        long version = readHeader();
        if (version == 2) {
            skipToPayload();
            version = readHeader();
        }
        if (version != 1) {
            throw new IllegalArgumentException("the header has the unknown version " + version);
        }
    }

    /** Returns the roots that the header names. */
    public List<Cid> roots() {
        return roots;
    }

    private long readHeader() throws IOException {
        long length = readLength(HEADER_BYTES_MAX);
        if (length <= 0) {
            throw new IllegalArgumentException("the header is missing");
        }
        CborReader header = CborReader.definite(ByteBuffer.wrap(read((int) length)));
        long version = 0;
        for (long fields = header.expect(CborReader.MAP); fields > 0; fields--) {
            switch (Bytes.wrap(header.string(CborReader.TEXT)).text()) {
                case "version" -> version = header.expect(CborReader.UNSIGNED);
                case "roots" -> roots = List.copyOf(CborDecoder.linksOfItem(header));
                default -> CborDecoder.linksOfItem(header);
            }
        }
        return version;
    }

    private void skipToPayload() throws IOException {
        ByteBuffer header = ByteBuffer.wrap(read(V2_HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        long offset = header.getLong(V2_DATA_OFFSET);
        long size = header.getLong(V2_DATA_OFFSET + Long.BYTES);
        if (offset < position || size < 0 || offset + size < 0) {
            throw new IllegalArgumentException("the CARv2 header places " + size + " bytes at offset " + offset);
        }
        while (position < offset) {
            read((int) Math.min(HEADER_BYTES_MAX, offset - position));
        }
        end = offset + size;
    }

    /** Returns the next block, or null at the end of the file. */
    public @Nullable Section next() throws IOException {
        long length = position < end ? readLength(SECTION_BYTES_MAX) : -1;
        // Filecoin pads its CAR files with zeros, which read as an empty section.
        if (length <= 0) {
            return null;
        }
        byte[] section = read((int) length);
        int cidBytes = cidBytes(section);
        Cid cid = Cid.of(Bytes.of(section, 0, cidBytes));
        ByteBuffer block = ByteBuffer.wrap(section).slice(cidBytes, section.length - cidBytes);
        Multihash hash = cid.hash();
        if (hash.code() != Multihash.IDENTITY
                && !Blocks.isSupported(hash.code(), hash.digest().length())) {
            throw new IllegalArgumentException("the block " + cid + " uses the unsupported hash " + hash.name());
        }
        if (block.remaining() > Blocks.BYTES_MAX || !Blocks.matches(hash, block)) {
            throw new IllegalArgumentException("the block " + cid + " is larger than 2 MiB or does not match its CID");
        }
        return new Section(cid, block, position - block.remaining());
    }

    private static int cidBytes(byte[] section) {
        if (section[0] == Multihash.SHA2_256) {
            return Math.min(V0_CID_BYTES, section.length);
        }
        int at = Varint.length(Varint.decode(section, 0, section.length));
        at += Varint.length(Varint.decode(section, at, section.length));
        return at + Multihash.decode(section, at, section.length).length();
    }

    /** Returns -1 at the end of the file. */
    private long readLength(int max) throws IOException {
        VarintDecoder prefix = VarintDecoder.minimal();
        do {
            int next = in.read();
            if (next < 0 && !prefix.isIncomplete()) {
                return -1;
            }
            if (next < 0) {
                throw truncated();
            }
            position++;
            prefix.add((byte) next);
        } while (prefix.isIncomplete());
        long length = prefix.value();
        if (length > max) {
            throw new IllegalArgumentException("a section has " + length + " bytes, more than the limit of " + max);
        }
        return length;
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = new byte[length];
        int count = in.readNBytes(bytes, 0, length);
        position += count;
        if (count < length || position > end) {
            throw truncated();
        }
        return bytes;
    }

    private IllegalArgumentException truncated() {
        return new IllegalArgumentException("the file ends inside a section, after " + position + " bytes");
    }
}
