package dev.starling.internal.core.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What each syntax accepts. A bar stands for CR LF. */
class ResponseTest {
    private static final String CHUNKED = "HTTP/1.1 200 OK|Transfer-Encoding: chunked||";

    private static Response read(Input in, Syntax syntax) throws IOException {
        return Response.read(in, "GET", syntax, HeadLimits.of(200, 4), 10);
    }

    /** Delivers the text byte by byte. */
    private static Response read(String text, Syntax syntax) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.wrap(text.replace("|", "\r\n").getBytes(ISO_8859_1)).limit(0);
        return read(() -> bytes.limit(Math.min(bytes.capacity(), bytes.position() + 1)), syntax);
    }

    private static String body(String text, Syntax syntax) throws IOException {
        return new String(read(text, syntax).body().readAllBytes(), ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200 OK\n\nhi", "HTTP/1.1 200 OK|A: b| c||hi", "HTTP/1.1 200 OK|A : b||hi"})
    void only_the_strict_syntax_rejects_obsolete_forms(String text) throws IOException {
        assertThatThrownBy(() -> body(text, Syntax.STRICT)).isInstanceOf(HttpException.class);
        assertThat(body(text, Syntax.LENIENT)).isEqualTo("hi");
        assertThat(body(text, Syntax.TOLERANT)).isEqualTo("hi");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK|EXT||hi",
                "HTTP/1.1 200 OK|Content-Length: 2|Content-Length: 2||hi",
                "HTTP/1.1 200 OK|Transfer-Encoding: identity||hi",
                "HTTP/1.1 200 OK|Content-Length: 1|Transfer-Encoding: chunked||2|hi|0||",
                CHUNKED + "2\nhi\n0\n\n",
                CHUNKED + "2|hi|0|"
            })
    void only_the_tolerant_syntax_accepts_the_mistakes_of_small_servers(String text) throws IOException {
        assertThatThrownBy(() -> body(text, Syntax.STRICT)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> body(text, Syntax.LENIENT)).isInstanceOf(IOException.class);
        assertThat(body(text, Syntax.TOLERANT)).isEqualTo("hi");
    }

    @ParameterizedTest
    @EnumSource(Syntax.class)
    void no_syntax_accepts_an_ambiguous_or_incomplete_body(Syntax syntax) {
        assertThatThrownBy(() -> body("HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||hi", syntax))
                .isInstanceOf(HttpException.class);
        assertThatThrownBy(() -> body(CHUNKED + "+2|hi|0||", syntax)).isInstanceOf(HttpException.class);
        String whole = CHUNKED + "1|h|1|i|0|";
        for (int length = 0; length < whole.length(); length++) {
            String part = whole.substring(0, length);
            assertThatThrownBy(() -> body(part, syntax)).as(part).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void the_greeting_of_another_protocol_is_rejected_without_waiting_for_more() {
        ByteBuffer greeting = ByteBuffer.wrap("SSH-2.0\r\n".getBytes(ISO_8859_1));
        assertThatThrownBy(() -> read(() -> greeting, Syntax.TOLERANT)).isInstanceOf(HttpException.class);
    }

    @Test
    void a_connection_persists_only_after_a_framed_body_and_by_the_rules_of_its_version() throws IOException {
        assertThat(isPersistent("HTTP/1.1 200 OK|Content-Length: 0||")).isTrue();
        assertThat(isPersistent("HTTP/1.0 200 OK|Content-Length: 0|Connection: Keep-Alive||"))
                .isTrue();
        assertThat(isPersistent("HTTP/1.1 200 OK||")).isFalse();
        assertThat(isPersistent("HTTP/1.1 200 OK|Content-Length: 0|Connection: close||"))
                .isFalse();
        assertThat(isPersistent("HTTP/1.0 200 OK|Content-Length: 0||")).isFalse();
    }

    private static boolean isPersistent(String text) throws IOException {
        return read(text, Syntax.TOLERANT).isPersistent();
    }
}
