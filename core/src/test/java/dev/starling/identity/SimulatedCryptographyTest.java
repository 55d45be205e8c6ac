package dev.starling.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ChaCha20Poly1305;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.core.crypto.simulation.ResultCache;
import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class SimulatedCryptographyTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void a_cached_signature_is_valid_only_for_its_key_and_message() {
        Identity signer = Identity.generate(random);
        byte[] key = signer.publicKey().toArray();
        byte[] message = bytes(50);
        byte[] signature = signer.sign(message);
        SimulationScope.run(() -> {
            byte[] altered = signer.sign(message);
            altered[0] ^= 1;
            assertThat(signer.sign(message)).isEqualTo(signature);
            assertThat(Ed25519.verify(key, message, signature)).isTrue();
            assertThat(Ed25519.verify(key, message, altered)).isFalse();
            assertThat(Ed25519.verify(key, bytes(50), signature)).isFalse();
            assertThat(Ed25519.verify(Ed25519.publicKey(bytes(32)), message, signature))
                    .isFalse();
        });
    }

    @Test
    void both_sides_get_the_uncached_shared_secret_and_reject_small_orders() {
        byte[] one = bytes(32);
        byte[] other = bytes(32);
        byte[] expected = new byte[32];
        X25519.agree(one, X25519.publicKey(other), expected);
        SimulationScope.run(() -> {
            for (byte[][] side : new byte[][][] {{one, other}, {other, one}, {one, other}}) {
                byte[] shared = new byte[32];
                assertThat(X25519.agree(side[0], X25519.publicKey(side[1]), shared))
                        .isTrue();
                assertThat(shared).isEqualTo(expected);
                assertThat(X25519.agree(side[0], new byte[32], shared)).isFalse();
            }
        });
    }

    @Test
    void the_scope_ends_with_its_task_and_does_not_reach_other_threads() throws Exception {
        FutureTask<Boolean> elsewhere = new FutureTask<>(SimulationScope::isActive);
        assertThatThrownBy(() -> SimulationScope.run(() -> {
                    Thread.startVirtualThread(elsewhere);
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");
        assertThat(SimulationScope.isActive()).isFalse();
        assertThat(elsewhere.get()).isFalse();
    }

    @Test
    void a_full_cache_evicts_the_result_that_was_used_least_recently() {
        ResultCache<String> cache = new ResultCache<>(2);
        for (String key : new String[] {"a", "b", "a", "c"}) {
            cache.get(Bytes.utf8(key), () -> "old");
        }
        assertThat(cache.get(Bytes.utf8("a"), () -> "new")).isEqualTo("old");
        assertThat(cache.get(Bytes.utf8("b"), () -> "new")).isEqualTo("new");
    }

    @Test
    void chacha20_poly1305_equals_the_jdk_at_every_length_and_can_be_repeated_in_a_simulation()
            throws GeneralSecurityException {
        for (int length = 0; length < 1100; length++) {
            byte[] key = bytes(32);
            byte[] ad = bytes(length % 35);
            byte[] plain = bytes(length);
            long counter = random.nextLong();
            byte[] nonce = ByteBuffer.allocate(12)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(4, counter)
                    .array();
            Cipher jdk = Cipher.getInstance("ChaCha20-Poly1305");
            jdk.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(nonce));
            jdk.updateAAD(ad);
            byte[] expected = jdk.doFinal(plain);
            Runnable check = () -> {
                ChaCha20Poly1305 aead = new ChaCha20Poly1305(key);
                byte[] sealed = Arrays.copyOf(plain, expected.length);
                aead.seal(counter, ad, sealed, 0, plain.length, sealed, 0);
                assertThat(sealed).isEqualTo(expected);
                byte[] opened = new byte[plain.length];
                assertThat(aead.open(counter + 1, ad, sealed, 0, sealed.length, opened, 0))
                        .isEqualTo(-1);
                assertThat(aead.open(counter, ad, sealed, 0, sealed.length, opened, 0))
                        .isEqualTo(plain.length);
                assertThat(opened).isEqualTo(plain);
            };
            check.run();
            SimulationScope.run(check);
        }
    }
}
