package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A peer is connected with by its id alone, where somebody can say how it is reached. */
final class PeerSearchTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(21);
    private final Peer relay = world.peer(options -> options.srp(false)
            .listen("/ip4/0.0.0.0/tcp/4001")
            .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));

    @AfterEach
    void close() {
        world.close();
    }

    private Peer atHome() {
        world.nextNat(NatKind.PRC);
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(relay.addresses().getFirst().toString()));
    }

    private Peer reachable() {
        Peer peer = atHome();
        assertThat(world.runUntil(
                        () -> peer.addresses().stream()
                                .anyMatch(address -> address.toString().contains("/p2p-circuit")),
                        SOON))
                .isTrue();
        return peer;
    }

    private static Multiaddr justId(PeerId id) {
        return Multiaddr.parse("/p2p/" + id);
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the stream stays open")
    void by_a_relay_that_both_know_even_before_one_is_connected_with_it() {
        Peer one = reachable();
        one.handle("/echo/1", stream -> stream.write(stream.readAll(100)));
        Peer two = atHome();
        assertThat(two.connections()).isEmpty();

        Connection connection = two.connect(List.of(justId(one.peerId())), SOON);

        assertThat(connection.remote()).isEqualTo(one.peerId());
        assertThat(two.open(one.peerId(), "/echo/1").connection().remote()).isEqualTo(one.peerId());
    }

    @Test
    void by_a_relay_where_the_known_address_is_an_old_one() {
        Peer one = reachable();
        Peer two = atHome();
        ProtocolHost.of(two)
                .withPeerBook(book -> book.learned(
                        one.peerId(),
                        List.of(Multiaddr.parse("/ip4/198.51.100.77/tcp/9")),
                        java.util.Optional.empty(),
                        0));

        assertThat(two.connect(List.of(justId(one.peerId())), Duration.ofSeconds(60))
                        .remote())
                .isEqualTo(one.peerId());
    }

    @Test
    void by_what_any_protocol_of_the_host_finds_however_late() {
        Peer one = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        Peer two = world.peer(options -> options.srp(false).protocol(new HostProtocol() {
            private ProtocolHost host;

            @Override
            public void begin(ProtocolHost given) {
                host = given;
            }

            @Override
            public void search(PeerSearch search) {
                Runnable done = search.beginLookup();
                host.eventLoop()
                        .timer(() -> {
                            search.found(one.addresses());
                            done.run();
                        })
                        .at(host.eventLoop().nowNs() + Duration.ofSeconds(9).toNanos());
            }
        }));

        assertThat(two.connect(List.of(justId(one.peerId())), SOON).remote()).isEqualTo(one.peerId());
    }

    @Test
    void nobody_is_kept_waiting_where_nobody_can_help() {
        Peer alone = world.peer(options -> options.srp(false));
        Peer joined = reachable();
        PeerId stranger = Identity.generate(new SplittableRandom(5)).peerId();
        for (Peer peer : List.of(alone, joined)) {
            Duration before = world.elapsed();
            PeerException why = catchThrowableOfType(
                    PeerException.class, () -> peer.connect(List.of(justId(stranger)), Duration.ofMinutes(1)));
            assertThat(why.code()).isEqualTo(PeerException.Code.UNREACHABLE);
            // With a relay, the other peer has ten seconds to register.
            assertThat(world.elapsed().minus(before)).isLessThan(Duration.ofSeconds(peer == alone ? 3 : 11));
        }
    }
}
