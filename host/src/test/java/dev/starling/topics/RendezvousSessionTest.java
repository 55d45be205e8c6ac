package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage.Discover;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage.Register;
import dev.starling.internal.libp2p.rendezvous.RendezvousStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class RendezvousSessionTest {
    private static final Bytes RECORD = Bytes.utf8("record");
    private static final Bytes COOKIE = Bytes.utf8("cookie");

    private final RendezvousSession session = new RendezvousSession();

    private List<RendezvousMessage> exchange(long nowNs, RendezvousStatus registration, RendezvousStatus lookup) {
        List<RendezvousMessage> requests = session.takeRequests(1000, RECORD, nowNs);
        for (RendezvousMessage request : requests) {
            if (request instanceof Register register) {
                session.onRegistered(register, new RendezvousMessage.Registered(registration, 7200), nowNs);
            } else if (request instanceof Discover discover) {
                session.onDiscovered(discover, new RendezvousMessage.Discovered(lookup, List.of(), COOKIE), nowNs);
            }
        }
        return requests;
    }

    private List<RendezvousMessage> look(String name, long nowNs) {
        session.look(name, RECORD, /* poll= */ true, nowNs);
        return exchange(nowNs, RendezvousStatus.OK, RendezvousStatus.OK);
    }

    @Test
    void a_lookup_follows_each_registration_and_polls_continue_with_its_cookie() {
        assertThat(look("a", 0)).containsExactly(new Register("a", RECORD, 0), new Discover("a", 0, Bytes.EMPTY));
        assertThat(look("a", MINUTE)).containsExactly(new Discover("a", 0, COOKIE));
        assertThat(look("a", 60 * MINUTE)).containsExactly(new Register("a", RECORD, 0), new Discover("a", 0, COOKIE));
    }

    @Test
    void a_refresh_requests_all_registrations_again() {
        look("a", 0);

        session.refresh("a");

        assertThat(exchange(SECOND, RendezvousStatus.OK, RendezvousStatus.OK))
                .containsExactly(new Discover("a", 0, Bytes.EMPTY));
    }

    @Test
    void a_refused_registration_backs_off_and_delays_no_other_name() {
        session.look("a", RECORD, /* poll= */ true, 0);
        exchange(0, RendezvousStatus.UNAVAILABLE, RendezvousStatus.OK);
        assertThat(session.isRefused("a")).isTrue();

        assertThat(look("a", SECOND)).containsExactly(new Discover("a", 0, COOKIE));
        for (int i = 0; i < 100; i++) {
            assertThat(look("name " + i, SECOND)).hasSize(2);
        }
        assertThat(look("a", MINUTE)).hasSize(2);
        assertThat(session.isRefused("a")).isFalse();
    }

    @Test
    void a_refused_lookup_causes_a_new_registration_and_slows_all_requests_down() {
        look("a", 0);
        session.look("a", RECORD, /* poll= */ true, MINUTE);
        exchange(MINUTE, RendezvousStatus.OK, RendezvousStatus.UNAVAILABLE);

        assertThat(look("a", 2 * MINUTE)).contains(new Register("a", RECORD, 0));
        for (int i = 0; i < 100; i++) {
            session.look("name " + i, RECORD, /* poll= */ true, 2 * MINUTE);
        }
        assertThat(session.takeRequests(1000, RECORD, 2 * MINUTE)).hasSizeBetween(2, 60);
    }
}
