package dev.starling.internal.libp2p.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is said where plain libp2p meets something else: how the address should end. */
final class WrongAddressTest {
    private static final String HTTP =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nOnly WebSocket connections are supported";

    private static String reason(boolean victimDials, byte[] heard, int piece) {
        Hostile hostile = Hostile.begun(victimDials);
        for (int at = 0; at < heard.length; at += piece) {
            byte[] part = new byte[Math.min(piece, heard.length - at)];
            System.arraycopy(heard, at, part, 0, part.length);
            hostile.victim.hear(part);
        }
        hostile.victim.give(new ConnectionInput.EndBelow());
        assertThat(hostile.victim.code()).startsWith("security-");
        return hostile.victim.closed.reason();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1000})
    void a_dialer_that_hears_http_learns_of_ws(int piece) {
        String said = "the remote port speaks HTTP; try appending /ws to the address";
        assertThat(reason(true, ascii(HTTP), piece)).isEqualTo(said);
        assertThat(reason(true, ascii("HTTP/1.1 400 Bad Request\r\n\r\n"), piece))
                .as("shorter than the line that it seems to be")
                .isEqualTo(said);
    }

    @Test
    void a_dialer_that_hears_tls_learns_of_tls_ws() {
        byte[] alert = HexFormat.of().parseHex("15030300020246");
        assertThat(reason(true, alert, 1))
                .isEqualTo("the remote port speaks TLS; try appending /tls/ws to the address");
    }

    @Test
    void a_dialer_that_hears_nothing_learns_what_it_may_be() {
        assertThat(reason(true, new byte[0], 1)).contains("before a protocol was negotiated", "/ws");
    }

    @Test
    void a_listener_says_what_it_was_taken_for() {
        assertThat(reason(false, ascii("GET / HTTP/1.1\r\nHost: x\r\n\r\n"), 1000))
                .contains("HTTP", "this listener is not /ws");
        assertThat(reason(false, HexFormat.of().parseHex("16030100c8010000c40303"), 1000))
                .contains("TLS", "/tls/ws");
    }

    @Test
    void another_mistake_keeps_its_own_reason() {
        assertThat(reason(true, Hostile.lines("/multistream/2.0.0"), 1000)).contains("did not begin with");
    }
}
