package dev.starling.internal.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.group.GroupList;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The extension field that Starling peers exchange in usr1 of PING and PONG, which other peers ignore.
 * See docs/protocol/srp.md §17.
 *
 * @param flags a combination of {@link #CHOOSES_FEEDERS}, {@link #FEED_ME}, {@link #PROVE}, {@link #COUNT},
 *     {@link #FULL}, {@link #GROUP_LIST} and {@link #STORES}
 * @param token in a PONG, the token with which notes to its sender must begin; otherwise 0
 * @param seen in a PONG, the IPv4 address from which the PING came; otherwise 0
 * @param own in a PONG, the sender's public address if it is known; otherwise 0
 */
public record PingExtension(int flags, long token, int seen, int own) {
    /** The sender chooses its feeders and wants no randomly forwarded packets. */
    public static final int CHOOSES_FEEDERS = 1;

    /** In a PONG: the receiver is one of the sender's feeders. */
    public static final int FEED_ME = 2;

    /** In a PING: the PONG should prove its sender's id. */
    public static final int PROVE = 4;

    /**
     * In a PING: the PONG should report how many datagrams have arrived from the requester, unless a proof is
     * requested.
     */
    public static final int COUNT = 8;

    /** In a PONG: the sender has had to evict packets and would drop many of those that it lacks. */
    public static final int FULL = 16;

    /** The sender has a list of its groups, which replaces its Bloom filter (§22). */
    public static final int GROUP_LIST = 32;

    /** In a PONG: the sender has a store, so only its summaries prove that it holds a packet durably (§14). */
    public static final int STORES = 64;

    private static final byte VERSION = 2;
    private static final int PING_BYTES = 2;
    private static final int PONG_BYTES = PING_BYTES + Long.BYTES + 2 * Integer.BYTES;
    private static final byte[] PURPOSE = Bytes.utf8("starling srp id proof").backingArray();

    /** Encodes the field for a PING. */
    public static Bytes ofPing(int flags) {
        return Bytes.of(VERSION, (byte) flags);
    }

    /** Encodes the field for a PING, with the digest of the sender's group list. */
    public static Bytes ofPing(int flags, long digest) {
        return Bytes.concat(
                ofPing(flags),
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(digest).array()));
    }

    /** Returns the digest of the group list in a PING's field, or {@link GroupList#NO_DIGEST}. */
    public static long digestOf(Bytes field) {
        return field.length() < PING_BYTES + Long.BYTES || field.length() >= PONG_BYTES
                ? GroupList.NO_DIGEST
                : ByteBuffer.wrap(field.backingArray()).getLong(PING_BYTES);
    }

    /**
     * Decodes the field, or returns null if it holds no extension. Additional bytes are reserved for later versions and
     * are ignored.
     */
    public static @Nullable PingExtension decode(Bytes field) {
        if (field.length() < PING_BYTES || field.at(0) != VERSION) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(field.backingArray()).position(PING_BYTES);
        int flags = field.at(1) & 0xff;
        return field.length() < PONG_BYTES
                ? new PingExtension(flags, 0, 0, 0)
                : new PingExtension(flags, in.getLong(), in.getInt(), in.getInt());
    }

    /** Encodes the field for a PONG. */
    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(PONG_BYTES)
                .put(VERSION)
                .put((byte) flags)
                .putLong(token)
                .putInt(seen)
                .putInt(own)
                .array());
    }

    /** Encodes the field for a PONG, with the datagram count that the PING requested. */
    public Bytes encode(int count) {
        return Bytes.concat(
                encode(),
                Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(count).array()));
    }

    /** Returns the datagram count in a PONG's field, if it has one. */
    public static OptionalLong countOf(Bytes field) {
        return field.length() < PONG_BYTES + Integer.BYTES || field.at(0) != VERSION
                ? OptionalLong.empty()
                : OptionalLong.of(Integer.toUnsignedLong(
                        ByteBuffer.wrap(field.backingArray()).getInt(PONG_BYTES)));
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns an address in the field's encoding, which is 0 for IPv6. */
    public static int bits(IpAddress ip) {
        return ip.v4() ? ip.ipv4() : 0;
    }

    /** Returns the signature with which a PONG that carries this field proves its sender's id. */
    public Bytes sign(Identity identity, Bytes requesterId, String pingId) {
        return Bytes.wrap(identity.sign(signed(requesterId, pingId)));
    }

    /** Returns whether the key hashes to the id and has signed this field in response to the given ping. */
    public boolean isSigned(Bytes id, Bytes key, Bytes signature, Bytes requesterId, String pingId) {
        return id.equals(Bytes.wrap(Hashes.sha256(key.backingArray())))
                && Ed25519.verify(key.backingArray(), signed(requesterId, pingId), signature.backingArray());
    }

    private byte[] signed(Bytes requesterId, String pingId) {
        return Bytes.concat(Bytes.wrap(PURPOSE), requesterId, encode(), Bytes.utf8(pingId))
                .backingArray();
    }

    /**
     * Returns whether the addresses rule out a man in the middle. The signer would observe such a relay instead of this
     * peer, and this peer would observe it instead of the signer. Within a private network the addresses prove nothing
     * and are accepted.
     *
     * @param from the source address of the PONG
     * @param self this peer's public address, as far as it is known
     */
    public boolean isAddressBound(IpAddress from, IpAddress self) {
        return (own != 0 && own == bits(from))
                || (seen != 0 && seen == bits(self))
                || (isLocal(from) && isLocal(IpAddress.ofIpv4(seen)));
    }

    private static boolean isLocal(IpAddress ip) {
        return ip.isLoopback() || ip.isPrivate();
    }
}
