package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.identity.PasswordSeal;
import java.util.Arrays;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The name, id and encryption key of a document. The id and the key are derived from the name and the secret. Peers
 * find each other by the id, which reveals neither.
 */
record DocumentKeys(String name, Bytes id, PasswordSeal seal) {
    static final int ID_BYTES = 32;

    /** A cache of the last result. Key derivation is slow, and all peers of a simulation open the same document. */
    private record Cached(String name, String secret, DocumentKeys room) {}

    private static volatile @Nullable Cached last;

    static DocumentKeys of(String name, String secret) {
        Cached known = last;
        if (known == null || !known.name.equals(name) || !known.secret.equals(secret)) {
            known = new Cached(name, secret, derive(name, secret));
            last = known;
        }
        return known.room;
    }

    private static DocumentKeys derive(String name, String secret) {
        PasswordSeal seal = new PasswordSeal(secret, "starling document\n" + name);
        Bytes id = Bytes.wrap(
                Hashes.hmacSha256(seal.key().backingArray(), Bytes.utf8("room").backingArray()));
        return new DocumentKeys(name, id, seal);
    }

    String topic() {
        return "/starling/documents/" + id.hex();
    }

    byte[] encrypt(byte[] content, RandomGenerator random) {
        byte[] iv = new byte[PasswordSeal.IV_BYTES];
        random.nextBytes(iv);
        return Bytes.concat(Bytes.wrap(iv), Bytes.wrap(seal.seal(iv, content))).toArray();
    }

    /** Decrypts a message. The result is empty if it was encrypted with another secret. */
    Optional<byte[]> decrypt(byte[] sealed) {
        return sealed.length < PasswordSeal.IV_BYTES
                ? Optional.empty()
                : seal.open(
                        Arrays.copyOf(sealed, PasswordSeal.IV_BYTES),
                        Arrays.copyOfRange(sealed, PasswordSeal.IV_BYTES, sealed.length));
    }
}
