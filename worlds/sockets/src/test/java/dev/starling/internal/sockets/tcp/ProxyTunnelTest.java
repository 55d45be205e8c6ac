package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.internal.http.LoopbackProxy;
import dev.starling.internal.http.ProxySettings;
import dev.starling.peer.protocol.LinkHandler;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain TCP links through the user's proxy. */
@Timeout(60)
class ProxyTunnelTest implements LinkHandler {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void received(ByteBuffer data) {
        events.add(StandardCharsets.US_ASCII.decode(data).toString());
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {}

    @Override
    public void ended() {}

    @Override
    public void closed(String code, String reason) {}

    private void dial(SocketLinkDriver links, String proxy, String host, Predicate<IpAddress> allowed) {
        ProxySettings proxies = new ProxySettings(Map.of("http_proxy", proxy));
        assertThat(links.dialThroughProxy(proxies, host, 4001, allowed, link -> this, (code, why) -> events.add(why)))
                .isPresent();
    }

    @Test
    void local_and_exempt_hosts_are_dialed_directly() {
        ProxySettings proxies = new ProxySettings(Map.of("ALL_PROXY", "127.0.0.1:1", "no_proxy", "own.test"));
        assertThat(List.of("127.0.0.1", "192.168.1.2", "fd00::1", "localhost", "nas.local", "relay.own.test", "a\r\nb"))
                .allMatch(host -> ProxyTunnel.to(host, 4001, proxies).isEmpty());
        assertThat(List.of("192.0.2.7", "2001:db8::1", "relay.test"))
                .allMatch(host -> ProxyTunnel.to(host, 4001, proxies).isPresent())
                .allMatch(host -> ProxyTunnel.to(host, 4001, ProxySettings.NONE).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("system")
    void a_tunnel_becomes_a_link(boolean epoll) throws Exception {
        try (ServerSocket relay = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                LoopbackProxy proxy = new LoopbackProxy(relay.getLocalPort());
                Ground ground = new Ground(LinkOptions.DEFAULT.epoll(epoll));
                SocketLinkDriver links = ground.links()) {
            dial(links, proxy.url(), "relay.test", ip -> true);
            try (Socket accepted = relay.accept()) {
                accepted.getOutputStream().write('x');
                assertThat(events.take()).isEqualTo("x");
            }
            assertThat(proxy.requests()).containsExactly("CONNECT relay.test:4001 HTTP/1.1");
        }
    }

    @Test
    @Tag("system")
    void a_filtered_address_and_an_invalid_variable_fail_the_dial() throws Exception {
        try (LoopbackProxy proxy = new LoopbackProxy(0);
                Ground ground = new Ground(LinkOptions.DEFAULT);
                SocketLinkDriver links = ground.links()) {
            dial(links, proxy.url(), "192.0.2.7", ip -> false);
            assertThat(events.take()).contains("192.0.2.7, port 4001", "not allowed");
            dial(links, "ftp://127.0.0.1:1", "relay.test", ip -> true);
            assertThat(events.take()).contains("http_proxy", "ftp");
            assertThat(proxy.requests()).isEmpty();
        }
    }
}
