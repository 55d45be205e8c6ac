package dev.starling.internal.webrtc.dtls;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reassembles handshake fragments and releases the messages in order (RFC 6347 §4.2.3). */
final class HandshakeInbox {
    private static final int MESSAGE_BYTES_MAX = 16 << 10;
    private static final int MESSAGES_AHEAD_MAX = 8;

    private record Partial(int type, byte[] body, BitSet present) {}

    private final Map<Integer, Partial> partials = new HashMap<>();
    private int next;

    void startAt(int sequence) {
        next = sequence;
    }

    /**
     * Stores the fragments of one record. Only Finished may be encrypted, and it must be.
     *
     * @return whether the record repeats a message that has been released, so that our response was probably lost
     */
    boolean add(StructReader record, boolean encrypted) throws DtlsException {
        boolean repeated = false;
        while (record.hasMore()) {
            int type = record.number(1);
            int length = record.number(3);
            int sequence = record.number(2);
            int offset = record.number(3);
            byte[] fragment = record.vector(3).rest();
            if (offset + fragment.length > length) {
                throw DtlsException.malformed("a handshake fragment exceeds its message");
            }
            if (length > MESSAGE_BYTES_MAX) {
                throw DtlsException.unsupported("the remote peer sends a handshake message of " + length
                        + " bytes, but at most " + MESSAGE_BYTES_MAX + " are supported");
            }
            repeated |= sequence < next;
            if (sequence >= next
                    && sequence < next + MESSAGES_AHEAD_MAX
                    && encrypted == (type == HandshakeMessage.FINISHED)) {
                Partial partial = partials.get(sequence);
                if (partial == null || partial.type != type || partial.body.length != length) {
                    partial = new Partial(type, new byte[length], new BitSet());
                    partials.put(sequence, partial);
                }
                System.arraycopy(fragment, 0, partial.body, offset, fragment.length);
                partial.present.set(offset, offset + fragment.length);
            }
        }
        return repeated;
    }

    /** Returns the next message if it is complete. */
    @Nullable
    HandshakeMessage poll() {
        Partial partial = partials.get(next);
        if (partial == null || partial.present.nextClearBit(0) < partial.body.length) {
            return null;
        }
        partials.remove(next);
        return new HandshakeMessage(partial.type, next++, partial.body);
    }

    void clear() {
        partials.clear();
    }
}
