package dev.starling.internal.spaces.files;

import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.spaces.feeds.Pin;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * How a file is divided into chunks, and where they are stored. A stored file has all sealed chunks, and then one <i>entry</i> for each: a
 * checksum, which is 0 only while the chunk is absent, and the chunk's proof.
 */
public record Layout(Pin pin) {
    public static final int CHUNK_BYTES = 256 << 10;
    public static final int SEALED_BYTES = CHUNK_BYTES + AesGcm.TAG_BYTES;

    /** 4 TiB, whose hash tree still fits into arrays. */
    public static final long SIZE_MAX = 1L << 42;

    /** The unit in which most file systems allocate space. */
    private static final int BLOCK_BYTES = 4096;

    public Layout {
        if (!isPossible(pin)) {
            throw new IllegalArgumentException("a file in a space has at most 4 TiB, not " + pin.size() + " bytes");
        }
    }

    public static boolean isPossible(Pin pin) {
        return pin.size() >= 0 && pin.size() <= SIZE_MAX;
    }

    /** An empty file has one empty chunk. */
    public int chunks() {
        return (int) Math.max(1, Math.ceilDiv(pin.size(), CHUNK_BYTES));
    }

    public int sealedBytes(int chunk) {
        return (int) Math.min(CHUNK_BYTES, pin.size() - (long) chunk * CHUNK_BYTES) + AesGcm.TAG_BYTES;
    }

    public int proofBytes() {
        return HashTree.depthOf(chunks()) * HashTree.HASH_BYTES;
    }

    public int entryBytes() {
        return Integer.BYTES + proofBytes();
    }

    public static long chunkOffset(int chunk) {
        return (long) chunk * SEALED_BYTES;
    }

    public long entryOffset(int chunk) {
        return pin.size() + (long) chunks() * AesGcm.TAG_BYTES + (long) chunk * entryBytes();
    }

    /** Returns the space that the complete file takes on a disk. */
    public long storedBytes() {
        return Math.ceilDiv(entryOffset(chunks()), BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** @param crc the {@link #crcOf} of the sealed chunk */
    public byte[] entry(int chunk, int crc, byte[] proof) {
        CRC32C check = new CRC32C();
        check.update(pin.id().backingArray());
        check.update(ByteBuffer.allocate(Long.BYTES).putInt(chunk).putInt(crc).flip());
        check.update(proof);
        return ByteBuffer.allocate(Integer.BYTES + proof.length)
                .putInt((int) Math.max(1, check.getValue()))
                .put(proof)
                .array();
    }

    public static int crcOf(byte[] sealed) {
        CRC32C crc = new CRC32C();
        crc.update(sealed);
        return (int) crc.getValue();
    }
}
