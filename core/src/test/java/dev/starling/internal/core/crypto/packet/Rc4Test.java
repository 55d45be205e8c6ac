package dev.starling.internal.core.crypto.packet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class Rc4Test {
    /** RFC 6229 §2, the key of 40 bits at the offset 1,024. */
    @Test
    void the_key_stream_begins_after_1024_bytes_and_continues_across_ranges() {
        Rc4 cipher = new Rc4(new byte[] {1, 2, 3, 4, 5});
        byte[] data = new byte[18];
        cipher.apply(data, 1, 6);
        cipher.apply(data, 6, 6);
        cipher.apply(data, 6, 17);
        assertThat(HexFormat.of().formatHex(data)).isEqualTo("00" + "30abbcc7c20b01609f23ee2d5f6bb7df" + "00");
    }
}
