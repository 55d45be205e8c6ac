package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An outbound-only peer holds connections to relays and bootstrap peers only while it needs them. */
final class OutboundOnlyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RELEASE = Duration.ofSeconds(10);
    private static final String ECHO = "/echo/1.0.0";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer bootstrap = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer relay = world.peer(options -> options.srp(false)
            .listen("/ip4/0.0.0.0/tcp/4001")
            .bootstrap(bootstrap.addresses().getFirst().toString())
            .protocol(new RelayService(RelayLimits.DEFAULT)));

    OutboundOnlyTest() {
        List.of(bootstrap, relay)
                .forEach(peer -> Dht.on(peer, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.SERVER)));
        world.run(Duration.ofSeconds(5));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Peer behind(NatKind nat, boolean outboundOnly) {
        Peer peer = world.nextNat(nat)
                .peer(options -> options.srp(false)
                        .outboundOnly(outboundOnly)
                        .bootstrap(bootstrap.addresses().getFirst().toString()));
        Dht.on(peer, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.CLIENT));
        return peer;
    }

    private Peer server(NatKind nat) {
        Peer server = behind(nat, false);
        server.handle(ECHO, stream -> {
            for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                stream.write(part);
            }
        });
        assertThat(server.awaitReachable(TIMEOUT)).isTrue();
        world.run(Duration.ofSeconds(2));
        return server;
    }

    private static boolean holdsOnlyDirectConnections(Peer caller, Peer server) {
        return !caller.connections().isEmpty()
                && caller.connections().stream()
                        .allMatch(one -> one.remote().equals(server.peerId()) && !one.relayed());
    }

    private static boolean isConnected(Peer caller, Peer other) {
        return caller.connections().stream().anyMatch(one -> one.remote().equals(other.peerId()));
    }

    private Peer releasedCallerOf(Peer server) {
        Peer caller = behind(NatKind.PRC, true);
        caller.connect(server.peerId(), TIMEOUT);
        assertThat(world.runUntil(() -> holdsOnlyDirectConnections(caller, server), RELEASE))
                .as("%s", caller.connections())
                .isTrue();
        return caller;
    }

    @Test
    void a_direct_path_releases_all_other_connections_for_good() {
        Peer server = server(NatKind.PRC);
        Peer caller = releasedCallerOf(server);
        long rounds = caller.status().counters().get("bootstrap.rounds");
        world.run(Duration.ofMinutes(11));
        assertThat(world.runUntil(() -> holdsOnlyDirectConnections(caller, server), RELEASE))
                .isTrue();
        assertThat(caller.status().counters()).containsEntry("bootstrap.rounds", rounds);
    }

    @Test
    void a_relayed_path_releases_nothing() {
        Peer server = server(NatKind.SYM);
        Peer caller = behind(NatKind.SYM, true);
        Connection connection = caller.connect(server.peerId(), TIMEOUT);
        world.run(RELEASE);
        assertThat(connection.isOpen()).isTrue();
        assertThat(isConnected(caller, bootstrap)).isTrue();
    }

    @Test
    void a_stream_that_began_on_the_relay_keeps_it() {
        Peer server = server(NatKind.PRC);
        Peer caller = behind(NatKind.PRC, true);
        Stream stream = caller.connect(server.peerId(), TIMEOUT).open(TIMEOUT, ECHO);
        assertThat(stream.connection().relayed()).isTrue();
        assertThat(world.runUntil(() -> !isConnected(caller, bootstrap), RELEASE))
                .isTrue();
        stream.write(new byte[] {7});
        assertThat(stream.readExactly(1)).containsExactly(7);
    }

    @Test
    @StillUses(
            accounts = {StillUses.OPEN_STREAM, StillUses.UNREAD_DATA},
            reason = "the echo is never read")
    void a_silent_path_brings_back_the_relay_and_the_bootstrap_peer_at_once() {
        Peer server = server(NatKind.PRC);
        Peer caller = releasedCallerOf(server);
        Stream stream = caller.connect(server.peerId(), TIMEOUT).open(TIMEOUT, ECHO);
        world.host(server).disconnect(Duration.ofSeconds(5));
        stream.write(new byte[1]);
        assertThat(world.runUntil(
                        () -> isConnected(caller, relay) && isConnected(caller, bootstrap), Duration.ofSeconds(3)))
                .isTrue();
        assertThat(world.runUntil(() -> holdsOnlyDirectConnections(caller, server), Duration.ofMinutes(1)))
                .isTrue();
    }

    @Test
    void a_further_peer_is_found_after_the_release() {
        Peer other = server(NatKind.PRC);
        Peer caller = releasedCallerOf(server(NatKind.PRC));
        assertThat(caller.connect(other.peerId(), Duration.ofSeconds(5)).remote())
                .isEqualTo(other.peerId());
    }
}
