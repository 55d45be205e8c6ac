package dev.starling.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.peer.PeerException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forms in which users name the local end of a tunnel. */
@NullMarked
class TunnelAddressTest {
    @ParameterizedTest
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the expected paths are those of Unix")
    @CsvSource({
        "22, 127.0.0.1:22, true",
        ":8080, 127.0.0.1:8080, true",
        "localhost:80, localhost:80, true",
        "[::1]:22, [::1]:22, true",
        "0.0.0.0:0, 0.0.0.0:0, false",
        "nas.lan:445, nas.lan:445, false",
        "/ip4/127.0.0.1/tcp/22, 127.0.0.1:22, true",
        "unix:/run/app.sock, unix:/run/app.sock, true",
        "unix:///run/app.sock, unix:/run/app.sock, true",
        "/unix/run/app.sock, unix:/run/app.sock, true",
        "/run/app.sock, unix:/run/app.sock, true"
    })
    void each_form_has_one_canonical_text(String text, String canonical, boolean local) {
        TunnelAddress address = TunnelAddress.parse(text);
        assertThat(address).hasToString(canonical).isEqualTo(TunnelAddress.parse(canonical));
        assertThat(address.isLocal()).isEqualTo(local);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, it has no port",
        "70000, from 0 to 65535",
        "host:70000, the host or the port is invalid",
        "http://localhost:80, only the host and the port",
        "unix:, it has no path",
        "/ip4/127.0.0.1/tcp/80/ws, not a plain TCP address"
    })
    void an_invalid_address_is_refused_with_its_reason(String text, String reason) {
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> TunnelAddress.parse(text))
                .withMessageContaining(text)
                .withMessageContaining(reason);
    }
}
