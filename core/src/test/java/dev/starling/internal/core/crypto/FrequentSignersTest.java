package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The tables accept ordinary signatures, and nothing that BouncyCastle rejects. */
class FrequentSignersTest {
    private static final EdwardsPoint ORDER_8 =
            EdwardsPoint.decodeTrusted(Bytes.fromHex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")
                    .toArray());

    private final SplittableRandom random = new SplittableRandom(1);
    private final FrequentSigners signers = new FrequentSigners();

    private byte[] drawn(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] frequent(byte[] key) {
        for (int i = 0; i < FrequentSigners.SIGNATURES_BEFORE_TABLE; i++) {
            signers.onVerified(key);
        }
        return key;
    }

    private static byte[] encode(BigInteger scalar) {
        return Arrays.copyOf(org.bouncycastle.util.Arrays.reverse(scalar.toByteArray()), 32);
    }

    private static BigInteger decode(byte[] scalar) {
        return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(scalar));
    }

    @Test
    void a_table_multiplies_like_doubling_and_adding_at_the_limits_of_its_digits() {
        PointTable table = new PointTable(EdwardsPoint.base());
        List<BigInteger> scalars = new ArrayList<>(List.of(EdwardsPoint.ORDER.subtract(BigInteger.ONE)));
        for (int digit = 0; digit < 32; digit++) {
            scalars.add(new BigInteger("3" + Integer.toString(digit, 32).repeat(50), 32));
            scalars.add(BigInteger.valueOf(digit));
        }
        for (BigInteger scalar : scalars) {
            EdwardsPoint sum = EdwardsPoint.neutral();
            table.addMultiple(encode(scalar), sum);
            assertThat(sum.encode()).isEqualTo(EdwardsPoint.base().times(scalar).encode());
        }
    }

    @Test
    void a_signature_is_accepted_until_any_bit_of_it_or_of_its_message_changes() {
        for (int keys = 0; keys < 4; keys++) {
            byte[] seed = drawn(32);
            byte[] key = frequent(Ed25519.publicKey(seed));
            for (int bit = 0; bit < 512; bit++) {
                byte[] message = drawn(64);
                byte[] signature = Ed25519.sign(seed, key, message);
                assertThat(signers.tryVerify(key, message, signature)).isTrue();
                (keys % 2 == 0 ? signature : message)[bit / 8] ^= (byte) (1 << bit % 8);
                assertThat(signers.tryVerify(key, message, signature)).isFalse();
            }
        }
    }

    @Test
    void a_signature_whose_scalar_is_not_reduced_is_rejected() {
        byte[] seed = drawn(32);
        byte[] key = frequent(Ed25519.publicKey(seed));
        byte[] signature = Ed25519.sign(seed, key, seed);
        BigInteger s = decode(Arrays.copyOfRange(signature, 32, 64));
        System.arraycopy(encode(s.add(EdwardsPoint.ORDER)), 0, signature, 32, 32);
        assertThat(signers.tryVerify(key, seed, signature)).isFalse();
    }

    @Test
    void bouncy_castle_accepts_each_accepted_signature_with_components_of_small_order() {
        BigInteger secret = decode(drawn(31));
        byte[] key = frequent(EdwardsPoint.base().times(secret).plus(ORDER_8).encode());
        int accepted = 0;
        for (int i = 0; i < 256; i++) {
            BigInteger nonce = i < 128 ? BigInteger.ZERO : decode(drawn(31));
            byte[] r = EdwardsPoint.base()
                    .times(nonce)
                    .plus(ORDER_8.times(BigInteger.valueOf(i % 8)))
                    .encode();
            byte[] message = drawn(8);
            BigInteger k = decode(Hashes.sha512(r, key, message));
            byte[] signature = org.bouncycastle.util.Arrays.concatenate(
                    r, encode(k.multiply(secret).add(nonce).mod(EdwardsPoint.ORDER)));
            if (signers.tryVerify(key, message, signature)) {
                accepted++;
                assertThat(org.bouncycastle.math.ec.rfc8032.Ed25519.verify(signature, 0, key, 0, message, 0, 8))
                        .isTrue();
            }
        }
        assertThat(accepted).isBetween(10, 64);
    }

    @Test
    void a_key_gets_a_table_after_enough_signatures_and_loses_it_to_more_recent_keys() {
        byte[] seed = drawn(32);
        byte[] key = Ed25519.publicKey(seed);
        byte[] signature = Ed25519.sign(seed, key, seed);
        for (int i = 0; i < FrequentSigners.SIGNATURES_BEFORE_TABLE; i++) {
            assertThat(signers.tryVerify(key, seed, signature)).isFalse();
            signers.onVerified(key);
        }
        assertThat(signers.tryVerify(key, seed, signature)).isTrue();
        for (int i = 0; i < FrequentSigners.TABLES_MAX; i++) {
            frequent(Ed25519.publicKey(drawn(32)));
        }
        assertThat(signers.tryVerify(key, seed, signature)).isFalse();
    }

    @Test
    void a_key_of_small_order_never_gets_a_table() {
        byte[] neutral = Arrays.copyOf(new byte[] {1}, 32);
        for (int i = 0; i < 2 * FrequentSigners.SIGNATURES_BEFORE_TABLE; i++) {
            assertThat(Ed25519.verify(neutral, drawn(10), Arrays.copyOf(neutral, 64)))
                    .isFalse();
        }
    }
}
