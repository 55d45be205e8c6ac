package dev.starling.identity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StretchedKeysTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 64, 65})
    void the_key_is_that_of_bouncycastles_pbkdf2(int length) {
        String secret = "ß".repeat(length);
        assertThat(StretchedKeys.derive(secret, "sält")).isEqualTo(new PasswordSeal(secret, "sält").key());
    }

    @Test
    void the_cache_tells_where_the_secret_ends_and_the_salt_begins() {
        assertThat(StretchedKeys.derive("ab", "c")).isNotEqualTo(StretchedKeys.derive("a", "bc"));
    }
}
