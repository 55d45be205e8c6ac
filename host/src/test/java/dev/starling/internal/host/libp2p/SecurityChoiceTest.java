package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever the other side speaks, one connection is enough to find out. */
@Timeout(60)
class SecurityChoiceTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String ADDRESS = "/ip4/127.0.0.1/tcp/99";

    private final MemoryNet net = new MemoryNet();
    private final Libp2pHost dialer = net.host(1, options -> options.security(List.of("noise", "tls")));
    private final List<ConnectionEvent> seen = new CopyOnWriteArrayList<>();

    @AfterEach
    void nothing_failed_on_the_way() {
        net.close();
        assertThat(net.failures()).isEmpty();
    }

    private Libp2pHost listener(String... security) {
        Libp2pHost host =
                net.host(2, options -> options.security(List.of(security)).listen(ADDRESS));
        host.onEvent(seen::add);
        return host;
    }

    private Connection connect() {
        return dialer.connect(Optional.empty(), List.of(Multiaddr.parse(ADDRESS)), true, SOON);
    }

    private long refused() {
        return seen.stream().filter(ConnectionEvent.Refused.class::isInstance).count();
    }

    /** js-libp2p lets five new connections a second in from one address. */
    @Test
    void a_peer_that_speaks_only_our_second_choice_costs_one_connection_each_time() {
        listener("tls");
        for (int i = 0; i < 4; i++) {
            assertThat(connect().security()).isEqualTo("/tls/1.0.0");
        }
        assertThat(refused()).isZero();
    }

    @Test
    void who_speaks_something_else_than_before_is_asked_for_all_and_remembered_anew() {
        Libp2pHost before = listener("tls");
        assertThat(connect().security()).isEqualTo("/tls/1.0.0");
        before.close();
        listener("noise");
        assertThat(connect().security()).isEqualTo("/noise");
        assertThat(refused()).isEqualTo(1);
        assertThat(connect().security()).isEqualTo("/noise");
        assertThat(refused()).isEqualTo(1);
    }

    /** Some systems throw away what has come when the connection is reset, and with it the refusal. */
    @Test
    void what_led_to_a_reset_is_not_proposed_alone_again() {
        Libp2pHost before = listener("tls");
        assertThat(connect().security()).isEqualTo("/tls/1.0.0");
        before.close();
        AtomicBoolean welcome = new AtomicBoolean();
        Libp2pHost after = net.host(
                2,
                options -> options.security(List.of("noise"))
                        .listen(ADDRESS)
                        .gate((address, peer, outbound) -> welcome.get()));
        after.onEvent(seen::add);
        // The timeout ends before a reset would be retried.
        assertThatThrownBy(() -> dialer.connect(
                        Optional.empty(), List.of(Multiaddr.parse(ADDRESS)), true, Duration.ofSeconds(1)))
                .isInstanceOf(PeerException.class);
        welcome.set(true);
        long refusedBefore = refused();
        assertThat(connect().security()).isEqualTo("/noise");
        assertThat(refused()).isEqualTo(refusedBefore);
    }
}
