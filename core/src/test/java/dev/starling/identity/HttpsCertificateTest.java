package dev.starling.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.HostCertificate;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HttpsCertificateTest {
    private static Bytes certificate(long seed) {
        return HostCertificate.forHttps(Identity.generate(new SplittableRandom(seed)))
                .der();
    }

    @Test
    void the_identity_determines_the_certificate() {
        assertThat(certificate(1)).isEqualTo(certificate(1)).isNotEqualTo(certificate(2));
    }

    @Test
    void it_is_a_self_signed_server_certificate_that_cannot_vouch_for_a_real_host() throws GeneralSecurityException {
        X509Certificate parsed = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate(1).toArray()));
        parsed.verify(parsed.getPublicKey());
        assertThat(parsed.getCriticalExtensionOIDs()).isEmpty();
        assertThat(parsed.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(parsed.getSubjectAlternativeNames()).containsExactly(List.of(2, "starling.invalid"));
        assertThat(parsed.getBasicConstraints()).isNegative();
    }
}
