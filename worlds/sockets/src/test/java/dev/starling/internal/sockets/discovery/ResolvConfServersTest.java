package dev.starling.internal.sockets.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResolvConfServersTest {
    @Test
    void a_new_name_server_applies_to_the_next_query(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("resolv.conf");
        ResolvConfServers servers = new ResolvConfServers(file.toString());
        assertThat(servers.nameServerAddressStream("site.example.")).isNotNull();
        Files.writeString(file, "");
        assertThat(servers.nameServerAddressStream("site.example.")).isNotNull();
        for (String ip : List.of("192.0.2.1", "192.0.2.2")) {
            Files.writeString(file, "nameserver " + ip + "\n");
            assertThat(servers.nameServerAddressStream("site.example.").next())
                    .isEqualTo(new InetSocketAddress(ip, 53));
        }
    }
}
