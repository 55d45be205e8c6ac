package dev.starling.internal.libp2p.autonat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message on a {@code /libp2p/autonat/2/dial-request} stream (autonat-v2.md). A Protobuf envelope holds one of four
 * message types.
 */
sealed interface DialMessage {
    /** The maximum message size that other implementations accept, in bytes. */
    int BYTES_MAX = 8192;

    /** DialRequest: {@code {1 addresses…, 2 nonce}}. */
    record Request(List<Multiaddr> addresses, long nonce) implements DialMessage {
        public Request {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * DialResponse: {@code {1 status, 2 address index, 3 dial status}}.
     *
     * @param status {@link #OK}, or the reason why the server did not dial
     * @param dialStatus the dial status: {@link #OK}, {@link #DIAL_ERROR} or {@link #DIAL_BACK_ERROR}
     */
    record Response(int status, int index, int dialStatus) implements DialMessage {
        static final int INTERNAL_ERROR = 0;
        static final int REJECTED = 100;
        static final int REFUSED = 101;
        static final int OK = 200;
        static final int DIAL_ERROR = 100;
        static final int DIAL_BACK_ERROR = 101;
    }

    /** DialDataRequest: {@code {1 address index, 2 number of bytes}}. */
    record DataRequest(int index, long bytes) implements DialMessage {}

    /** DialDataResponse: {@code {1 data}}. Only the length of the data matters. */
    record Data(int bytes) implements DialMessage {}

    /** The maximum number of addresses read from one request. */
    int ADDRESSES_MAX = 50;

    default Bytes encoded() {
        ProtoWriter inner = new ProtoWriter();
        int field = switch (this) {
            case Request(List<Multiaddr> addresses, long nonce) -> {
                addresses.forEach(address -> inner.bytes(1, address.bytes()));
                inner.fixed64(2, nonce);
                yield 1;
            }
            case Response(int status, int index, int dialed) -> {
                inner.varint(1, status).varint(2, index).varint(3, dialed);
                yield 2;
            }
            case DataRequest(int index, long bytes) -> {
                inner.varint(1, index).varint(2, bytes);
                yield 3;
            }
            case Data(int bytes) -> {
                inner.bytes(1, new byte[bytes]);
                yield 4;
            }
        };
        return new ProtoWriter().message(field, inner).toBytes();
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the bytes are not a valid AutoNAT v2 message
     */
    static DialMessage of(Bytes encoded) {
        @Nullable DialMessage message = null;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            message = switch (in.field()) {
                case 1 -> request(in.message());
                case 2 -> {
                    long[] numbers = numbers(in.message());
                    yield new Response((int) numbers[1], (int) numbers[2], (int) numbers[3]);
                }
                case 3 -> {
                    long[] numbers = numbers(in.message());
                    yield new DataRequest((int) numbers[1], numbers[2]);
                }
                case 4 -> data(in.message());
                default -> {
                    in.skip();
                    yield message;
                }
            };
        }
        if (message == null) {
            throw new IllegalArgumentException("the envelope contains no AutoNAT v2 message");
        }
        return message;
    }

    private static Request request(ProtoReader in) {
        List<Multiaddr> addresses = new ArrayList<>();
        long nonce = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> addresses.add(address(in.bytes(BYTES_MAX)));
                case 2 -> nonce = in.fixed64();
                default -> in.skip();
            }
        }
        return new Request(addresses.size() > ADDRESSES_MAX ? addresses.subList(0, ADDRESSES_MAX) : addresses, nonce);
    }

    /** Decodes an address. An unsupported one becomes a placeholder, because responses refer to addresses by index. */
    private static Multiaddr address(Bytes binary) {
        try {
            return Multiaddr.of(binary);
        } catch (IllegalArgumentException unknown) {
            return UNKNOWN;
        }
    }

    /** The placeholder for an unsupported address. It is never dialed. */
    Multiaddr UNKNOWN = Multiaddr.parse("/memory/0");

    /** Reads the varint fields 1 to 3. A field that is absent or does not fit into an int is 0. */
    private static long[] numbers(ProtoReader in) {
        long[] numbers = new long[4];
        while (in.next()) {
            if (in.field() < numbers.length) {
                long number = in.varint();
                numbers[in.field()] = number < 0 || number > Integer.MAX_VALUE ? 0 : number;
            }
        }
        return numbers;
    }

    private static Data data(ProtoReader in) {
        int bytes = 0;
        while (in.next()) {
            if (in.field() == 1) {
                bytes += in.bytes(BYTES_MAX).length();
            }
        }
        return new Data(bytes);
    }
}
