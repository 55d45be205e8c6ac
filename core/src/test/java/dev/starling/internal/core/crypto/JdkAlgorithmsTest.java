package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

/** Each result of the JDK must be that of BouncyCastle. */
class JdkAlgorithmsTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void keys_and_signatures_are_equal_and_a_changed_bit_is_rejected() {
        for (int i = 0; i < 30; i++) {
            byte[] seed = randomBytes(32);
            byte[] message = randomBytes(1 + i);
            byte[] key = new byte[32];
            byte[] signature = new byte[64];
            Ed25519.generatePublicKey(seed, 0, key, 0);
            Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
            assertThat(JdkAlgorithms.ed25519PublicKey(seed)).isEqualTo(key);
            assertThat(JdkAlgorithms.sign(seed, message)).isEqualTo(signature);
            assertThat(JdkAlgorithms.verify(key, message, signature)).isTrue();
            byte[] changed = List.of(key, message, signature).get(i % 3);
            changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
            assertThat(JdkAlgorithms.verify(key, message, signature)).isFalse();
        }
    }

    /** With the base point as R and 1 as S, the equation holds for at least every eighth message. */
    @Test
    void no_encoding_of_a_point_of_small_order_is_accepted_as_a_key() {
        byte[] signature = HexFormat.of().parseHex("58" + "66".repeat(31) + "01" + "00".repeat(31));
        for (String encoding : List.of(
                "00".repeat(32),
                "01" + "00".repeat(31),
                "ec" + "ff".repeat(30) + "7f",
                "ed" + "ff".repeat(30) + "7f",
                "ee" + "ff".repeat(30) + "7f",
                "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
                "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")) {
            byte[] key = HexFormat.of().parseHex(encoding);
            for (int i = 0; i < 128; i++) {
                key[31] ^= (byte) 0x80;
                assertThat(Ed25519.validatePublicKeyPartial(key, 0)).isFalse();
                assertThat(JdkAlgorithms.verify(key, randomBytes(8), signature))
                        .as(encoding)
                        .isFalse();
            }
        }
    }

    @Test
    void a_signature_whose_scalar_is_not_reduced_is_rejected() {
        byte[] order = HexFormat.of().parseHex("edd3f55c1a631258d69cf7a2def9de14" + "00".repeat(15) + "10");
        byte[] seed = randomBytes(32);
        byte[] signature = JdkAlgorithms.sign(seed, seed);
        int sum = 0;
        for (int i = 0; i < 32; i++) {
            sum = (sum >> 8) + (signature[32 + i] & 0xff) + (order[i] & 0xff);
            signature[32 + i] = (byte) sum;
        }
        assertThat(JdkAlgorithms.verify(JdkAlgorithms.ed25519PublicKey(seed), seed, signature))
                .isFalse();
    }

    @Test
    void any_public_key_gives_the_same_secret_and_one_of_small_order_gives_none() {
        for (int i = 0; i < 30; i++) {
            byte[] secret = randomBytes(32);
            byte[] original = secret.clone();
            byte[] other = i == 0 ? HexFormat.of().parseHex("ff".repeat(32)) : randomBytes(32);
            byte[] expected = new byte[32];
            X25519.scalarMultBase(secret, 0, expected, 0);
            assertThat(JdkAlgorithms.x25519PublicKey(secret)).isEqualTo(expected);
            X25519.scalarMult(secret, 0, other, 0, expected, 0);
            assertThat(JdkAlgorithms.agree(secret, other)).isEqualTo(expected);
            assertThat(secret).isEqualTo(original);
        }
        assertThat(JdkAlgorithms.agree(randomBytes(32), new byte[32])).isNull();
        assertThat(JdkAlgorithms.agree(randomBytes(32), Arrays.copyOf(new byte[] {1}, 32)))
                .isNull();
    }

    @Test
    void the_hmac_is_equal_for_keys_of_any_length() {
        DeferredBouncyCastle.end();
        for (int length : new int[] {0, 1, 32, 64, 65}) {
            byte[] key = randomBytes(length);
            byte[][] parts = {randomBytes(70), new byte[0], randomBytes(3)};
            assertThat(JdkAlgorithms.hmacSha256(key, parts)).isEqualTo(Hashes.hmacSha256(key, parts));
        }
    }
}
