package dev.starling.internal.torrent.utp;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** Puts the received packets of a stream in order, and holds their data until it is read. */
final class ReorderBuffer {
    private static final int WINDOW_BYTES = 1 << 20;
    /** The limit on buffered data. A peer that ignores the receive window loses the excess. */
    private static final int BUFFERED_BYTES_MAX = 2 * WINDOW_BYTES;

    private static final int SACK_BYTES_MAX = 64;
    private static final int REORDER_SLOTS = 1_024;

    /** The sequence number of the last packet that arrived in order. */
    int ack;

    private final byte[][] outOfOrder = new byte[REORDER_SLOTS][];
    private int outOfOrderCount;
    private int outOfOrderBytes;
    private int finSeq = -1;
    private boolean ended;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream();

    /** Returns whether all packets up to the FIN have arrived. */
    boolean hasEnded() {
        return ended;
    }

    boolean hasData() {
        return held.size() > 0;
    }

    int window() {
        return Math.max(0, WINDOW_BYTES - held.size());
    }

    byte[] read() {
        byte[] data = held.toByteArray();
        held.reset();
        return data;
    }

    /** Stores a packet, and returns false if it is a duplicate, is out of range, or does not fit. */
    boolean add(int seq, byte[] payload, boolean fin) {
        if ((seq - ack - 1 & 0xffff) >= REORDER_SLOTS - 2
                || ended
                || held.size() + outOfOrderBytes + payload.length > BUFFERED_BYTES_MAX) {
            return false;
        }
        finSeq = fin ? seq : finSeq;
        if (outOfOrder[seq % REORDER_SLOTS] == null) {
            outOfOrder[seq % REORDER_SLOTS] = payload;
            outOfOrderCount++;
            outOfOrderBytes += payload.length;
        }
        while (outOfOrder[(ack + 1 & 0xffff) % REORDER_SLOTS] != null) {
            ack = ack + 1 & 0xffff;
            held.writeBytes(outOfOrder[ack % REORDER_SLOTS]);
            outOfOrderBytes -= outOfOrder[ack % REORDER_SLOTS].length;
            outOfOrder[ack % REORDER_SLOTS] = null;
            outOfOrderCount--;
            ended |= ack == finSeq;
        }
        return true;
    }

    /** Returns the selective ACK bitmask. The lowest bit of its first byte stands for the packet {@code ack + 2}. */
    byte[] selectiveAck() {
        if (outOfOrderCount == 0) {
            return new byte[0];
        }
        byte[] bits = new byte[SACK_BYTES_MAX];
        int last = 0;
        for (int i = 0, left = outOfOrderCount; i < 8 * bits.length && left > 0; i++) {
            if (outOfOrder[(ack + 2 + i) % REORDER_SLOTS] != null) {
                bits[i / 8] |= (byte) (1 << i % 8);
                last = i;
                left--;
            }
        }
        // The length must be a multiple of four bytes.
        return Arrays.copyOf(bits, 4 * (last / 32 + 1));
    }
}
