package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What others may leave with a member, and how long it stays. */
final class KeptForOthersTest {
    private static final KadKey SELF = KadKey.of(Town.id(-1).bytes());
    private static final long MINUTE = 60_000_000_000L;
    private static final KadPeer PROVIDER =
            new KadPeer(Town.id(1), List.of(Multiaddr.parse("/ip4/198.51.100.7/tcp/4001")));

    private static KadConfig.Store limits(int valueBytes, int valuesOfSender, int providers, int ofSender, int ofKey) {
        return KadConfig.DEFAULT
                .store()
                .recordTtlNs(48 * 60 * MINUTE)
                .addressTtlNs(30 * MINUTE)
                .valueBytesMax(valueBytes)
                .valuesPerSender(valuesOfSender)
                .providersMax(providers)
                .providersPerSender(ofSender)
                .providersPerKey(ofKey);
    }

    private static KadRecord record(int number) {
        return new KadRecord(Bytes.utf8("/free/" + number), Bytes.wrap(new byte[100]), "");
    }

    @Test
    void a_sender_has_its_share_of_the_values() {
        ValueStore values = new ValueStore(SELF, limits(1 << 20, 5, 0, 0, 1));
        IntStream.range(0, 100).forEach(i -> values.put(record(i), Town.id(1), 0));
        assertThat(values.size()).isEqualTo(5);
        assertThat(values.put(record(1000), Town.id(2), 0)).isTrue();
        // What it has left before can be renewed.
        assertThat(values.put(record(0), Town.id(1), 0)).isTrue();
    }

    @Test
    void where_there_is_no_room_what_is_closest_stays() {
        ValueStore values = new ValueStore(SELF, limits(2000, 1000, 0, 0, 1));
        IntStream.range(0, 500).forEach(i -> values.put(record(i), Town.id(i), 0));
        assertThat(values.size()).isBetween(15, 20);
        List<Integer> closest = IntStream.range(0, 500)
                .boxed()
                .sorted((a, b) -> SELF.compareDistance(
                        KadKey.of(record(a).key()), KadKey.of(record(b).key())))
                .toList();
        closest.subList(0, 15)
                .forEach(i -> assertThat(values.get(record(i).key(), 0)).isPresent());
    }

    @Test
    void values_go_after_two_days() {
        ValueStore values = new ValueStore(SELF, limits(2000, 10, 0, 0, 1));
        values.put(record(1), Town.id(1), 0);
        assertThat(values.get(record(1).key(), 48 * 60 * MINUTE - 1)).isPresent();
        assertThat(values.get(record(1).key(), 48 * 60 * MINUTE)).isEmpty();
        values.sweep(48 * 60 * MINUTE);
        assertThat(values.size()).isZero();
    }

    @Test
    void a_provider_s_addresses_are_told_for_half_an_hour() {
        ProviderStore providers = new ProviderStore(SELF, limits(0, 0, 10, 10, 10), 10);
        Bytes key = Bytes.utf8("key");
        providers.add(key, PROVIDER, Optional.empty(), 0);
        assertThat(providers.of(key, 29 * MINUTE).getFirst().addresses()).hasSize(1);
        assertThat(providers.of(key, 31 * MINUTE).getFirst().addresses()).isEmpty();
        assertThat(providers.of(key, 48 * 60 * MINUTE)).isEmpty();
        providers.sweep(48 * 60 * MINUTE);
        assertThat(providers.size()).isZero();
    }

    @Test
    void providers_have_limits_by_sender_by_key_by_network_and_in_all() {
        ProviderStore providers = new ProviderStore(SELF, limits(0, 0, 60, 20, 10), 3);
        IntStream.range(0, 100).forEach(i -> providers.add(Bytes.utf8("k" + i), PROVIDER, Optional.empty(), 0));
        assertThat(providers.size()).isEqualTo(20);
        Bytes key = Bytes.utf8("popular");
        Optional<IpAddress> network = Optional.of(IpAddress.ofIpv4(0x0b000000));
        IntStream.range(100, 200).forEach(i -> providers.add(key, new KadPeer(Town.id(i), List.of()), network, 0));
        assertThat(providers.of(key, 0)).hasSize(3);
        IntStream.range(200, 300)
                .forEach(i -> providers.add(key, new KadPeer(Town.id(i), List.of()), Optional.empty(), 0));
        assertThat(providers.of(key, 0)).hasSize(10);
        IntStream.range(300, 900)
                .forEach(i ->
                        providers.add(Bytes.utf8("x" + i), new KadPeer(Town.id(i), List.of()), Optional.empty(), 0));
        assertThat(providers.size()).isEqualTo(60);
    }

    @Test
    void the_latest_provider_of_a_network_takes_the_place_of_its_first_and_is_named_first() {
        ProviderStore providers = new ProviderStore(SELF, limits(0, 0, 60, 20, 10), 3);
        Bytes key = Bytes.utf8("popular");
        Optional<IpAddress> network = Optional.of(IpAddress.ofIpv4(0x0b000000));
        IntStream.range(0, 5).forEach(i -> providers.add(key, new KadPeer(Town.id(i), List.of()), network, i));
        assertThat(providers.of(key, 5)).extracting(KadPeer::id).containsExactly(Town.id(4), Town.id(3), Town.id(2));
    }

    @Test
    void a_provider_has_a_kibibyte_for_its_addresses() {
        ProviderStore providers = new ProviderStore(SELF, limits(0, 0, 10, 10, 10), 10);
        Bytes key = Bytes.utf8("key");
        List<Multiaddr> addresses = IntStream.range(1, 17)
                .mapToObj(i -> Multiaddr.parse("/dns4/" + "long.".repeat(45) + "example/tcp/" + i))
                .toList();
        providers.add(key, new KadPeer(Town.id(1), addresses), Optional.empty(), 0);
        assertThat(providers.of(key, 0).getFirst().addresses()).hasSize(4);
    }
}
