package dev.starling.transfer;

import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.transfer.wormhole.WormholeKeys;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A pipe of large AES-GCM records between two Starlings. In a newly started process it is twice as fast as a libp2p
 * stream, because there is less code to compile.
 */
final class AesGcmPipe implements Pipe {
    /** The size of the message that carries one slice. */
    static final int RECORD_BYTES_MAX = TransferFraming.SLICE_AT + TransferFraming.SLICE_BYTES;
    /** This limits a key to 16 GiB, far below the limit for AES-GCM (RFC 8446 §5.5). */
    static final int RECORDS_PER_KEY = 1 << 16;

    static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(5);
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** Not a monitor, because a write may block, which would pin a virtual thread on JDK 21. */
    private final Lock writeLock = new ReentrantLock();

    private final SocketPipe link;
    private final Direction writing;
    private final Direction reading;
    private final byte[] head = new byte[Integer.BYTES];
    private final byte[] sealed = new byte[RECORD_BYTES_MAX + AesGcm.TAG_BYTES];
    private final byte[] record = new byte[Integer.BYTES + sealed.length];
    /** The unread rest of the last record. */
    private ByteBuffer left = ByteBuffer.allocate(0);

    /** Creates the pipe. Each side may create only one per key exchange, because another would reuse the keys. */
    AesGcmPipe(SocketPipe link, WormholeKeys keys, boolean sender) {
        this.link = link;
        writing = new Direction(keys, sender);
        reading = new Direction(keys, !sender);
        link.readTimeout(IDLE_TIMEOUT);
        link.keepAlive(new byte[Integer.BYTES], KEEP_ALIVE_INTERVAL);
    }

    /** The keys of one direction. */
    static final class Direction {
        private byte[] secret;
        private AesGcm cipher;
        private int records;

        Direction(WormholeKeys keys, boolean ofSender) {
            secret = keys.derive(Transfers.PROTOCOL + (ofSender ? "/sender" : "/receiver"));
            cipher = cipher(secret);
        }

        private static AesGcm cipher(byte[] secret) {
            return new AesGcm(
                    Arrays.copyOf(secret, AesGcm.KEY_BYTES),
                    Arrays.copyOfRange(secret, AesGcm.KEY_BYTES, AesGcm.KEY_BYTES + AesGcm.IV_BYTES));
        }

        /** Returns the next record's sequence number, and rotates the key when it is used up. */
        private int next() {
            if (records == RECORDS_PER_KEY) {
                secret = Hashes.sha256(secret);
                cipher = cipher(secret);
                records = 0;
            }
            return records++;
        }

        /** Encrypts one record to the start of {@code record}, and returns its length. */
        int seal(byte[] from, int offset, int length, byte[] record) {
            int number = next();
            ByteBuffer.wrap(record).putInt(length);
            return Integer.BYTES
                    + cipher.seal(number, record, 0, Integer.BYTES, from, offset, length, record, Integer.BYTES);
        }

        /** Decrypts the next record, and returns whether it is authentic. */
        boolean open(byte[] head, byte[] sealed, int length, byte[] into, int offset) {
            int number = next();
            return cipher.open(number, head, 0, head.length, sealed, 0, length + AesGcm.TAG_BYTES, into, offset) >= 0;
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (!left.hasRemaining()) {
            int count = nextLength();
            if (count <= length) {
                open(count, into, offset);
                return count;
            }
            byte[] content = new byte[count];
            open(count, content, 0);
            left = ByteBuffer.wrap(content);
        }
        int count = Math.min(length, left.remaining());
        left.get(into, offset, count);
        return count;
    }

    private int nextLength() {
        int length = 0;
        while (length == 0) {
            link.readExactly(head, 0, head.length);
            length = ByteBuffer.wrap(head).getInt();
        }
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw altered();
        }
        return length;
    }

    private void open(int length, byte[] into, int offset) {
        link.readExactly(sealed, 0, length + AesGcm.TAG_BYTES);
        if (!reading.open(head, sealed, length, into, offset)) {
            throw altered();
        }
    }

    private static PeerException altered() {
        return new PeerException(
                PeerException.Code.RESET,
                "encrypted data was altered in transit, or is out of order; repeat the transfer");
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        writeLock.lock();
        try {
            for (int at = 0; at < length; at += RECORD_BYTES_MAX) {
                link.write(record, 0, writing.seal(from, offset + at, Math.min(RECORD_BYTES_MAX, length - at), record));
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
