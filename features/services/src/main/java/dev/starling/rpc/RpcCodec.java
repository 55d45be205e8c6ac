package dev.starling.rpc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Converts the requests or responses of an {@link RpcMethod} to and from bytes. Concurrent calls share a codec, so it
 * must be thread-safe. With Jackson, a codec is
 * {@code RpcCodec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Sum.class))}, and with protobuf it is
 * {@code RpcCodec.of(Sum::toByteArray, Sum::parseFrom)}.
 *
 * @param <T> the type of the values, which are never null
 */
public interface RpcCodec<T> {
    /** Returns the bytes for a value. The caller does not modify the array. */
    byte[] encode(T value) throws Exception;

    /** Returns the value for bytes from a remote peer, or throws any exception if they are invalid. */
    T decode(byte[] bytes) throws Exception;

    /**
     * One direction of a codec.
     *
     * @param <A> the type of the input
     * @param <B> the type of the result
     */
    @FunctionalInterface
    interface Conversion<A, B> {
        /** Converts a value, or throws any exception if it is invalid. */
        B apply(A input) throws Exception;
    }

    /** Returns a codec that consists of two functions. */
    static <T> RpcCodec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        return new RpcCodec<>() {
            @Override
            public byte[] encode(T value) throws Exception {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) throws Exception {
                return decoder.apply(bytes);
            }
        };
    }

    /** Returns the codec that passes bytes unchanged. */
    static RpcCodec<byte[]> bytes() {
        return of(bytes -> bytes, bytes -> bytes);
    }

    /** Returns the codec for text in UTF-8. It rejects bytes that are not valid UTF-8. */
    static RpcCodec<String> text() {
        return of(
                text -> text.getBytes(StandardCharsets.UTF_8),
                bytes -> StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString());
    }
}
