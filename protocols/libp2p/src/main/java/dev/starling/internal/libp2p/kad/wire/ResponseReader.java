package dev.starling.internal.libp2p.kad.wire;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.util.VarintDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one length-prefixed response field by field as it arrives. go-libp2p lists every provider of a key in up to 4
 * MiB, so the reader retains only the first peers of each kind and skips the others without storing them.
 */
final class ResponseReader {
    /** The maximum size of a response, which is go-libp2p's {@code network.MessageSizeMax}. */
    static final int WIRE_BYTES_MAX = 4 << 20;

    private static final int CLOSER_PEERS = 8;
    private static final int PROVIDERS = 9;

    private enum State {
        LENGTH,
        TAG,
        NUMBER,
        SIZE,
        BODY
    }

    /** The remaining number of fields and bytes that may be retained for one kind of field. */
    private static final class Budget {
        private int fields = KadCodec.PEERS_MAX;
        private long bytes = KadCodec.ANSWER_BYTES_MAX;

        boolean take(long size) {
            if (fields == 0 || size > bytes) {
                return false;
            }
            fields--;
            bytes -= size;
            return true;
        }
    }

    private final ProtoWriter retained = new ProtoWriter();
    private final Budget closerPeers = new Budget();
    private final Budget providers = new Budget();
    private final Budget others = new Budget();
    private final VarintDecoder prefix = VarintDecoder.minimal();
    private final VarintDecoder varint = VarintDecoder.protobuf();
    private State state = State.LENGTH;
    private long messageBytesLeft;
    private int field;
    private int bodyBytesLeft;
    /** The current field, or null while it is skipped. */
    private byte @Nullable [] body;

    /**
     * Consumes bytes up to the end of the response.
     *
     * @return the response, or null if it is not complete yet
     * @throws IllegalArgumentException if the response is malformed or too long
     */
    @Nullable
    KadMessage read(ByteBuffer data) {
        while (state == State.LENGTH || messageBytesLeft > 0) {
            if (!data.hasRemaining()) {
                return null;
            }
            if (state == State.BODY) {
                readBody(data);
            } else {
                readVarint(data.get());
            }
        }
        if (state != State.TAG || varint.isIncomplete()) {
            throw new IllegalArgumentException("the DHT response ends inside a field");
        }
        return KadCodec.decode(retained.toBytes());
    }

    private void readVarint(byte next) {
        if (state != State.LENGTH) {
            messageBytesLeft--;
        }
        VarintDecoder decoder = state == State.LENGTH ? prefix : varint;
        if (!decoder.add(next)) {
            return;
        }
        long value = decoder.value();
        switch (state) {
            case LENGTH -> beginMessage(value);
            case TAG -> beginField(value);
            case NUMBER -> endNumber(value);
            case SIZE -> beginBody(value, isRetained(value));
            case BODY -> throw new IllegalStateException("a body is not a varint");
        }
    }

    private void beginMessage(long length) {
        if (length > WIRE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the DHT response has " + length + " bytes, and the limit is " + WIRE_BYTES_MAX);
        }
        messageBytesLeft = length;
        state = State.TAG;
    }

    private void beginField(long tag) {
        long number = tag >>> 3;
        if (number < 1 || number > ProtoReader.FIELD_MAX) {
            throw new IllegalArgumentException("invalid field number " + number);
        }
        field = (int) number;
        switch ((int) (tag & 7)) {
            case 0 -> state = State.NUMBER;
            case 1 -> beginBody(Long.BYTES, false);
            case 2 -> state = State.SIZE;
            case 5 -> beginBody(Integer.BYTES, false);
            default ->
                throw new IllegalArgumentException("field " + field + " of the DHT response has an invalid wire type");
        }
    }

    private void endNumber(long value) {
        if (others.take(Long.BYTES)) {
            retained.varint(field, value);
        }
        state = State.TAG;
    }

    private boolean isRetained(long size) {
        return switch (field) {
            case CLOSER_PEERS -> closerPeers.take(size);
            case PROVIDERS -> providers.take(size);
            default -> others.take(size);
        };
    }

    private void beginBody(long size, boolean retain) {
        if (size < 0 || size > messageBytesLeft) {
            throw new IllegalArgumentException("field " + field + " is longer than the rest of the response");
        }
        bodyBytesLeft = (int) size;
        body = retain ? new byte[bodyBytesLeft] : null;
        state = State.BODY;
        endBodyIfComplete();
    }

    private void readBody(ByteBuffer data) {
        int count = Math.min(bodyBytesLeft, data.remaining());
        if (body == null) {
            data.position(data.position() + count);
        } else {
            data.get(body, body.length - bodyBytesLeft, count);
        }
        bodyBytesLeft -= count;
        messageBytesLeft -= count;
        endBodyIfComplete();
    }

    private void endBodyIfComplete() {
        if (bodyBytesLeft == 0) {
            if (body != null) {
                retained.bytes(field, body);
            }
            state = State.TAG;
        }
    }
}
