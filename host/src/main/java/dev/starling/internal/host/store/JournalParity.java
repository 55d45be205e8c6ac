package dev.starling.internal.host.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;

/**
 * The file {@code journal.parity}, which repairs one damaged block in each stripe of a journal, as in RAID 4. A document's later
 * updates depend on its earlier ones, so without it a single flipped bit would hide all that follows. The file has one record for
 * each stripe, with big-endian numbers:
 *
 * <pre>
 *   length of the stripe (4) | CRC-32C of each block (32 × 4) | XOR of the blocks (4096) | CRC-32C of all that (4)
 * </pre>
 *
 * <p>A record is written only after its bytes are durable, so it also proves that they have existed. It is never synced itself:
 * after a crash it may be missing, invalid or shorter than its stripe, and then protects less.
 */
final class JournalParity {
    static final String NAME = "journal.parity";
    static final int BLOCK_BYTES = 4096;

    private static final int BLOCKS = 32;
    private static final int STRIPE_BYTES = BLOCKS * BLOCK_BYTES;
    private static final int XOR_OFFSET = Integer.BYTES + BLOCKS * Integer.BYTES;
    private static final int CHECKED_BYTES = XOR_OFFSET + BLOCK_BYTES;
    private static final int RECORD_BYTES = CHECKED_BYTES + Integer.BYTES;

    private final LogFolder folder;
    private final String journal;

    JournalParity(LogFolder folder, String journal) {
        this.folder = folder;
        this.journal = journal;
    }

    /** Returns the length that the journal is known to have had, or 0. */
    long provenLength() throws IOException {
        try {
            for (long stripe = folder.size(NAME) / RECORD_BYTES - 1; stripe >= 0; stripe--) {
                int length = stripeLength(record(stripe));
                if (length > 0) {
                    return stripe * STRIPE_BYTES + length;
                }
            }
        } catch (NoSuchFileException none) {
            // An earlier release has written the journal, or a crash came first.
        }
        return 0;
    }

    private byte[] record(long stripe) throws IOException {
        return folder.read(NAME, stripe * RECORD_BYTES, RECORD_BYTES);
    }

    /** Returns the number of bytes that a record covers, or 0 if it is invalid. */
    private static int stripeLength(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        return record.length == RECORD_BYTES
                        && in.getInt(CHECKED_BYTES) == JournalFormat.checksum(record, 0, CHECKED_BYTES)
                ? Math.clamp(in.getInt(0), 0, STRIPE_BYTES)
                : 0;
    }

    /** Writes the records of all stripes that contain a durable range of the journal, which ends with that range. */
    void cover(long from, long until) throws IOException {
        try (LogFile file = folder.open(NAME)) {
            for (long stripe = from / STRIPE_BYTES; stripe * STRIPE_BYTES < until; stripe++) {
                long start = stripe * STRIPE_BYTES;
                byte[] content = folder.read(journal, start, (int) Math.min(STRIPE_BYTES, until - start));
                file.write(ByteBuffer.wrap(encode(content)), stripe * RECORD_BYTES);
            }
        }
    }

    private static byte[] encode(byte[] stripe) {
        byte[] record = new byte[RECORD_BYTES];
        ByteBuffer out = ByteBuffer.wrap(record).putInt(stripe.length);
        for (int start = 0; start < stripe.length; start += BLOCK_BYTES) {
            int length = Math.min(BLOCK_BYTES, stripe.length - start);
            out.putInt(JournalFormat.checksum(stripe, start, length));
            ByteBuffer block = ByteBuffer.wrap(stripe);
            int i = 0;
            for (; i + Long.BYTES <= length; i += Long.BYTES) {
                out.putLong(XOR_OFFSET + i, out.getLong(XOR_OFFSET + i) ^ block.getLong(start + i));
            }
            for (; i < length; i++) {
                record[XOR_OFFSET + i] ^= stripe[start + i];
            }
        }
        out.putInt(CHECKED_BYTES, JournalFormat.checksum(record, 0, CHECKED_BYTES));
        return record;
    }

    /** Repairs each block below {@code provenLength} that is the only damaged one of its stripe. */
    void repair(JournalBytes file, long provenLength) throws IOException {
        for (long stripe = 0; stripe * STRIPE_BYTES < provenLength; stripe++) {
            byte[] stored = record(stripe);
            int length = stripeLength(stored);
            byte[] content = file.read(stripe * STRIPE_BYTES, length);
            byte[] actual = encode(content);
            for (int start = 0; start < length; start += BLOCK_BYTES) {
                int checksumOffset = Integer.BYTES * (1 + start / BLOCK_BYTES);
                int expected = ByteBuffer.wrap(stored).getInt(checksumOffset);
                long position = stripe * STRIPE_BYTES + start;
                byte[] block = Arrays.copyOfRange(content, start, Math.min(length, start + BLOCK_BYTES));
                // A file that has lost only zeros at its end has the right checksum, but not the right length.
                if (expected != ByteBuffer.wrap(actual).getInt(checksumOffset)
                        || position + block.length > file.size()) {
                    for (int i = 0; i < block.length; i++) {
                        block[i] ^= (byte) (stored[XOR_OFFSET + i] ^ actual[XOR_OFFSET + i]);
                    }
                    if (JournalFormat.checksum(block, 0, block.length) == expected) {
                        file.repair(position, block);
                    }
                }
            }
        }
    }

    /** Deletes the file durably, which must precede any change of the bytes that it covers. */
    void delete() throws IOException {
        if (folder.names().contains(NAME)) {
            folder.delete(NAME);
        }
        try {
            // An earlier attempt may have deleted the file and failed to sync.
            folder.force();
        } catch (NoSuchFileException noFolder) {
            // Nothing has been stored.
        }
    }
}
