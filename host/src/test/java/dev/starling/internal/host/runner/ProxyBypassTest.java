package dev.starling.internal.host.runner;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The proxy variables that stop a protocol which dials directly. */
final class ProxyBypassTest {
    @Test
    void a_socks_proxy_is_never_bypassed_silently() {
        assertThatThrownBy(() -> ProxyBypass.refuse(Map.of("ALL_PROXY", "socks5h://127.0.0.1:9050"), "torrent"))
                .hasMessageContaining("ALL_PROXY");
    }

    @Test
    void a_proxy_for_http_or_for_no_host_is_no_obstacle() {
        assertThatCode(() -> {
                    ProxyBypass.refuse(Map.of("https_proxy", "http://127.0.0.1:3128"), "torrent");
                    ProxyBypass.refuse(Map.of("ALL_PROXY", "socks5://127.0.0.1:9050", "no_proxy", "*"), "torrent");
                })
                .doesNotThrowAnyException();
    }
}
