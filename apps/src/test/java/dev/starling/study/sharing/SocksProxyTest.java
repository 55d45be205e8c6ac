package dev.starling.study.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.config.TorrentConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.net.RealWorld;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocols that dial directly, while the process has a SOCKS proxy. */
@Isolated
@Tag("system")
@Timeout(60)
final class SocksProxyTest {
    private static final String PROXY = "starling.env.ALL_PROXY";
    private static final String EXEMPT = "starling.env.no_proxy";

    @BeforeEach
    void setProxy() {
        System.setProperty(PROXY, "socks5h://127.0.0.1:1");
        System.setProperty(EXEMPT, "example.org");
    }

    @AfterEach
    void clearProxy() {
        System.clearProperty(PROXY);
        System.clearProperty(EXEMPT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gnutella --connect", "napster --server"})
    void a_command_refuses_and_names_the_option_that_accepts_direct_connections(String command) {
        Cli.Result refused = new Cli().call((command + " 127.0.0.1:1 --listen 127.0.0.1:0 --search song").split(" "));

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("names a SOCKS proxy", "--bypass-proxy");
    }

    @Test
    void a_torrent_client_opens_only_if_the_caller_accepts_direct_connections() {
        Multiaddr listen = Multiaddr.parse("/ip4/127.0.0.1/tcp/0");
        try (RealWorld world = RealWorld.open()) {
            assertThatThrownBy(() -> TorrentEngine.open(world, listen, TorrentConfig.DEFAULT))
                    .hasMessageContaining("names a SOCKS proxy");
            TorrentEngine.openBypassingProxy(world, listen, TorrentConfig.DEFAULT)
                    .close();
        }
    }
}
