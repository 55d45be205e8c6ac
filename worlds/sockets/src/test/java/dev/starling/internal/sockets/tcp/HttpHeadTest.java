package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.http.ResponseHead;
import dev.starling.internal.http.websocket.WsHandshake;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** HTTP heads and the WebSocket handshake, RFC 6455 §4. */
class HttpHeadTest {
    private static final String KEY = "dGhlIHNhbXBsZSBub25jZQ==";
    private static final String GOOD = "GET / HTTP/1.1\r\nHost: server.example.com\r\nUpgrade: websocket\r\n"
            + "Connection: keep-alive, Upgrade\r\nSec-WebSocket-Key: " + KEY + "\r\nOrigin: http://example.com\r\n"
            + "Sec-WebSocket-Version: 13\r\n\r\n";

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static Head head(String text) throws HttpException {
        HeadReader reader = WsHandshake.newReader();
        for (int i = 0; i < text.length() - 1; i++) {
            assertThat(reader.read(bytes(text.substring(i, i + 1)))).isNull();
        }
        Head head = reader.read(bytes(text.substring(text.length() - 1)));
        assertThat(head).isNotNull();
        return head;
    }

    private static int status(String text) {
        try {
            WsHandshake.checkRequest(head(text), "/");
            return 101;
        } catch (HttpException e) {
            assertThat(new String(ResponseHead.rejection(e, false, 0), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 " + e.status + " ")
                    .contains(e.reason);
            return e.status;
        }
    }

    @Test
    void the_key_of_the_rfc_is_answered_as_in_the_rfc() throws HttpException {
        assertThat(WsHandshake.checkRequest(head(GOOD), "/")).isEqualTo(KEY);
        assertThat(WsHandshake.response(KEY)).contains("\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n");
    }

    @Test
    void names_and_tokens_are_in_any_case_and_blanks_do_not_matter() {
        assertThat(status(GOOD.toLowerCase(java.util.Locale.ROOT)
                        .replace("get / http/1.1", "GET /?x=1 HTTP/1.1")
                        .replace(KEY.toLowerCase(java.util.Locale.ROOT), KEY)
                        .replace(": ", ":  \t")))
                .isEqualTo(101);
    }

    @Test
    void the_rest_behind_a_head_stays() throws HttpException {
        ByteBuffer in = bytes(GOOD + "rest");
        assertThat(WsHandshake.newReader().read(in)).isNotNull();
        assertThat(in).isEqualTo(bytes("rest"));
    }

    @Test
    void anything_but_a_websocket_is_told_to_upgrade() {
        assertThat(status("GET / HTTP/1.1\r\nHost: x\r\n\r\n")).isEqualTo(426);
        assertThat(status(GOOD.replace("Upgrade: websocket", "Upgrade: h2c"))).isEqualTo(426);
        assertThat(status(GOOD.replace("Version: 13", "Version: 8"))).isEqualTo(426);
        assertThat(status("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\n"))
                .isEqualTo(426);
    }

    @Test
    void requests_that_are_none_are_refused() {
        assertThat(status("\r\n\r\n")).isEqualTo(400);
        assertThat(status("GET /\r\nHost: x\r\n\r\n")).isEqualTo(400);
        assertThat(status(GOOD.replace("HTTP/1.1", "HTTP/1.0"))).isEqualTo(400);
        assertThat(status(GOOD.replace("GET", "POST"))).isEqualTo(400);
        assertThat(status(GOOD.replace("Host: server.example.com\r\n", ""))).isEqualTo(400);
        assertThat(status(GOOD.replace("Host:", "Host: y\r\nHost:"))).isEqualTo(400);
        assertThat(status(GOOD.replace(KEY, "dGhlIHNhbXBsZSBub25j"))).isEqualTo(400);
        assertThat(status(GOOD.replace(KEY, "*"))).isEqualTo(400);
        assertThat(status(GOOD.replace("Origin: ", "Sec-WebSocket-Key: " + KEY + "\r\nX: ")))
                .isEqualTo(400);
        assertThat(status(GOOD.replace("Origin:", "Transfer-Encoding: chunked\r\nX:")))
                .isEqualTo(400);
        assertThat(status(GOOD.replace("Origin:", "Content-Length: 5\r\nX:"))).isEqualTo(400);
        assertThat(status(GOOD.replace("Origin:", "Content-Length: 0\r\nX:"))).isEqualTo(101);
        // Whoever names no path takes all (libp2p websockets).
        assertThat(status(GOOD.replace("GET / ", "GET /other "))).isEqualTo(101);
    }

    @Test
    void heads_that_only_look_like_ones_are_refused() {
        assertThat(status(GOOD.replace("Origin:", "Origin :"))).isEqualTo(400);
        assertThat(status(GOOD.replace("Origin:", ": "))).isEqualTo(400);
        assertThat(status(GOOD.replace("Origin:", " folded\r\nOrigin:"))).isEqualTo(400);
        assertThat(refusedEarly("GET / HTTP/1.1\nHost: x\n\n")).isEqualTo(400);
        assertThat(refusedEarly("GET / HTTP/1.1\rHost: x")).isEqualTo(400);
        assertThat(refusedEarly("GET / HTTP/1.1\r\nHost: \0")).isEqualTo(400);
        assertThat(refusedEarly("\u0016\u0003\u0001")).as("TLS").isEqualTo(400);
    }

    private static int refusedEarly(String text) {
        try {
            WsHandshake.newReader().read(bytes(text));
            return 0;
        } catch (HttpException e) {
            return e.status;
        }
    }

    @Test
    void lines_and_headers_have_limits() {
        int most = WsHandshake.LIMITS.lineBytesMax();
        String line = "GET /" + "a".repeat(most - 16) + " HTTP/1.1\r\n";
        assertThat(line).hasSize(most);
        assertThat(refusedEarly(line)).isZero();
        assertThat(refusedEarly("GET /" + "a".repeat(most))).isEqualTo(414);
        String start = "GET / HTTP/1.1\r\n";
        String header = "X: " + "a".repeat(WsHandshake.LIMITS.headersBytesMax() - 7) + "\r\n";
        assertThat(refusedEarly(start + header + "\r\n")).isZero();
        assertThat(refusedEarly(start + "Y" + header + "\r\n")).isEqualTo(431);
        assertThat(status(GOOD.replace("Origin:", "X: y\r\n".repeat(WsHandshake.LIMITS.headersMax()) + "X:")))
                .isEqualTo(431);
    }

    @Test
    void an_answer_has_to_agree_to_what_was_asked() throws HttpException {
        String good = WsHandshake.response(KEY);
        WsHandshake.checkResponse(head(good), KEY);
        for (String bad : new String[] {
            good.replace("101", "200"),
            good.replace("101", "\u00e9\u00e9\u00e9"),
            good.replace("HTTP/1.1", "ICY"),
            good.replace("s3p", "S3p"),
            good.replace("Upgrade: websocket", "Upgrade: h2c"),
            good.replace("Connection: Upgrade", "Connection: close"),
            good.replace("\r\n\r\n", "\r\nSec-WebSocket-Extensions: permessage-deflate\r\n\r\n"),
            good.replace("\r\n\r\n", "\r\nSec-WebSocket-Protocol: chat\r\n\r\n")
        }) {
            assertThat(refusedAnswer(bad)).as(bad).isTrue();
        }
    }

    @Test
    void a_proxy_that_refuses_is_explained() {
        for (String[] known : new String[][] {
            {"400", "pass on the headers Upgrade and Connection"},
            {"404", "no WebSocket for this name and path"},
            {"502", "the host behind it does not answer"},
            {"200", "it answered with status 200"}
        }) {
            assertThatExceptionOfType(HttpException.class)
                    .isThrownBy(() -> WsHandshake.checkResponse(head("HTTP/1.1 " + known[0] + " x\r\n\r\n"), KEY))
                    .satisfies(e -> assertThat(e.reason).contains(known[1]));
        }
    }

    private static boolean refusedAnswer(String text) {
        try {
            WsHandshake.checkResponse(head(text), KEY);
            return false;
        } catch (HttpException e) {
            return true;
        }
    }
}
