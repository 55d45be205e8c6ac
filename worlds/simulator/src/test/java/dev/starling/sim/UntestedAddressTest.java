package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Peer;
import dev.starling.reach.RelayService;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A public address may be behind a firewall, so a host relies on it only after a dial-back has succeeded. */
final class UntestedAddressTest {
    private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
    private static final Duration SOON = Duration.ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer bootstrap = world.peer(options -> options.srp(false).listen(LISTEN));
    private final Peer relay =
            world.peer(options -> options.srp(false).listen(LISTEN).protocol(new RelayService(RelayLimits.DEFAULT)));

    @AfterEach
    void close() {
        world.close();
    }

    private static boolean hasRelayedAddress(Peer peer) {
        return peer.addresses().stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
    }

    /** Returns a host with an IPv6 address, which no server can test because none has IPv6. */
    private Peer withUntestableAddress() {
        return world.nextNat(NatKind.SYM)
                .peer(options -> options.srp(false)
                        .listen(LISTEN)
                        .announce("/ip6/2a01::7/tcp/4001")
                        .bootstrap(bootstrap.addresses().getFirst().toString()));
    }

    @Test
    void an_untested_address_does_not_make_a_host_reachable() {
        assertThat(withUntestableAddress().awaitReachable(SOON)).isFalse();
    }

    @Test
    void a_host_reserves_at_a_relay_while_its_address_is_untested() {
        Peer peer = withUntestableAddress();
        peer.connect(relay.addresses(), SOON);
        assertThat(peer.awaitReachable(SOON)).isTrue();
        assertThat(hasRelayedAddress(peer)).isTrue();
    }

    @Test
    void a_confirmed_address_ends_that_reservation() {
        Peer peer = world.peer(options -> options.srp(false).listen(LISTEN));
        peer.connect(relay.addresses(), SOON);
        assertThat(world.runUntil(() -> hasRelayedAddress(peer), SOON)).isTrue();
        assertThat(world.runUntil(() -> !hasRelayedAddress(peer), SOON)).isTrue();
        assertThat(peer.awaitReachable(SOON)).isTrue();
    }
}
