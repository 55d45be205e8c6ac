package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RememberedPeersFileTest {
    private static final Multiaddr NODE =
            Multiaddr.parse("/ip4/192.0.2.1/tcp/4001/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq");

    private final Path home;

    RememberedPeersFileTest(@TempDir Path home) {
        this.home = home;
    }

    private RememberedPeersFile file(String... bootstrap) {
        return new RememberedPeersFile(
                new UserFolders(home, home),
                Stream.of(bootstrap).map(Multiaddr::parse).toList());
    }

    @Test
    void only_the_same_bootstrap_list_gets_the_addresses() {
        file("/dnsaddr/a.example", "/dnsaddr/b.example").write(List.of(NODE));
        assertThat(file("/dnsaddr/b.example", "/dnsaddr/a.example").read()).containsExactly(NODE);
        assertThat(file("/dnsaddr/a.example").read()).isEmpty();
    }

    @Test
    void an_address_without_a_peer_id_and_a_damaged_line_are_ignored() throws IOException {
        file("/dnsaddr/a.example").write(List.of(NODE));
        try (Stream<Path> files = Files.list(home.resolve("bootstrap.d"))) {
            Files.writeString(files.toList().getFirst(), "/ip4/192.0.2.2/tcp/1\n" + NODE + "\n/ip4/19");
        }
        assertThat(file("/dnsaddr/a.example").read()).containsExactly(NODE);
    }
}
