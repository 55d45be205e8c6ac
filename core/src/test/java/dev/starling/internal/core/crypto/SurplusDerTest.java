package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.HexFormat;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Each user of the DER reader must reject an element after the last one of any container, which would be a second encoding. */
final class SurplusDerTest {
    private static final String NULL = "0500";

    private static String element(String tag, String content) {
        int length = content.length() / 2;
        String format = length < 0x80 ? "%02x" : length < 0x100 ? "81%02x" : "82%04x";
        return tag + String.format(Locale.ROOT, format, length) + content;
    }

    @Test
    void an_ecdsa_signature_has_only_two_integers() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        byte[] message = {1, 2, 3};
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(pair.getPrivate());
        signer.update(message);
        String integers = HexFormat.of().formatHex(signer.sign()).substring(4);
        PublicKey key = new PublicKey(KeyType.ECDSA, Bytes.of(pair.getPublic().getEncoded()));

        assertThat(key.verify(message, HexFormat.of().parseHex(element("30", integers))))
                .isTrue();
        assertThat(new String[] {
                    element("30", integers + NULL), element("30", integers) + NULL, "3081" + element("", integers)
                })
                .noneMatch(signature -> key.verify(message, HexFormat.of().parseHex(signature)));
    }

    @Test
    void an_rsa_key_has_no_surplus_at_any_level() {
        assertThat(Rsa.accepts(rsaKey("", "", "", ""))).isTrue();
        assertThat(new Bytes[] {
                    rsaKey(NULL, "", "", ""),
                    rsaKey("", NULL, "", ""),
                    rsaKey("", "", NULL, ""),
                    rsaKey("", "", "", NULL)
                })
                .noneMatch(Rsa::accepts);
    }

    private static Bytes rsaKey(String afterExponent, String afterNumbers, String afterBits, String afterKey) {
        String numbers = element("30", element("02", "00" + "81".repeat(256)) + "0203010001" + afterExponent);
        String bits = element("03", "00" + numbers + afterNumbers);
        return Bytes.fromHex(element("30", "300d06092a864886f70d0101010500" + bits + afterBits) + afterKey);
    }

    @Test
    void a_private_key_has_no_surplus_at_any_level() {
        assertThat(Pkcs8.decode(privateKey("", "", ""))).isNotNull();
        for (Bytes key : new Bytes[] {privateKey(NULL, "", ""), privateKey("", NULL, ""), privateKey("", "", NULL)}) {
            assertThatIllegalArgumentException().isThrownBy(() -> Pkcs8.decode(key));
        }
    }

    private static Bytes privateKey(String afterSeed, String afterFields, String afterKey) {
        String seed = element("04", element("04", "07".repeat(32)) + afterSeed);
        return Bytes.fromHex(element("30", "020100" + "300506032b6570" + seed + afterFields) + afterKey);
    }
}
