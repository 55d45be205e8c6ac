package dev.starling.internal.torrent.wire;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The handshake that starts a peer connection.
 *
 * @param infoHash the torrent's info-hash
 * @param peerId the sender's peer id of 20 bytes, whose prefix often names the client
 * @param fast whether the sender supports the Fast Extension (BEP 6)
 * @param extended whether it supports the Extension Protocol (BEP 10)
 * @param dht whether it runs a DHT node (BEP 5)
 */
public record WireHandshake(Bytes infoHash, Bytes peerId, boolean fast, boolean extended, boolean dht) {
    /** The length of a handshake. */
    public static final int BYTES = 68;

    private static final byte[] PROTOCOL = "\u0013BitTorrent protocol".getBytes(StandardCharsets.US_ASCII);
    private static final int FLAGS_AT = 20;
    private static final int HASH_AT = 28;
    private static final int PEER_AT = 48;
    private static final int EXTENDED = 0x10;
    private static final int FAST = 0x04;
    private static final int DHT = 0x01;

    /** Tests whether the bytes are the start of an unencrypted handshake. */
    public static boolean isBeginning(ByteBuffer data) {
        for (int i = 0; i < Math.min(PROTOCOL.length, data.remaining()); i++) {
            if (data.get(data.position() + i) != PROTOCOL[i]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Decodes a handshake.
     *
     * @throws IllegalArgumentException for another protocol
     */
    public static WireHandshake decode(byte[] bytes) {
        if (bytes.length != BYTES || !isBeginning(ByteBuffer.wrap(bytes))) {
            throw new IllegalArgumentException("the peer's first bytes are not a BitTorrent handshake");
        }
        return new WireHandshake(
                Bytes.of(bytes, HASH_AT, PEER_AT - HASH_AT),
                Bytes.of(bytes, PEER_AT, BYTES - PEER_AT),
                (bytes[FLAGS_AT + 7] & FAST) != 0,
                (bytes[FLAGS_AT + 5] & EXTENDED) != 0,
                (bytes[FLAGS_AT + 7] & DHT) != 0);
    }

    public byte[] encode() {
        byte[] bytes = new byte[BYTES];
        System.arraycopy(PROTOCOL, 0, bytes, 0, PROTOCOL.length);
        bytes[FLAGS_AT + 5] = (byte) (extended ? EXTENDED : 0);
        bytes[FLAGS_AT + 7] = (byte) ((fast ? FAST : 0) | (dht ? DHT : 0));
        System.arraycopy(infoHash.backingArray(), 0, bytes, HASH_AT, infoHash.length());
        System.arraycopy(peerId.backingArray(), 0, bytes, PEER_AT, peerId.length());
        return bytes;
    }
}
