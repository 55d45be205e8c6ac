package dev.starling.node.network;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.X25519;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The datagram with which a machine tells its contacts in a local network where it listens. To all others, it is random bytes. */
final class Beacon {
    static final int CONTACTS_MAX = 64;

    private static final int NONCE_BYTES = 16;
    private static final int SELECTOR_BYTES = 4;
    private static final int ENDPOINT_BYTES = 6;
    private static final int TAG_BYTES = 8;
    private static final int ENTRY_BYTES = SELECTOR_BYTES + ENDPOINT_BYTES + TAG_BYTES;

    /** The size is constant, because the number of contacts would help to recognize a machine. */
    static final int BYTES = NONCE_BYTES + CONTACTS_MAX * ENTRY_BYTES;

    /** The keys for both directions between this machine and one contact. */
    record Keys(PeerId contact, Bytes sending, Bytes receiving) {
        /** Returns empty unless the contact has an Ed25519 identity, as every profile does. */
        static Optional<Keys> of(Identity self, PeerId contact) {
            byte[] secret = new byte[X25519.KEY_BYTES];
            try {
                return contact.inlineKey()
                        .map(PublicKey::of)
                        .filter(key -> key.type() == KeyType.ED25519)
                        .map(key -> X25519.fromEd25519Public(key.data().toArray()))
                        .filter(key ->
                                X25519.agree(X25519.fromEd25519Seed(self.seed().toArray()), key, secret))
                        .map(_ -> new Keys(contact, derive(secret, self.peerId()), derive(secret, contact)));
            } catch (IllegalArgumentException noKey) {
                return Optional.empty();
            }
        }

        private static Bytes derive(byte[] secret, PeerId sender) {
            return Bytes.wrap(Hashes.hkdfSha256(
                    secret,
                    Bytes.concat(Bytes.utf8("starling-beacon-1:"), sender.bytes())
                            .toArray(),
                    X25519.KEY_BYTES));
        }
    }

    private Beacon() {}

    static byte[] encode(List<Keys> contacts, Endpoint listener, RandomGenerator random) {
        byte[] datagram = new byte[BYTES];
        random.nextBytes(datagram);
        byte[] nonce = Arrays.copyOf(datagram, NONCE_BYTES);
        ByteBuffer out = ByteBuffer.wrap(datagram).position(NONCE_BYTES);
        for (Keys keys : contacts) {
            byte[] entry = ByteBuffer.allocate(SELECTOR_BYTES + ENDPOINT_BYTES)
                    .putInt(0)
                    .putInt(listener.ip().ipv4())
                    .putShort((short) listener.port())
                    .array();
            xor(entry, Hashes.hmacSha256(keys.sending.toArray(), nonce));
            out.put(entry).put(tag(keys.sending, nonce, entry));
        }
        return datagram;
    }

    /** Returns the listener of a contact, if that contact has sent this datagram of {@link #BYTES} bytes. */
    static Optional<Endpoint> decode(byte[] datagram, Keys keys) {
        byte[] nonce = Arrays.copyOf(datagram, NONCE_BYTES);
        byte[] pad = Hashes.hmacSha256(keys.receiving.toArray(), nonce);
        for (int at = NONCE_BYTES; at < BYTES; at += ENTRY_BYTES) {
            if (Arrays.equals(datagram, at, at + SELECTOR_BYTES, pad, 0, SELECTOR_BYTES)) {
                int tagAt = at + ENTRY_BYTES - TAG_BYTES;
                byte[] entry = Arrays.copyOfRange(datagram, at, tagAt);
                if (MessageDigest.isEqual(
                        tag(keys.receiving, nonce, entry), Arrays.copyOfRange(datagram, tagAt, at + ENTRY_BYTES))) {
                    xor(entry, pad);
                    ByteBuffer in = ByteBuffer.wrap(entry).position(SELECTOR_BYTES);
                    return Optional.of(new Endpoint(IpAddress.ofIpv4(in.getInt()), Short.toUnsignedInt(in.getShort())));
                }
            }
        }
        return Optional.empty();
    }

    private static byte[] tag(Bytes key, byte[] nonce, byte[] entry) {
        return Arrays.copyOf(Hashes.hmacSha256(key.toArray(), nonce, entry), TAG_BYTES);
    }

    private static void xor(byte[] entry, byte[] pad) {
        for (int i = 0; i < entry.length; i++) {
            entry[i] ^= pad[i];
        }
    }
}
