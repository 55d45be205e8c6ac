package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.core.crypto.packet.HeaderCipher;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.core.crypto.packet.Rc4;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** An application may put any security provider first. */
final class ProviderOrderTest {
    private static final String THREAD = "provider order";
    private static final byte[] KEY = new byte[32];

    /** Offers nothing, and records what one thread looks for. */
    private static final class RecordingProvider extends Provider {
        private static final long serialVersionUID = 1;

        final transient List<String> requests = new ArrayList<>();

        RecordingProvider() {
            super("Recording", "1", "An application's provider");
        }

        @Override
        public Service getService(String type, String algorithm) {
            if (Thread.currentThread().getName().equals(THREAD)) {
                requests.add(type + " " + algorithm);
            }
            return null;
        }
    }

    @Test
    void no_primitive_is_requested_from_the_first_provider() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair rsa = generator.generateKeyPair();
        byte[] signature = sign(rsa);
        RecordingProvider first = new RecordingProvider();
        Security.insertProviderAt(first, 1);
        // A new thread has no ciphers yet.
        try (ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, THREAD))) {
            thread.submit(ProviderOrderTest::useHashesAndCiphers).get();
            // The JDK itself looks up the sources of randomness of its ciphers, and the hash inside an RSA signature.
            assertThat(first.requests).allMatch(request -> request.startsWith("SecureRandom"));
            assertThat(thread.submit(() -> Rsa.verify(Bytes.of(rsa.getPublic().getEncoded()), KEY, signature))
                            .get())
                    .isTrue();
            assertThat(first.requests).noneMatch(request -> request.contains("RSA"));
        } finally {
            Security.removeProvider(first.getName());
        }
    }

    private static byte[] sign(KeyPair rsa) throws GeneralSecurityException {
        Signature signer = Signature.getInstance("SHA256withRSA");
        signer.initSign(rsa.getPrivate());
        signer.update(KEY);
        return signer.sign();
    }

    private static void useHashesAndCiphers() {
        byte[] out = new byte[64];
        assertThat(List.of(
                        Hashes.sha1(KEY),
                        Hashes.sha512(KEY),
                        Hashes.md5(KEY),
                        Hashes.hmacSha1(KEY),
                        new Sha256().currentDigest()))
                .hasSize(5);
        Hashes.Running.sha1().update(KEY, 0, 1);
        new AesGcm(new byte[16], new byte[12]).seal(0, KEY, 0, 0, KEY, 0, 1, out, 0);
        new ChaCha20Poly1305(KEY).seal(0, KEY, KEY, 0, 1, out, 0);
        new Rc4(KEY).apply(out, 0, 1);
        for (CipherSuite suite : CipherSuite.values()) {
            assertThat(new HeaderCipher(suite, new byte[suite.keyBytes]).mask(out, 0))
                    .isNotEmpty();
            new PayloadCipher(suite, new byte[suite.keyBytes], new byte[12]).encrypt(0, out, 0, 1, 2);
        }
    }
}
