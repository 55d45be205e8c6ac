package dev.starling.internal.spaces.files;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.core.crypto.Hashes;
import java.util.Arrays;
import java.util.Optional;

/** Encrypts the chunks of one file, whose key no other file has. This class is not thread-safe. */
public final class ChunkCipher {
    private static final byte[] NO_DATA = new byte[0];
    private static final Bytes PURPOSE = Bytes.utf8("starling-space-chunks:");

    private final AesGcm cipher;

    public ChunkCipher(Bytes key) {
        byte[] derived =
                Hashes.hkdfSha256(key.backingArray(), PURPOSE.backingArray(), AesGcm.KEY_BYTES + AesGcm.IV_BYTES);
        cipher = new AesGcm(
                Arrays.copyOf(derived, AesGcm.KEY_BYTES),
                Arrays.copyOfRange(derived, AesGcm.KEY_BYTES, derived.length));
    }

    public byte[] seal(int chunk, byte[] plain) {
        byte[] sealed = new byte[plain.length + AesGcm.TAG_BYTES];
        cipher.seal(chunk, NO_DATA, 0, 0, plain, 0, plain.length, sealed, 0);
        return sealed;
    }

    /** Returns empty if the chunk was not sealed with this key and number. */
    public Optional<byte[]> open(int chunk, byte[] sealed) {
        byte[] plain = new byte[sealed.length - AesGcm.TAG_BYTES];
        return cipher.open(chunk, NO_DATA, 0, 0, sealed, 0, sealed.length, plain, 0) < 0
                ? Optional.empty()
                : Optional.of(plain);
    }
}
