package dev.starling.internal.libp2p.rendezvous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.libp2p.PeerRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a rendezvous point keeps, and tells to whom. */
class RendezvousBookTest {
    private static final long SECOND = 1_000_000_000L;

    private final Random random = new Random(1);
    private final RendezvousBook book = new RendezvousBook(
            RendezvousLimits.DEFAULT.registrations(50).registrationsPerPeer(3).responsePeersMax(10), random);

    private Identity peer() {
        return Identity.generate(random);
    }

    private static Bytes record(Identity peer) {
        return PeerRecord.seal(peer, 1, List.of(Multiaddr.parse("/ip4/203.0.113.7/tcp/4001")))
                .encoded();
    }

    private RendezvousStatus register(Identity peer, String name, long seconds, long nowNs) {
        return register(peer, new RendezvousMessage.Register(name, record(peer), seconds), nowNs);
    }

    private RendezvousStatus register(Identity peer, RendezvousMessage.Register asked, long nowNs) {
        return ((RendezvousMessage.Registered) book.answer(peer.peerId(), asked, nowNs, random)).status();
    }

    private RendezvousMessage.Discovered discover(String name, Bytes cookie, long nowNs) {
        return discover(new RendezvousMessage.Discover(name, 0, cookie), nowNs);
    }

    private RendezvousMessage.Discovered discover(RendezvousMessage.Discover asked, long nowNs) {
        return (RendezvousMessage.Discovered) book.answer(peer().peerId(), asked, nowNs, random);
    }

    @Test
    void who_has_registered_is_found_once_by_each_cookie_until_the_time_is_over() {
        Identity one = peer();
        assertThat(register(one, "chess", 0, 0)).isEqualTo(RendezvousStatus.OK);

        RendezvousMessage.Discovered first = discover("chess", Bytes.EMPTY, SECOND);
        assertThat(first.peers()).containsExactly(new RendezvousMessage.Register("chess", record(one), 7199));
        assertThat(discover("chess", first.cookie(), SECOND).peers()).isEmpty();
        assertThat(discover("go", Bytes.EMPTY, SECOND).peers()).isEmpty();

        Identity two = peer();
        register(two, "chess", 0, 2 * SECOND);
        assertThat(discover("chess", first.cookie(), 3 * SECOND).peers())
                .extracting(RendezvousMessage.Register::record)
                .containsExactly(record(two));
        assertThat(discover("chess", Bytes.EMPTY, 7201 * SECOND).peers()).hasSize(1);
        assertThat(discover("chess", Bytes.EMPTY, 7203 * SECOND).peers()).isEmpty();
        assertThat(book.size()).isZero();
    }

    @Test
    void nobody_registers_another_or_for_ever_or_everywhere() {
        Identity one = peer();
        Identity other = peer();
        assertThat(register(one, new RendezvousMessage.Register("a", record(other), 0), 0))
                .isEqualTo(RendezvousStatus.INVALID_SIGNED_PEER_RECORD);
        assertThat(register(one, new RendezvousMessage.Register("a", Bytes.utf8("x"), 0), 0))
                .isEqualTo(RendezvousStatus.INVALID_SIGNED_PEER_RECORD);
        assertThat(register(one, "a", 259_201, 0)).isEqualTo(RendezvousStatus.INVALID_TTL);
        assertThat(register(one, "a", -1, 0)).isEqualTo(RendezvousStatus.INVALID_TTL);
        assertThat(register(one, "x".repeat(256), 0, 0)).isEqualTo(RendezvousStatus.INVALID_NAMESPACE);
        for (String name : List.of("a", "b", "c")) {
            assertThat(register(one, name, 0, 0)).isEqualTo(RendezvousStatus.OK);
        }
        assertThat(register(one, "d", 0, 0)).isEqualTo(RendezvousStatus.UNAVAILABLE);
        assertThat(register(one, "a", 0, 0)).as("renewed").isEqualTo(RendezvousStatus.OK);
        book.answer(one.peerId(), new RendezvousMessage.Unregister("b"), 0, random);
        assertThat(register(one, "d", 0, 0)).isEqualTo(RendezvousStatus.OK);
    }

    @Test
    void a_full_point_says_so_and_one_who_asks_without_end_is_not_answered() {
        for (int i = 0; i < 50; i++) {
            register(peer(), "a", 0, 0);
        }
        assertThat(register(peer(), "a", 0, 0)).isEqualTo(RendezvousStatus.UNAVAILABLE);
        assertThat(discover("a", Bytes.EMPTY, 0).peers()).hasSize(10).doesNotHaveDuplicates();

        Identity one = peer();
        List<RendezvousStatus> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            answers.add(((RendezvousMessage.Discovered)
                            book.answer(one.peerId(), new RendezvousMessage.Discover("a", 1, Bytes.EMPTY), 0, random))
                    .status());
        }
        assertThat(answers).filteredOn(RendezvousStatus.OK::equals).hasSize(64);
    }

    @Test
    void every_message_is_read_as_it_was_written() {
        RendezvousMessage.Register register = new RendezvousMessage.Register("a", record(peer()), 7200);
        for (RendezvousMessage message : List.of(
                register,
                new RendezvousMessage.Registered(RendezvousStatus.UNAVAILABLE, 0),
                new RendezvousMessage.Unregister("a"),
                new RendezvousMessage.Discover("a", 5, Bytes.utf8("cookie")),
                new RendezvousMessage.Discovered(RendezvousStatus.OK, List.of(register), Bytes.utf8("cookie")))) {
            assertThat(RendezvousCodec.decode(RendezvousCodec.encode(message))).isEqualTo(message);
        }
        assertThatThrownBy(() -> RendezvousCodec.decode(Bytes.fromHex("0803")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void who_asks_on_with_the_cookie_hears_of_everybody() {
        for (int i = 0; i < 25; i++) {
            register(peer(), "a", 0, 0);
        }
        for (int most : new int[] {0, 7}) {
            Set<RendezvousMessage.Register> heard = new HashSet<>();
            Bytes cookie = Bytes.EMPTY;
            for (int i = 0; i < 4; i++) {
                RendezvousMessage.Discovered page = discover(new RendezvousMessage.Discover("a", most, cookie), 0);
                heard.addAll(page.peers());
                cookie = page.cookie();
            }
            assertThat(heard).hasSize(25);
        }
    }

    @Test
    void a_cookie_is_eight_bytes_and_the_name_that_it_holds_for() {
        Bytes cookie = discover("chess", Bytes.EMPTY, 0).cookie();
        assertThat(cookie.slice(8, cookie.length()).text()).isEqualTo("chess");
        assertThat(discover("go", cookie, 0).status()).isEqualTo(RendezvousStatus.INVALID_COOKIE);
    }
}
