package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.security.GeneralSecurityException;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StretchedKeysTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 64, 65})
    void the_key_is_that_of_the_jdks_pbkdf2(int length) throws GeneralSecurityException {
        String secret = "ß".repeat(length);
        byte[] expected = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256", "SunJCE")
                .generateSecret(
                        new PBEKeySpec(secret.toCharArray(), Bytes.utf8("sält").toArray(), 100_000, 256))
                .getEncoded();
        assertThat(StretchedKeys.derive(secret, "sält"))
                .isEqualTo(Bytes.wrap(expected))
                .isEqualTo(new PasswordSeal(secret, "sält").key());
    }

    @Test
    void the_cache_tells_where_the_secret_ends_and_the_salt_begins() {
        assertThat(StretchedKeys.derive("ab", "c")).isNotEqualTo(StretchedKeys.derive("a", "bc"));
    }
}
