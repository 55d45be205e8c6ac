package dev.starling.internal.webrtc.ice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.internal.libp2p.discovery.wire.DnsEncoder;
import dev.starling.internal.libp2p.discovery.wire.DnsMessage;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MdnsResolverTest implements MdnsResolver.Listener {
    private static final String UUID = "0b7a3a0c-1111-4222-8333-444455556666";

    private final MdnsResolver resolver = new MdnsResolver(this);
    private final List<Optional<MdnsResolver.Answer>> results = new ArrayList<>();
    private final List<Long> queriesMs = new ArrayList<>();
    private final List<String> counted = new ArrayList<>();
    private String lastQuery = "";
    private long nowNs;

    MdnsResolverTest() {
        resolver.attach(1, List.of(new Subnet(IpAddress.parse("10.0.0.2"), 24)));
        resolver.resolve(UUID + ".local", results::add);
    }

    @Override
    public void multicast(int link, byte[] datagram) {
        queriesMs.add(nowNs / 1_000_000);
        lastQuery = Bytes.wrap(datagram).hex();
    }

    @Override
    public void count(String name) {
        counted.add(name);
    }

    private void runUntilIdle() {
        while (resolver.deadlineNs() != Env.NEVER) {
            nowNs = Math.max(nowNs, resolver.deadlineNs());
            resolver.tick(nowNs);
        }
    }

    private void respond(int link, String from, int ttlS, String addresses) {
        List<DnsRecord> records = Arrays.stream(addresses.split(" "))
                .<DnsRecord>map(
                        ip -> new DnsRecord.Address(DnsName.of(UUID + ".local"), ttlS, true, IpAddress.parse(ip)))
                .toList();
        resolver.receive(link, IpAddress.parse(from), DnsEncoder.encode(DnsMessage.response(records, List.of())));
    }

    @Test
    void a_name_is_queried_three_times_and_given_up_after_five_seconds() {
        runUntilIdle();

        assertThat(queriesMs).containsExactly(0L, 1000L, 3000L);
        assertThat(lastQuery)
                .isEqualTo("000000000001000000000000" + "24" + Bytes.utf8(UUID).hex() + "056c6f63616c00" + "00010001");
        assertThat(nowNs).isEqualTo(5_000_000_000L);
        assertThat(results).containsExactly(Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"1, 10.0.0.3, 10.0.0.3, false", "1, 10.0.0.3, 10.0.0.2, true", "2, fe80::3, fd00::3, false"})
    void the_first_response_of_a_neighbour_resolves_the_name(int link, String from, String ip, boolean own) {
        resolver.attach(2, List.of(new Subnet(IpAddress.parse("fd00::2"), 64)));
        respond(link, from, 120, ip);
        respond(1, "10.0.0.4", 120, "10.0.0.4");

        assertThat(results)
                .containsExactly(Optional.of(new MdnsResolver.Answer(IpAddress.parse(ip), IpAddress.parse(from), own)));
    }

    @ParameterizedTest
    @CsvSource({
        "11.0.0.3, 10.0.0.3, mdns-not-local",
        "10.0.0.3, 127.0.0.1, mdns-bad-address",
        "10.0.0.3, 10.0.1.3, mdns-bad-address",
        "10.0.0.3, 10.0.0.3 10.0.0.4, mdns-bad-address"
    })
    void a_response_must_come_from_the_link_and_name_one_address_on_it(String from, String addresses, String counter) {
        respond(1, from, 120, addresses);

        assertThat(results).isEmpty();
        assertThat(counted).containsExactly(counter);
    }

    @Test
    void a_goodbye_and_a_malformed_message_resolve_nothing() {
        respond(1, "10.0.0.3", 0, "10.0.0.3");
        resolver.receive(1, IpAddress.parse("10.0.0.3"), new byte[5]);

        assertThat(results).isEmpty();
        assertThat(counted).containsExactly("mdns-malformed");
    }

    @Test
    void lookups_are_limited_and_their_queries_are_paced() {
        for (int i = 0; i < 64; i++) {
            resolver.resolve(i + ".local", results::add);
        }
        runUntilIdle();

        assertThat(counted).containsExactly("mdns-too-many-lookups");
        assertThat(results).hasSize(65);
        assertThat(queriesMs).hasSize(3 * 64).filteredOn(ms -> ms < 1000).hasSize(20);
    }
}
