package dev.starling.internal.http.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys for TLS in the forms that programs write them. */
class PemFileTest {
    @TempDir
    Path folder;

    private Path pem(String label, byte[] der) throws IOException {
        return Files.writeString(
                folder.resolve("key.pem"),
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                        + "-----\n");
    }

    private static ECPrivateKey made(String curve) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        return (ECPrivateKey) generator.generateKeyPair().getPrivate();
    }

    /** RFC 5915 §3, without the public key. */
    private static byte[] sec1(ECPrivateKey key, int bytes, String curve) {
        String secret = key.getS().toString(16);
        String padded = "0".repeat(2 * bytes - secret.length()) + secret;
        String content = "02010104" + Bytes.of((byte) bytes).hex() + padded + "a0"
                + Bytes.of((byte) (curve.length() / 2)).hex() + curve;
        return Bytes.fromHex("30" + Bytes.of((byte) (content.length() / 2)).hex() + content)
                .toArray();
    }

    @ParameterizedTest
    @CsvSource({"secp256r1, 32, 06082a8648ce3d030107", "secp384r1, 48, 06052b81040022"})
    void a_key_of_an_elliptic_curve_as_openssl_ecparam_writes_it(String name, int bytes, String curve)
            throws GeneralSecurityException, IOException {
        ECPrivateKey key = made(name);
        PrivateKey read =
                PemFile.read(pem("EC PRIVATE KEY", sec1(key, bytes, curve))).key();
        assertThat(((ECPrivateKey) read).getS()).isEqualTo(key.getS());
    }

    @Test
    void a_key_cut_anywhere_is_refused_with_a_sentence() throws GeneralSecurityException, IOException {
        byte[] whole = sec1(made("secp256r1"), 32, "06082a8648ce3d030107");
        for (int length = 0; length < whole.length; length++) {
            Path file = pem("EC PRIVATE KEY", Bytes.of(whole, 0, length).toArray());
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> PemFile.read(file).key())
                    .withMessageContaining(file.toString());
        }
    }

    @Test
    void a_file_that_an_editor_saved_in_utf_16_is_refused() throws GeneralSecurityException, IOException {
        ECPrivateKey key = made("secp256r1");
        Path file = pem("PRIVATE KEY", key.getEncoded());
        Files.write(file, ('\ufeff' + Files.readString(file).replace("\n", "\r\n")).getBytes(UTF_16LE));
        assertThatThrownBy(() -> PemFile.read(file)).hasMessageContaining("it is UTF-16");
    }
}
