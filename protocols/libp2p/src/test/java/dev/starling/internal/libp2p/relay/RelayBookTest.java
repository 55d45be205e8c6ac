package dev.starling.internal.libp2p.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a relay gives to whom. */
final class RelayBookTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<PeerId> PEERS = Stream.generate(new Random(3)::nextLong)
            .limit(12)
            .map(seed -> Identity.generate(new Random(seed)).peerId())
            .toList();
    private static final Optional<IpAddress> OFFICE = Optional.of(IpAddress.parse("198.51.100.7"));
    private static final Optional<IpAddress> HOME = Optional.of(IpAddress.parse("203.0.113.9"));

    private static RelayBook book(int reservations, int ofIp, int circuits, int ofPeer) {
        return new RelayBook(RelayLimits.DEFAULT
                .reservationSeconds(60)
                .reservations(reservations)
                .reservationsPerIp(ofIp)
                .circuits(circuits)
                .circuitsPerPeer(ofPeer)
                .circuit(CircuitLimit.NONE));
    }

    @Test
    void a_reservation_holds_for_its_time_and_ends_with_the_connection() {
        RelayBook book = book(8, 8, 8, 8);
        assertThat(book.reserve(PEERS.get(0), HOME, 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.reserved(PEERS.get(0), 59 * SECOND)).isTrue();
        assertThat(book.reserved(PEERS.get(0), 61 * SECOND)).isFalse();
        assertThat(book.reserve(PEERS.get(0), HOME, 61 * SECOND)).isEqualTo(RelayStatus.OK);
        book.gone(PEERS.get(0), 62 * SECOND);
        assertThat(book.reserved(PEERS.get(0), 62 * SECOND)).isFalse();
    }

    @Test
    void a_full_relay_refuses_newcomers_and_renews_for_those_it_has() {
        RelayBook book = book(2, 8, 8, 8);
        assertThat(book.reserve(PEERS.get(0), HOME, 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.reserve(PEERS.get(1), HOME, 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.reserve(PEERS.get(2), HOME, 0)).isEqualTo(RelayStatus.RESERVATION_REFUSED);
        assertThat(book.reserve(PEERS.get(0), HOME, 30 * SECOND)).isEqualTo(RelayStatus.OK);
        assertThat(book.reserved(PEERS.get(0), 80 * SECOND)).isTrue();
    }

    @Test
    void one_address_has_its_share_and_leaves_the_rest_to_others() {
        RelayBook book = book(8, 3, 8, 8);
        for (int i = 0; i < 3; i++) {
            assertThat(book.reserve(PEERS.get(i), OFFICE, 0)).isEqualTo(RelayStatus.OK);
        }
        assertThat(book.reserve(PEERS.get(3), OFFICE, 0)).isEqualTo(RelayStatus.RESERVATION_REFUSED);
        assertThat(book.reserve(PEERS.get(4), HOME, 0)).isEqualTo(RelayStatus.OK);
    }

    @Test
    void only_those_with_a_reservation_are_called() {
        RelayBook book = book(8, 8, 8, 8);
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(1), 0)).isEqualTo(RelayStatus.NO_RESERVATION);
        book.reserve(PEERS.get(1), OFFICE, 0);
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(1), 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.circuits()).isEqualTo(1);
    }

    @Test
    void one_peer_cannot_take_all_connections() {
        RelayBook book = book(8, 8, 8, 2);
        List.of(1, 2, 3).forEach(i -> book.reserve(PEERS.get(i), HOME, 0));
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(1), 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(2), 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(3), 0)).isEqualTo(RelayStatus.RESOURCE_LIMIT_EXCEEDED);
        assertThat(book.open(PEERS.get(4), OFFICE, PEERS.get(3), 0)).isEqualTo(RelayStatus.OK);
        book.closed(PEERS.get(0), PEERS.get(1));
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(3), 0)).isEqualTo(RelayStatus.OK);
    }

    @Test
    void who_asks_without_end_is_refused_until_time_has_passed() {
        RelayBook book = book(8, 8, 1000, 16);
        book.reserve(PEERS.get(1), OFFICE, 0);
        int served = 0;
        while (book.open(PEERS.get(0), HOME, PEERS.get(1), 0) == RelayStatus.OK) {
            served++;
            book.closed(PEERS.get(0), PEERS.get(1));
        }
        assertThat(served).isEqualTo(128);
        assertThat(book.reserve(PEERS.get(0), HOME, 0))
                .as("calls cost no place")
                .isEqualTo(RelayStatus.OK);
        assertThat(book.open(PEERS.get(2), HOME, PEERS.get(1), 0)).isEqualTo(RelayStatus.OK);
        book.reserve(PEERS.get(1), OFFICE, 121 * SECOND);
        assertThat(book.open(PEERS.get(0), HOME, PEERS.get(1), 121 * SECOND)).isEqualTo(RelayStatus.OK);
    }

    @Test
    void a_full_office_gets_its_places_and_keeps_them() {
        RelayBook book = book(512, 300, 8, 8);
        Random random = new Random(4);
        List<PeerId> office = Stream.generate(() -> Identity.generate(random).peerId())
                .limit(300)
                .toList();
        for (long seconds = 0; seconds < 1800; seconds += 30) {
            for (PeerId peer : office) {
                assertThat(book.reserve(peer, OFFICE, seconds * SECOND)).isEqualTo(RelayStatus.OK);
            }
        }
    }

    @Test
    void neither_the_addresses_of_one_ipv6_network_nor_moving_there_gives_more_places() {
        RelayBook book = book(8, 1, 8, 8);
        Optional<IpAddress> beside = Optional.of(IpAddress.parse("2001:db8::2"));
        book.reserve(PEERS.get(0), Optional.of(IpAddress.parse("2001:db8::1")), 0);
        assertThat(book.reserve(PEERS.get(1), beside, 0)).isEqualTo(RelayStatus.RESERVATION_REFUSED);
        assertThat(book.reserve(PEERS.get(1), HOME, 0)).isEqualTo(RelayStatus.OK);
        assertThat(book.reserve(PEERS.get(1), beside, 0)).isEqualTo(RelayStatus.RESERVATION_REFUSED);
    }
}
