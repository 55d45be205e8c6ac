package dev.starling.internal.core.crypto.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import org.bouncycastle.jcajce.provider.symmetric.AES;
import org.junit.jupiter.api.Test;

/** The warm-up must cost a bounded time, and only where it helps. */
class AesWarmUpTest {
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";

    private final AesWarmUp warmUp = new AesWarmUp();

    private long roundsAfter(int records, int bytes) {
        return IntStream.range(0, records)
                .filter(i -> warmUp.countRecord(bytes))
                .count();
    }

    @Test
    void only_the_first_large_records_of_a_long_transfer_cause_additional_calls() {
        assertThat(roundsAfter(1000, 1500)).isZero();
        assertThat(roundsAfter(8, 16_384)).isZero();
        assertThat(roundsAfter(1000, 16_384)).isEqualTo(56);
    }

    @Test
    void the_cipher_of_another_provider_is_not_used() throws GeneralSecurityException {
        Provider other = new Provider("Other", "1", "An application's provider") {};
        other.put("Cipher." + TRANSFORMATION, AES.GCM.class.getName());
        Cipher cipher = Cipher.getInstance(TRANSFORMATION, other);
        assertThat(AesWarmUp.encryptZeros(cipher)).isFalse();
        assertThat(cipher.getIV()).isNull();
        assertThat(AesWarmUp.encryptZeros(Cipher.getInstance(TRANSFORMATION))).isTrue();
    }
}
