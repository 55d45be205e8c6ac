package dev.starling.internal.core.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** A text is the same however an editor saved it, or refused. */
class TextsTest {
    private static final String TEXT = "grüß dich, сирень 🐦\n";

    @Test
    void a_byte_order_mark_is_not_a_part_of_the_text() {
        assertThat(Texts.decode(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
        assertThat(Texts.decode(('\ufeff' + TEXT).getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(TEXT);
        assertThat(Texts.decode(new byte[0])).isEmpty();
    }

    @Test
    void another_encoding_is_refused_and_not_replaced() {
        assertThatThrownBy(() -> Texts.decode("nest-42é".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessage("byte 8 (0xe9) is not UTF-8; save it as UTF-8");
        assertThatThrownBy(() -> Texts.decode(TEXT.getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("UTF-8");
        assertThatThrownBy(() -> Texts.decode("nest".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("it is UTF-16");
        assertThatThrownBy(() -> Texts.decode(new byte[] {65, 66, 0})).hasMessageContaining("zero bytes");
        assertThatThrownBy(() -> Texts.decode(new byte[] {(byte) 0xff, (byte) 0xfe, 65}))
                .hasMessageContaining("it is UTF-16");
    }

    @Test
    void what_a_copy_brings_along_is_taken_off() {
        assertThat(Texts.stripped("\ufeff 127.0.0.1:9001\u00a0\r\n")).isEqualTo("127.0.0.1:9001");
        assertThat(Texts.stripped(" \n")).isEmpty();
    }
}
