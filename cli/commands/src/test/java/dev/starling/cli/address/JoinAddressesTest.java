package dev.starling.cli.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.AddressScope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an invitation tells the other person to bootstrap from. */
final class JoinAddressesTest {
    private static final Multiaddr SEED = Multiaddr.parse("/ip4/11.0.0.1/tcp/9001");
    private static final Multiaddr PUBLIC = Multiaddr.parse("/ip4/11.0.0.2/tcp/4001");
    private static final Multiaddr HOME = Multiaddr.parse("/ip4/10.0.1.2/tcp/4001");
    private static final Multiaddr LOOPBACK = Multiaddr.parse("/ip4/127.0.0.1/tcp/4001");

    @Test
    void a_peer_at_home_repeats_its_public_bootstrap_peer() {
        JoinAddresses join = JoinAddresses.of(List.of(SEED), List.of(HOME, LOOPBACK));
        assertThat(join.options()).isEqualTo("--bootstrap " + SEED);
        assertThat(join.scope()).isEqualTo(AddressScope.INTERNET);
    }

    @Test
    void a_public_peer_adds_its_own_address() {
        assertThat(JoinAddresses.of(List.of(SEED), List.of(HOME, PUBLIC)).addresses())
                .containsExactly(SEED, PUBLIC);
    }

    @Test
    void without_a_public_address_the_scope_says_who_can_join() {
        assertThat(JoinAddresses.of(List.of(LOOPBACK), List.of(LOOPBACK, HOME)))
                .isEqualTo(new JoinAddresses(List.of(HOME), AddressScope.LOCAL_NETWORK));
        assertThat(JoinAddresses.of(List.of(), List.of(LOOPBACK)).scope()).isEqualTo(AddressScope.THIS_MACHINE);
    }
}
