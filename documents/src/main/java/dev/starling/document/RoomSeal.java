package dev.starling.document;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.document.wire.Values;
import dev.starling.identity.PasswordSeal;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Messages of a room with a password, as {@code y-webrtc} seals them: whoever forwards them reads nothing. */
public final class RoomSeal {
    private static final String CIPHER = "AES-GCM";

    private final PasswordSeal seal;

    public RoomSeal(String password, String room) {
        seal = new PasswordSeal(password, room);
    }

    public byte[] seal(@Nullable Object message, RandomGenerator random) {
        byte[] iv = new byte[PasswordSeal.IV_BYTES];
        random.nextBytes(iv);
        return seal(message, iv);
    }

    /** @param iv 12 bytes that are never used again */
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
     * The message, or empty where it was sealed with another password.
     *
     * @throws MalformedUpdate when it is none
     */
    public Optional<Object> open(byte[] sealed) {
        ByteReader in = new ByteReader(sealed);
        if (!in.string().equals(CIPHER)) {
            throw new MalformedUpdate("a message that is sealed in an unknown way");
        }
        byte[] iv = in.block();
        byte[] box = in.block();
        return iv.length != PasswordSeal.IV_BYTES
                ? Optional.empty()
                : seal.open(iv, box).map(plain -> Values.read(new ByteReader(plain)));
    }
}
