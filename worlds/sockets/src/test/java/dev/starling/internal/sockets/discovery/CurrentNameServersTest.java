package dev.starling.internal.sockets.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.resolver.dns.DnsServerAddressStream;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CurrentNameServersTest {
    @Test
    void each_query_gets_the_servers_of_the_current_network() {
        AtomicReference<String> urls = new AtomicReference<>("dns://192.0.2.1");
        CurrentNameServers servers = new CurrentNameServers(urls::get);
        assertThat(servers.nameServerAddressStream("example.org").next())
                .isEqualTo(new InetSocketAddress("192.0.2.1", 53));

        urls.set("dns://[2001:db8::1]:5353 dns://[broken dns://198.51.100.1");
        DnsServerAddressStream later = servers.nameServerAddressStream("example.org");
        assertThat(later.size()).isEqualTo(2);
        assertThat(later.next()).isEqualTo(new InetSocketAddress("2001:db8::1", 5353));
    }

    @Test
    void the_jdk_names_the_servers_of_this_machine() {
        assertThat(CurrentNameServers.ofSystem()).startsWith("dns://");
    }
}
