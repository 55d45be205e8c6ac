package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Wire;
import java.util.List;

/**
 * What identifies a feed.
 *
 * @param seat the author's seat
 * @param write the act with the {@code WRITE} grant of that seat's person
 * @param nonce distinguishes the feeds of one seat
 * @param isSnapshot whether the commits are the pieces of one document's state, which counts only through a compaction
 */
public record FeedHeader(Bytes seat, Bytes write, Bytes nonce, boolean isSnapshot) {
    static FeedHeader of(Body.Cover cover) {
        return new FeedHeader(cover.seat(), cover.write(), cover.nonce(), /* isSnapshot= */ false);
    }

    public Bytes id() {
        Bytes domain = Bytes.utf8(isSnapshot ? "starling-space-snapshot:" : "starling-space-feed:");
        return Bytes.wrap(Hashes.sha256(Bytes.concat(domain, seat, write, nonce).backingArray()));
    }

    void write(ByteWriter out) {
        Wire.write(out, seat);
        Wire.write(out, write);
        Wire.write(out, nonce);
        out.u8(isSnapshot ? 1 : 0);
    }

    static FeedHeader read(ByteReader in) {
        return new FeedHeader(Wire.id(in), Wire.id(in), Wire.id(in), Wire.oneOf(in, List.of(false, true)));
    }
}
