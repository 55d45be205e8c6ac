package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.identity.CurveProvider;
import java.security.Security;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.conscrypt.Conscrypt;
import org.junit.jupiter.api.Test;

/** A provider says yes only where BouncyCastle does. */
class CurveProviderTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private static NativeCurves conscrypt() {
        assumeTrue(Conscrypt.isAvailable(), "Conscrypt has no library for this machine");
        return new NativeCurves(Conscrypt.newProvider());
    }

    private byte[] drawn(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void any_32_bytes_give_the_same_secret_and_a_point_of_small_order_none() {
        NativeCurves fast = conscrypt();
        for (int i = 0; i < 100; i++) {
            byte[] secret = drawn(32);
            byte[] other = drawn(32);
            byte[] expected = new byte[32];
            byte[] shared = new byte[32];
            assertThat(X25519.agree(secret, other, expected)).isTrue();
            assertThat(fast.tryAgree(secret, other, shared)).isTrue();
            assertThat(shared).isEqualTo(expected);
        }
        assertThat(fast.tryAgree(drawn(32), new byte[32], new byte[32])).isFalse();
    }

    @Test
    void a_signature_is_confirmed_until_a_bit_of_it_of_its_key_or_of_its_message_changes() {
        NativeCurves fast = conscrypt();
        for (int i = 0; i < 300; i++) {
            byte[] seed = drawn(32);
            byte[] message = drawn(1 + i);
            byte[][] parts = {Ed25519.publicKey(seed), message, Ed25519.sign(seed, message)};
            assertThat(fast.tryVerify(parts[0], parts[1], parts[2])).isTrue();
            parts[i % 3][random.nextInt(parts[i % 3].length)] ^= (byte) (1 << random.nextInt(8));
            assertThat(fast.tryVerify(parts[0], parts[1], parts[2])).isFalse();
        }
    }

    @Test
    void it_makes_the_same_signatures() {
        NativeCurves fast = conscrypt();
        for (int length = 0; length < 100; length++) {
            byte[] seed = drawn(32);
            byte[] message = drawn(length * length);
            assertThat(fast.trySign(seed, message)).isEqualTo(Ed25519.sign(seed, message));
        }
    }

    @Test
    void the_neutral_point_is_no_key_though_the_equation_holds_for_every_message() {
        byte[] neutral = Arrays.copyOf(new byte[] {1}, 32);
        assertThat(conscrypt().tryVerify(neutral, drawn(10), Arrays.copyOf(neutral, 64)))
                .isFalse();
    }

    @Test
    void one_that_cannot_do_it_is_refused() {
        assertThatThrownBy(() -> CurveProvider.use(Security.getProvider("SUN"))).hasMessageContaining("SUN does not");
        assertThat(CurveProvider.name()).isEmpty();
    }
}
