package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import java.util.List;

/**
 * Consecutive commits of a feed.
 *
 * @param start the position before the first commit
 * @param signature the author's signature over the hash after the last commit
 */
public record Segment(FeedHeader header, Position start, List<Bytes> commits, Bytes signature) {
    /** The limit for the commits between two signatures. */
    public static final int BYTES_MAX = 9 << 20;

    /** The size up to which a replica joins the commits of several segments. */
    public static final int JOINED_BYTES = 256 << 10;

    /** The approximate memory that a commit needs beside its content. */
    static final int COMMIT_OVERHEAD_BYTES = 128;

    public static Segment signed(Identity author, FeedHeader header, Position start, List<Bytes> commits) {
        List<Bytes> hashes = hashes(start, commits);
        return new Segment(header, start, commits, Bytes.wrap(author.sign(message(hashes.getLast()))));
    }

    /** Returns the hash after each commit. */
    static List<Bytes> hashes(Position start, List<Bytes> commits) {
        Hashes.Running hasher = new Hashes.Running();
        Bytes[] hashes = new Bytes[commits.size()];
        Bytes hash = start.hash();
        for (int i = 0; i < hashes.length; i++) {
            hasher.update(hash.backingArray(), 0, hash.length());
            hasher.update(commits.get(i).backingArray(), 0, commits.get(i).length());
            hash = hasher.digest();
            hashes[i] = hash;
        }
        return List.of(hashes);
    }

    boolean isSignedBy(Bytes device, Bytes lastHash) {
        return Ed25519.verify(device.backingArray(), message(lastHash), signature.backingArray());
    }

    private static byte[] message(Bytes hash) {
        return Bytes.concat(Bytes.utf8("starling-space-position:"), hash).backingArray();
    }

    public int end() {
        return start.length() + commits.size();
    }

    /** Returns the position after the last commit. This hashes all commits. */
    public Position endPosition() {
        return new Position(end(), hashes(start, commits).getLast());
    }

    /** Returns the approximate memory use of some commits, which also bounds their encoded size. */
    public static long weightOf(List<Bytes> commits) {
        long bytes = 0;
        for (Bytes commit : commits) {
            bytes += commit.length() + COMMIT_OVERHEAD_BYTES;
        }
        return bytes;
    }

    public void write(ByteWriter out) {
        header.write(out);
        Wire.write(out, start);
        Wire.writeAll(out, commits);
        Wire.write(out, signature);
    }

    /** @throws IllegalArgumentException if the segment is malformed */
    public static Segment read(ByteReader in) {
        FeedHeader header = FeedHeader.read(in);
        Position start = Wire.position(in);
        List<Bytes> commits = Wire.list(in, () -> {
            in.weigh(COMMIT_OVERHEAD_BYTES);
            return Wire.bytes(in);
        });
        Wire.require(!commits.isEmpty(), "a segment is empty");
        return new Segment(header, start, commits, Wire.bytes(in));
    }
}
