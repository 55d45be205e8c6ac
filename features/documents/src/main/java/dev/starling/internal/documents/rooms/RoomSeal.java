package dev.starling.internal.documents.rooms;

import dev.starling.document.MalformedUpdate;
import dev.starling.internal.core.crypto.PasswordSeal;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Values;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the signalling messages of a password-protected room as {@code y-webrtc} does, so that the signalling server
 * cannot read them. The cipher is AES-GCM.
 */
public final class RoomSeal {
    private static final String CIPHER = "AES-GCM";

    private final PasswordSeal seal;

    public RoomSeal(String password, String room) {
        seal = new PasswordSeal(password, room);
    }

    /** Encrypts a message with an initialization vector from {@code random}, which should be a secure generator. */
    public byte[] seal(@Nullable Object message, RandomGenerator random) {
        byte[] iv = new byte[PasswordSeal.IV_BYTES];
        random.nextBytes(iv);
        return seal(message, iv);
    }

    /**
     * Encrypts a message with the given initialization vector.
     *
     * @param message a value that a shared map could hold, except a shared type
     * @param iv 12 bytes that must never be reused with this password
     */
    public byte[] seal(@Nullable Object message, byte[] iv) {
        ByteWriter plain = new ByteWriter();
        Values.write(plain, Values.of(message));
        ByteWriter out = new ByteWriter();
        out.string(CIPHER);
        out.block(iv);
        out.block(seal.seal(iv, plain.toBytes()));
        return out.toBytes();
    }

    /**
     * Decrypts a message. The result is empty if it was encrypted with another password.
     *
     * @throws MalformedUpdate if the bytes are not an encrypted message
     */
    public Optional<Object> open(byte[] sealed) {
        ByteReader in = new ByteReader(sealed);
        if (!in.string().equals(CIPHER)) {
            throw new MalformedUpdate("the message is encrypted with an unknown algorithm");
        }
        byte[] iv = in.block();
        byte[] box = in.block();
        return iv.length != PasswordSeal.IV_BYTES
                ? Optional.empty()
                : seal.open(iv, box).map(plain -> Values.read(new ByteReader(plain)));
    }
}
