package dev.starling.internal.libp2p.yamux;

/**
 * The header of a yamux frame as it was received, without validation.
 *
 * @param version 0 to 255
 * @param type 0 to 255; see {@link YamuxCodec}
 * @param flags 0 to 65,535
 * @param stream the stream id, an unsigned 32-bit number
 * @param length an unsigned 32-bit number whose meaning depends on the type
 */
public record YamuxFrame(int version, int type, int flags, long stream, long length) {
    boolean has(int flag) {
        return (flags & flag) != 0;
    }
}
