package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.spaces.acts.Wire;

/**
 * What identifies a feed.
 *
 * @param seat the author's seat
 * @param write the act with the {@code WRITE} grant of that seat's person
 * @param nonce distinguishes the feeds of one seat
 */
public record FeedHeader(Bytes seat, Bytes write, Bytes nonce) {
    public Bytes id() {
        return Bytes.wrap(Hashes.sha256(Bytes.concat(Bytes.utf8("starling-space-feed:"), seat, write, nonce)
                .backingArray()));
    }

    void write(ByteWriter out) {
        Wire.write(out, seat);
        Wire.write(out, write);
        Wire.write(out, nonce);
    }

    static FeedHeader read(ByteReader in) {
        return new FeedHeader(Wire.id(in), Wire.id(in), Wire.id(in));
    }
}
