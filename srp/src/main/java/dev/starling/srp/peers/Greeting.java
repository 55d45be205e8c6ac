package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.identity.Ed25519;
import dev.starling.identity.Hashes;
import dev.starling.identity.Identity;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What Starling peers tell each other in usr1 of PING and PONG, which others ignore (docs/protocol/srp.md §17).
 *
 * @param flags {@link #CHOOSES_FEEDERS}, {@link #FEED_ME}, {@link #PROVE}, {@link #COUNT}, {@link #FULL}
 * @param token in a PONG: what notes to its sender begin with; else 0
 * @param seen in a PONG with a proof: the IPv4 address that the PING came from; else 0
 * @param own the same: the sender's public address, 0 while it does not know it
 */
public record Greeting(int flags, long token, int seen, int own) {
    /** The sender wants no packets at random. */
    public static final int CHOOSES_FEEDERS = 1;

    /** In a PONG: the receiver is one of the sender's feeders. */
    public static final int FEED_ME = 2;

    /** In a PING: the PONG is to prove its sender's id. */
    public static final int PROVE = 4;

    /** In a PING: the PONG is to tell how many datagrams have come from the asker, unless it is to prove. */
    public static final int COUNT = 8;

    /** In a PONG: the sender has had to evict packets, and would drop much of what it lacks. */
    public static final int FULL = 16;

    private static final byte VERSION = 2;
    private static final int PING_BYTES = 2;
    private static final int PONG_BYTES = PING_BYTES + Long.BYTES + 2 * Integer.BYTES;
    private static final byte[] PURPOSE = Bytes.utf8("starling srp id proof").shared();

    /** One for a PING. */
    public static Bytes ofPing(int flags) {
        return Bytes.of(VERSION, (byte) flags);
    }

    /** Null for a field that holds none. Bytes beyond those that are known are for later versions. */
    public static @Nullable Greeting decode(Bytes field) {
        if (field.length() < PING_BYTES || field.at(0) != VERSION) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(field.shared()).position(PING_BYTES);
        int flags = field.at(1) & 0xff;
        return field.length() < PONG_BYTES
                ? new Greeting(flags, 0, 0, 0)
                : new Greeting(flags, in.getLong(), in.getInt(), in.getInt());
    }

    /** As a PONG carries it. */
    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(PONG_BYTES)
                .put(VERSION)
                .put((byte) flags)
                .putLong(token)
                .putInt(seen)
                .putInt(own)
                .array());
    }

    /** The same with the count that the PING has asked for. */
    public Bytes encode(int count) {
        return Bytes.concat(
                encode(),
                Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(count).array()));
    }

    /** The count in a PONG's field; empty where it has none. */
    public static OptionalLong countOf(Bytes field) {
        return field.length() < PONG_BYTES + Integer.BYTES || field.at(0) != VERSION
                ? OptionalLong.empty()
                : OptionalLong.of(
                        Integer.toUnsignedLong(ByteBuffer.wrap(field.shared()).getInt(PONG_BYTES)));
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** An address as a greeting holds it. */
    public static int bits(IpAddress ip) {
        return ip.v4() ? ip.ipv4() : 0;
    }

    /** The signature by which a PONG with this greeting proves its sender's id. */
    public Bytes sign(Identity identity, Bytes askerId, String pingId) {
        return Bytes.wrap(identity.sign(signed(askerId, pingId)));
    }

    /** Whether the key is that of the id, and has signed this greeting as the answer to our ping. */
    public boolean isSigned(Bytes id, Bytes key, Bytes signature, Bytes askerId, String pingId) {
        return id.equals(Bytes.wrap(Hashes.sha256(key.shared())))
                && Ed25519.verify(key.shared(), signed(askerId, pingId), signature.shared());
    }

    private byte[] signed(Bytes askerId, String pingId) {
        return Bytes.concat(Bytes.wrap(PURPOSE), askerId, encode(), Bytes.utf8(pingId))
                .shared();
    }

    /**
     * Whether the addresses show that nobody has passed ping and pong on: such a one is seen by the signer in our place, and by us in
     * the signer's. Within a private network they show nothing, and count as good.
     *
     * @param from where the PONG came from
     * @param self our public address, as far as known
     */
    public boolean isPlaced(IpAddress from, IpAddress self) {
        return (own != 0 && own == bits(from))
                || (seen != 0 && seen == bits(self))
                || (isNear(from) && isNear(IpAddress.ofIpv4(seen)));
    }

    private static boolean isNear(IpAddress ip) {
        return ip.isLoopback() || ip.isPrivate();
    }
}
