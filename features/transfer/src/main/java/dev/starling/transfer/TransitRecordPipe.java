package dev.starling.transfer;

import dev.starling.internal.transfer.wormhole.transit.Records;
import dev.starling.internal.transfer.wormhole.transit.TransitKeys;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A pipe of encrypted records in the format of magic-wormhole's transit protocol. */
final class TransitRecordPipe implements Pipe {
    /** The record size that magic-wormhole's programs use. */
    private static final int RECORD_BYTES = 16 << 10;

    /** Not a monitor, because a write may block, which would pin a virtual thread on JDK 21. */
    private final Lock writeLock = new ReentrantLock();

    private final Pipe link;
    private final Records writing;
    private final Records reading;
    private byte[] left = new byte[0];
    private int leftFrom;

    TransitRecordPipe(Pipe link, TransitKeys keys, boolean sender) {
        this.link = link;
        writing = keys.records(sender);
        reading = keys.records(!sender);
    }

    /** Blocks until the next record has arrived, and returns its content. */
    byte[] record() {
        int length = ByteBuffer.wrap(link.readExactly(Records.LENGTH_BYTES)).getInt();
        if (length < 0 || length > Records.BYTES_MAX) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "the other side sent a record of " + (length & 0xffff_ffffL)
                            + " bytes, which exceeds the size limit" + TransferFraming.VIOLATION);
        }
        byte[] content = reading.open(link.readExactly(length));
        if (content == null) {
            throw new PeerException(
                    PeerException.Code.RESET,
                    "encrypted data was altered in transit, or is out of order; repeat the transfer");
        }
        return content;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        while (leftFrom == left.length) {
            left = record();
            leftFrom = 0;
        }
        int count = Math.min(length, left.length - leftFrom);
        System.arraycopy(left, leftFrom, into, offset, count);
        leftFrom += count;
        return count;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        writeLock.lock();
        try {
            for (int at = 0; at < length; at += RECORD_BYTES) {
                int count = Math.min(RECORD_BYTES, length - at);
                byte[] record = new byte[Records.sealedBytes(count)];
                writing.seal(from, offset + at, count, record, 0);
                link.write(record, 0, record.length);
            }
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public void close() {
        link.close();
    }

    @Override
    public void abort() {
        link.abort();
    }

    @Override
    public boolean usesTransitRelay() {
        return link.usesTransitRelay();
    }

    @Override
    public String path() {
        return link.path();
    }
}
