package dev.starling.internal.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;

/**
 * A certificate that signs itself, for localhost and 127.0.0.1, made by the JDK's keytool.
 *
 * @param certificate its file
 * @param key that of its secret key
 * @param both one with a comment, the key and the certificate
 */
public record Certified(Path certificate, Path key, Path both) {
    private static final char[] PASSWORD = "changeit".toCharArray();

    /** In new files of a folder. */
    public static Certified make(Path folder, String name) throws IOException, GeneralSecurityException {
        Path store = folder.resolve(name + ".p12");
        Process keytool = new ProcessBuilder(command(store, name))
                .redirectErrorStream(true)
                .start();
        keytool.getInputStream().readAllBytes();
        assertThat(keytool.onExit().join().exitValue()).isZero();
        KeyStore made = KeyStore.getInstance(store.toFile(), PASSWORD);
        String certified = pem("CERTIFICATE", made.getCertificate("a").getEncoded());
        String secret = pem("PRIVATE KEY", made.getKey("a", PASSWORD).getEncoded());
        return new Certified(
                Files.writeString(folder.resolve(name + "-chain.pem"), certified),
                Files.writeString(folder.resolve(name + "-key.pem"), secret),
                Files.writeString(folder.resolve(name + "-both.pem"), "a comment\r\n" + secret + certified));
    }

    private static List<String> command(Path store, String name) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "RSA",
                "-keysize",
                "2048",
                "-alias",
                "a",
                "-dname",
                "CN=" + name,
                "-ext",
                "san=dns:localhost,ip:127.0.0.1",
                "-storepass",
                "changeit",
                "-keystore",
                store.toString());
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
