package dev.starling.internal.torrent.wire;

import dev.starling.core.Bytes;

/** A peer wire message. Piece indices and offsets are not validated here; the receiver must check them. */
public sealed interface WireMessage {
    /** The keep-alive message. */
    record KeepAlive() implements WireMessage {}

    /** The choke or unchoke message. */
    record Choke(boolean choked) implements WireMessage {}

    /** The interested or not-interested message. */
    record Interest(boolean wanted) implements WireMessage {}

    /** The have message. */
    record Have(int piece) implements WireMessage {}

    /** The bitfield message, with one bit per piece, most significant bit first. */
    record Pieces(Bytes bits) implements WireMessage {}

    /** The have-all or have-none message (BEP 6). */
    record AllOrNone(boolean all) implements WireMessage {}

    /** A byte range within a piece. */
    record Block(int piece, int begin, int length) {
        /** Tests whether two blocks have a byte in common. */
        public boolean overlaps(Block other) {
            return piece == other.piece && begin < other.begin + other.length && other.begin < begin + length;
        }
    }

    /** The request message. */
    record Request(Block block) implements WireMessage {}

    /** The cancel message. */
    record Cancel(Block block) implements WireMessage {}

    /** The reject-request message (BEP 6). */
    record Reject(Block block) implements WireMessage {}

    /**
     * The piece message, which carries one block.
     *
     * @param bytes holds the data from {@code offset} to its end; it must not be modified while the message is in use
     */
    record Data(int piece, int begin, byte[] bytes, int offset) implements WireMessage {
        public int length() {
            return bytes.length - offset;
        }
    }

    /** The port message, which advertises the sender's DHT port (BEP 5). */
    record DhtPort(int port) implements WireMessage {}

    /** The suggest-piece or allowed-fast message (BEP 6). */
    record Hint(int piece, boolean allowed) implements WireMessage {}

    /**
     * An extension message (BEP 10).
     *
     * @param kind 0 for the extension handshake, otherwise the id that the receiver has assigned
     */
    record Extended(int kind, Bytes body) implements WireMessage {}

    /** A message of an unknown type, which is ignored. */
    record Other(int kind) implements WireMessage {}
}
