package dev.starling.bittorrent.wire;

import dev.starling.core.Bytes;

/** What peers say. Numbers that stand for pieces and places are as they came: the receiver checks them. */
public sealed interface WireMessage {
    /** Nothing, so that the stream stays. */
    record KeepAlive() implements WireMessage {}

    /** Whether we answer requests. */
    record Choke(boolean choked) implements WireMessage {}

    /** Whether we want something that the other side has. */
    record Interest(boolean wanted) implements WireMessage {}

    /** We have this piece now. */
    record Have(int piece) implements WireMessage {}

    /** What we have at the beginning: a bit for each piece, the highest first. */
    record Pieces(Bytes bits) implements WireMessage {}

    /** We have all of them, or none (BEP 6). */
    record AllOrNone(boolean all) implements WireMessage {}

    /** A part of a piece. */
    record Block(int piece, int begin, int length) {
        /** Whether the two have a byte in common. */
        public boolean overlaps(Block other) {
            return piece == other.piece && begin < other.begin + other.length && other.begin < begin + length;
        }
    }

    /** Give me this. */
    record Request(Block block) implements WireMessage {}

    /** It has come from somebody else. */
    record Cancel(Block block) implements WireMessage {}

    /** I will not give that (BEP 6). */
    record Reject(Block block) implements WireMessage {}

    /**
     * Here it is.
     *
     * @param bytes has the contents from {@code offset} to its end; not changed while anybody has this
     */
    record Data(int piece, int begin, byte[] bytes, int offset) implements WireMessage {
        public int length() {
            return bytes.length - offset;
        }
    }

    /** Where we hear datagrams of the distributed table (BEP 5). */
    record DhtPort(int port) implements WireMessage {}

    /** This piece would be cheap, or may be asked for while choked (BEP 6). */
    record Hint(int piece, boolean allowed) implements WireMessage {}

    /**
     * A message that only some know (BEP 10).
     *
     * @param kind 0 for what each side knows, else the number that the receiver has given it
     */
    record Extended(int kind, Bytes body) implements WireMessage {}

    /** One that we do not know, and go on without. */
    record Other(int kind) implements WireMessage {}
}
