package dev.starling.internal.webrtc.dtls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import org.junit.jupiter.api.Test;

class RemoteKeyTest {
    private static final String EC_KEY = "300b300906072a8648ce3d0201";

    /** Returns a certificate whose five fields before the key are empty, and whose outer length is padded. */
    private static String certificate(String key) {
        int length = 10 + key.length() / 2;
        return "30830000%02x30%02x".formatted(length + 2, length) + "0500".repeat(5) + key;
    }

    private static RemoteKey read(String hex) throws DtlsException {
        return RemoteKey.of(Bytes.fromHex(hex).toArray());
    }

    private static void assertAlert(String hex, int alert) {
        assertThatThrownBy(() -> read(hex))
                .isInstanceOfSatisfying(
                        DtlsException.class, e -> assertThat(e.alert).isEqualTo(alert));
    }

    @Test
    void the_key_is_found_despite_padded_lengths_and_other_tags() throws DtlsException {
        RemoteKey found = read(certificate(EC_KEY));
        assertThat(found.key().data().hex()).isEqualTo(EC_KEY);
        assertThat(found.scheme()).isEqualTo(RemoteKey.ECDSA_SHA256);
    }

    @Test
    void a_truncated_certificate_is_malformed() {
        String whole = certificate(EC_KEY);
        for (int end = 0; end < whole.length(); end += 2) {
            assertAlert(whole.substring(0, end), DtlsException.BAD_CERTIFICATE);
        }
        assertAlert(certificate(""), DtlsException.BAD_CERTIFICATE);
    }

    @Test
    void a_key_of_another_algorithm_is_unsupported() {
        assertAlert(certificate("3007300506032b6570"), DtlsException.UNSUPPORTED_CERTIFICATE);
    }
}
