package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Poly1305Test {
    private static byte[] tag(byte[] key, byte[] message) {
        Poly1305 mac = new Poly1305(key);
        mac.update(message, 0, message.length);
        byte[] tag = new byte[16];
        mac.tag(tag, 0);
        return tag;
    }

    /** RFC 8439, appendix A.3, vectors 7 to 11: sums at 2^130 − 5 and at 2^128. */
    @ParameterizedTest
    @CsvSource({
        "02000000000000000000000000000000, 00000000000000000000000000000000,"
                + "ffffffffffffffffffffffffffffffff, 03000000000000000000000000000000",
        "02000000000000000000000000000000, ffffffffffffffffffffffffffffffff,"
                + "02000000000000000000000000000000, 03000000000000000000000000000000",
        "01000000000000000000000000000000, 00000000000000000000000000000000,"
                + "fffffffffffffffffffffffffffffffff0ffffffffffffffffffffffffffffff11000000000000000000000000000000,"
                + "05000000000000000000000000000000",
        "01000000000000000000000000000000, 00000000000000000000000000000000,"
                + "fffffffffffffffffffffffffffffffffbfefefefefefefefefefefefefefefe01010101010101010101010101010101,"
                + "00000000000000000000000000000000",
        "02000000000000000000000000000000, 00000000000000000000000000000000,"
                + "fdffffffffffffffffffffffffffffff, faffffffffffffffffffffffffffffff"
    })
    void the_vectors_of_the_specification_hold(String r, String s, String message, String tag) {
        byte[] key = Bytes.fromHex(r + s).toArray();
        assertThat(Bytes.wrap(tag(key, Bytes.fromHex(message).toArray())).hex()).isEqualTo(tag);
    }

    @Test
    void it_agrees_with_another_implementation_also_where_all_bits_are_set() {
        SplittableRandom random = new SplittableRandom(5);
        for (int i = 0; i < 20_000; i++) {
            byte[] key = mostlyExtreme(random, 32);
            byte[] message = mostlyExtreme(random, 16 * random.nextInt(1, 12));
            var other = new org.bouncycastle.crypto.macs.Poly1305();
            other.init(new KeyParameter(key));
            other.update(message, 0, message.length);
            byte[] expected = new byte[16];
            other.doFinal(expected, 0);
            assertThat(tag(key, message)).isEqualTo(expected);
        }
    }

    private static byte[] mostlyExtreme(SplittableRandom random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        for (int at = 0; at < length; at += 8) {
            int kind = random.nextInt(4);
            if (kind < 3) {
                Arrays.fill(bytes, at, at + 8, (byte) (kind == 0 ? 0 : -1));
            }
        }
        return bytes;
    }
}
