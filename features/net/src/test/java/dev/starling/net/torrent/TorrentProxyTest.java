package dev.starling.net.torrent;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A torrent client and the proxy variables. */
final class TorrentProxyTest {
    @Test
    void a_socks_proxy_is_never_bypassed_silently() {
        assertThatThrownBy(() -> TorrentOptions.refuseIfProxied(Map.of("ALL_PROXY", "socks5h://127.0.0.1:9050")))
                .hasMessageContaining("ALL_PROXY");
    }

    @Test
    void a_proxy_for_http_or_for_no_host_is_no_obstacle() {
        assertThatCode(() -> {
                    TorrentOptions.refuseIfProxied(Map.of("https_proxy", "http://127.0.0.1:3128"));
                    TorrentOptions.refuseIfProxied(Map.of("ALL_PROXY", "socks5://127.0.0.1:9050", "no_proxy", "*"));
                })
                .doesNotThrowAnyException();
    }
}
