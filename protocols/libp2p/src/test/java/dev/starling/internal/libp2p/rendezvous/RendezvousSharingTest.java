package dev.starling.internal.libp2p.rendezvous;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.rendezvous.RendezvousBook.Shortage;
import dev.starling.libp2p.PeerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A rendezvous point shares its capacity fairly, and its work follows changes. */
class RendezvousSharingTest {
    private final Random random = new Random(1);
    private final List<Shortage> shortages = new ArrayList<>();
    private final RendezvousBook book = new RendezvousBook(
            RendezvousLimits.DEFAULT
                    .registrations(10)
                    .registrationsPerPeer(100)
                    .ttlSeconds(7200, 7200)
                    .responsePeersMax(10),
            random,
            shortages::add);
    private final Identity first = Identity.generate(random);
    private final Identity second = Identity.generate(random);

    private static Bytes record(Identity peer, int sequence) {
        return PeerRecord.seal(peer, sequence, List.of(Multiaddr.parse("/ip4/203.0.113.7/tcp/4001")))
                .encoded();
    }

    private boolean register(Identity peer, String name, Bytes record) {
        return book.answer(peer.peerId(), new RendezvousMessage.Register(name, record, 0), 0, random)
                .equals(new RendezvousMessage.Registered(RendezvousStatus.OK, 7200));
    }

    private int registerMany(Identity peer, int names) {
        Bytes record = record(peer, 1);
        int accepted = 0;
        for (int i = 0; i < names; i++) {
            accepted += register(peer, "name " + i, record) ? 1 : 0;
        }
        return accepted;
    }

    private RendezvousMessage.Discovered discover(String name, Bytes cookie) {
        return (RendezvousMessage.Discovered)
                book.answer(second.peerId(), new RendezvousMessage.Discover(name, 0, cookie), 0, random);
    }

    @Test
    void a_full_point_evicts_from_the_peer_with_the_most_registrations_until_the_shares_are_equal() {
        assertThat(registerMany(first, 10)).isEqualTo(10);

        assertThat(registerMany(second, 6)).isEqualTo(5);

        assertThat(book.size()).isEqualTo(10);
        assertThat(shortages).filteredOn(Shortage.EVICTED::equals).hasSize(5);
        assertThat(shortages.getLast()).isEqualTo(Shortage.FULL);
    }

    @Test
    void the_next_lookup_tells_a_peer_that_its_registration_was_evicted() {
        registerMany(second, 10);
        registerMany(first, 1);

        assertThat(discover("name 8", Bytes.EMPTY).status()).isEqualTo(RendezvousStatus.OK);
        assertThat(discover("name 9", Bytes.EMPTY).status()).isEqualTo(RendezvousStatus.UNAVAILABLE);
        assertThat(discover("name 9", Bytes.EMPTY).status()).isEqualTo(RendezvousStatus.OK);
    }

    @Test
    void a_client_with_a_cookie_gets_a_renewed_registration_only_if_its_record_has_changed() {
        registerMany(first, 2);
        Bytes cookie = discover("name 1", Bytes.EMPTY).cookie();

        registerMany(first, 2);
        assertThat(discover("name 1", cookie).peers()).isEmpty();

        register(first, "name 0", record(first, 2));
        register(first, "name 1", record(first, 2));
        assertThat(discover("name 1", cookie).peers())
                .extracting(RendezvousMessage.Register::record)
                .containsExactly(record(first, 2));
    }

    @Test
    void a_peer_can_cause_only_64_signature_checks_at_once() {
        for (int sequence = 1; sequence <= 64; sequence++) {
            assertThat(register(first, "name", record(first, sequence))).isTrue();
        }

        assertThat(register(first, "name", record(first, 65))).isFalse();
        assertThat(register(first, "another name", record(first, 64))).isTrue();
        assertThat(shortages).containsExactly(Shortage.RATE);
    }

    @Test
    void removing_a_peer_removes_only_its_registrations() {
        registerMany(first, 3);
        registerMany(second, 2);

        book.removePeer(first.peerId(), 0);

        assertThat(book.size()).isEqualTo(2);
    }
}
