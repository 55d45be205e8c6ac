package dev.starling.internal.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastedTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                " /dns4/my-host/tcp/4001\n",
                "\u201c/dns4/my-host/tcp/4001\u201d",
                "\u201e/dns4/my-host/tcp/4001\u201c.",
                "`/dns4/my-host/tcp/4001`,",
                "< /dns4/my-host/tcp/4001 >",
                "(\"/dns4/my-host/tcp/4001\").",
                "**/dns4/my-host/tcp/4001**",
                "/dns4/my-host/tc \r\n  p/4001",
                "\u200e/dns4/my\u2011ho\u00adst/\u200btcp/4001\u00a0"
            })
    void what_copying_adds_is_removed(String pasted) {
        assertThat(Texts.pasted(pasted)).isEqualTo("/dns4/my-host/tcp/4001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"", "[::1]", "[::1]:4001", "magnet:?dn=Haiku (x86)", "a b", "::"})
    void clean_input_is_unchanged(String text) {
        assertThat(Texts.pasted(text)).isEqualTo(text);
    }
}
