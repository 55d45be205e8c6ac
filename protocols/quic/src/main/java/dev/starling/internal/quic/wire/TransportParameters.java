package dev.starling.internal.quic.wire;

import dev.starling.core.Bytes;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The transport parameters of one endpoint (RFC 9000 §18 and RFC 9221 §3). */
public final class TransportParameters {
    public static final long STREAMS_MAX = 1L << 60;
    public static final int RESET_TOKEN_BYTES = 16;

    /** The size of the addresses and ports with which preferred_address begins. */
    private static final int ADDRESSES_BYTES = 24;

    private static final int ENCODED_BYTES_MAX = 512;

    /** The parameters whose values are integers. */
    public enum Numeric {
        MAX_IDLE_TIMEOUT(0x01),
        MAX_UDP_PAYLOAD_SIZE(0x03, 65_527, PacketHeader.BASE_DATAGRAM_BYTES, WireWriter.VARINT_MAX),
        INITIAL_MAX_DATA(0x04),
        INITIAL_MAX_STREAM_DATA_BIDI_LOCAL(0x05),
        INITIAL_MAX_STREAM_DATA_BIDI_REMOTE(0x06),
        INITIAL_MAX_STREAM_DATA_UNI(0x07),
        INITIAL_MAX_STREAMS_BIDI(0x08, 0, 0, STREAMS_MAX),
        INITIAL_MAX_STREAMS_UNI(0x09, 0, 0, STREAMS_MAX),
        ACK_DELAY_EXPONENT(0x0a, 3, 0, 20),
        MAX_ACK_DELAY(0x0b, 25, 0, (1 << 14) - 1),
        ACTIVE_CONNECTION_ID_LIMIT(0x0e, 2, 2, WireWriter.VARINT_MAX),
        MAX_DATAGRAM_FRAME_SIZE(0x20),

        /** An unregistered parameter that identifies Starling. */
        STARLING(0x2f57_a41e);

        public final long defaultValue;
        private final int id;
        private final long min;
        private final long max;

        Numeric(int id) {
            this(id, 0, 0, WireWriter.VARINT_MAX);
        }

        Numeric(int id, long defaultValue, long min, long max) {
            this.id = id;
            this.defaultValue = defaultValue;
            this.min = min;
            this.max = max;
        }
    }

    /** The parameters whose values are byte strings. */
    public enum Opaque {
        ORIGINAL_DESTINATION_CONNECTION_ID(0x00),
        STATELESS_RESET_TOKEN(0x02),
        DISABLE_ACTIVE_MIGRATION(0x0c),
        PREFERRED_ADDRESS(0x0d),
        INITIAL_SOURCE_CONNECTION_ID(0x0f),
        RETRY_SOURCE_CONNECTION_ID(0x10);

        private final int id;

        Opaque(int id) {
            this.id = id;
        }

        private boolean isServerOnly() {
            return this != DISABLE_ACTIVE_MIGRATION && this != INITIAL_SOURCE_CONNECTION_ID;
        }

        private boolean accepts(Bytes value) {
            return switch (this) {
                case ORIGINAL_DESTINATION_CONNECTION_ID, INITIAL_SOURCE_CONNECTION_ID, RETRY_SOURCE_CONNECTION_ID ->
                    value.length() <= PacketHeader.ID_BYTES_MAX;
                case STATELESS_RESET_TOKEN -> value.length() == RESET_TOKEN_BYTES;
                case DISABLE_ACTIVE_MIGRATION -> value.isEmpty();
                case PREFERRED_ADDRESS -> {
                    int idBytes = value.length() - ADDRESSES_BYTES - 1 - RESET_TOKEN_BYTES;
                    yield idBytes > 0 && idBytes <= PacketHeader.ID_BYTES_MAX && value.at(ADDRESSES_BYTES) == idBytes;
                }
            };
        }
    }

    private final Map<Numeric, Long> numbers = new EnumMap<>(Numeric.class);
    private final Map<Opaque, Bytes> strings = new EnumMap<>(Opaque.class);

    public long get(Numeric parameter) {
        return numbers.getOrDefault(parameter, parameter.defaultValue);
    }

    public @Nullable Bytes get(Opaque parameter) {
        return strings.get(parameter);
    }

    /** Returns whether the sender has identified itself as Starling. */
    public boolean isStarling() {
        return get(Numeric.STARLING) > 0;
    }

    public TransportParameters set(Numeric parameter, long value) {
        numbers.put(parameter, value);
        return this;
    }

    /** Sets a parameter, or omits it if the value is null. */
    public TransportParameters set(Opaque parameter, @Nullable Bytes value) {
        strings.compute(parameter, (key, old) -> value);
        return this;
    }

    public Bytes encode() {
        WireWriter out = new WireWriter(ENCODED_BYTES_MAX);
        numbers.forEach((parameter, value) ->
                out.varint(parameter.id).varint(WireWriter.varintBytes(value)).varint(value));
        strings.forEach((parameter, value) ->
                out.varint(parameter.id).varint(value.length()).bytes(value));
        return out.toBytes();
    }

    /** Decodes the content of the TLS extension, and ignores unknown parameters. */
    public static TransportParameters decode(byte[] extension, boolean fromServer) throws TransportException {
        TransportParameters parameters = new TransportParameters();
        WireReader in = WireReader.of(extension);
        long id = 0;
        boolean valid = true;
        try {
            while (valid && in.remaining() > 0) {
                id = in.varint();
                valid = parameters.add(id, in.bytes(in.varint()), fromServer);
            }
        } catch (TransportException truncated) {
            valid = false;
        }
        if (!valid) {
            throw TransportError.TRANSPORT_PARAMETER_ERROR.exception(
                    "transport parameter 0x" + Long.toHexString(id) + " is invalid or repeated");
        }
        return parameters;
    }

    private boolean add(long id, Bytes value, boolean fromServer) throws TransportException {
        for (Numeric parameter : Numeric.values()) {
            if (parameter.id == id) {
                WireReader in = WireReader.of(value.backingArray());
                long number = in.varint();
                return in.remaining() == 0
                        && number >= parameter.min
                        && number <= parameter.max
                        && numbers.put(parameter, number) == null;
            }
        }
        for (Opaque parameter : Opaque.values()) {
            if (parameter.id == id) {
                return (fromServer || !parameter.isServerOnly())
                        && parameter.accepts(value)
                        && strings.put(parameter, value) == null;
            }
        }
        return true;
    }
}
