package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException.Code;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DnsLinkTest extends SimulatedPeers {
    private static final String FIRST = "/ipfs/QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH";
    private static final String SECOND = "/ipfs/bafkqaaa";
    private static final IpfsPath SITE = IpfsPath.ofDomain("site.example");

    private final Ipfs ipfs = start(newPeer(), DIRECT);

    private void publish(String... records) {
        world.dns().txtRecords("_dnslink.site.example", records);
    }

    @Test
    void records_are_followed_with_their_paths_and_other_records_are_ignored() {
        publish("v=spf1 -all", "dnslink=/hyper/abc", "dnslink=/ipfs/broken", "dnslink=/ipns/host.example/b");
        world.dns().txtRecords("_dnslink.host.example", "dnslink=" + FIRST + "/a");
        assertThat(ipfs.resolveName(SITE.resolve("c"))).hasToString(FIRST + "/a/b/c");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 60, 600})
    void a_record_is_cached_for_its_ttl(int seconds) {
        world.dns().txtTtl(Duration.ofSeconds(seconds));
        publish("dnslink=" + FIRST);
        assertThat(ipfs.resolveName(SITE)).hasToString(FIRST);
        publish("dnslink=" + SECOND);
        world.sleep(Duration.ofSeconds(seconds - 1));
        assertThat(ipfs.resolveNameWithTtl(SITE))
                .isEqualTo(new ResolvedName(IpfsPath.parse(FIRST), Duration.ofSeconds(1)));
        world.sleep(Duration.ofSeconds(1));
        assertThat(ipfs.resolveName(SITE)).hasToString(SECOND);
    }

    @Test
    void a_missing_an_ambiguous_a_malformed_and_a_circular_record_have_their_own_errors() {
        assertFails(Code.NOT_FOUND, "site.example has no DNSLink", () -> ipfs.resolveName(SITE));
        publish("dnslink=" + FIRST, "dnslink=" + SECOND);
        assertFails(Code.PROTOCOL, "2 different DNSLink records", () -> ipfs.resolveName(SITE));
        publish("dnslink=/ipfs/broken");
        assertFails(Code.PROTOCOL, "points to \"/ipfs/broken\"", () -> ipfs.resolveName(SITE));
        publish("dnslink=/ipns/site.example");
        assertFails(Code.TOO_LARGE, "in a loop", () -> ipfs.resolveName(SITE));
    }

    @Test
    void a_silent_name_server_is_asked_again_until_the_timeout() {
        world.dns().dropQueries("_dnslink.site.example");
        assertFails(Code.TIMEOUT, "no name server has answered", () -> ipfs.resolveName(SITE));
        assertThat(world.elapsed()).isBetween(TIMEOUT, TIMEOUT.plusSeconds(1));
        assertThat(world.dns().queryCount()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"my-site.example.org", "My-Site.Example.ORG.", "my--site-example-org"})
    void a_domain_has_one_normal_form(String name) {
        IpfsPath path = IpfsPath.parse("/ipns/" + name + "/a");
        assertThat(path).hasToString("/ipns/my-site.example.org/a");
        assertThat(path.dnsLabel()).contains("my--site-example-org");
    }

    @Test
    void an_international_name_is_converted_and_a_malformed_one_is_refused() {
        assertThat(IpfsPath.ofDomain("bücher.example").domain()).contains("xn--bcher-kva.example");
        assertThatThrownBy(() -> IpfsPath.parse("/ipns/a..b")).hasMessageContaining("is not a domain name");
        assertThatThrownBy(() -> IpfsPath.parse("/ipns/a b.example")).hasMessageContaining("is not a domain name");
    }
}
