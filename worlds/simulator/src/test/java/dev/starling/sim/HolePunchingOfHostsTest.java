package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections over a relay become direct ones where the routers permit it (DCUtR over TCP). */
final class HolePunchingOfHostsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(12);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer behind(NatKind nat, Peer relay) {
        world.nextNat(nat);
        return world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .bootstrap(relay.addresses().getFirst().toString()));
    }

    private static boolean direct(Peer peer, Peer other) {
        return peer.connections().stream().anyMatch(one -> one.remote().equals(other.peerId()) && !one.relayed());
    }

    @ParameterizedTest
    @CsvSource({
        "PRC,  PRC,  true",
        "ARC,  PRC,  true",
        "FULL, PRC,  true",
        "PRC,  SYM,  false",
        "SYM,  SYM,  false",
    })
    void two_behind_routers_get_a_direct_connection_where_the_routers_let_them(NatKind a, NatKind b, boolean expected) {
        Peer relay = world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new PlainRelay()));
        Peer one = behind(a, relay);
        Peer two = behind(b, relay);
        assertThat(world.runUntil(
                        () -> one.addresses().stream()
                                .anyMatch(address -> address.toString().contains("/p2p-circuit")),
                        SOON))
                .isTrue();
        one.handle("/echo/1", stream -> stream.write(stream.readAll(100)));

        Connection relayed = two.connect(one.addresses(), SOON);
        assertThat(relayed.relayed()).isTrue();
        Stream before = relayed.open("/echo/1");
        before.write(new byte[] {1});

        assertThat(world.runUntil(() -> direct(one, two) && direct(two, one), SOON))
                .as("%s %s", one.status().counters(), two.status().counters())
                .isEqualTo(expected);

        // What was open goes on where it is, what is opened now takes the better way.
        before.write(new byte[] {2});
        before.closeWrite();
        assertThat(before.readAll(10)).containsExactly(1, 2);
        Stream after = relayed.open("/echo/1");
        assertThat(after.connection().relayed()).isEqualTo(!expected);
        after.close();
        if (expected) {
            assertThat(world.runUntil(() -> !relayed.isOpen(), Duration.ofMinutes(2)))
                    .as("a connection over a relay that nobody uses any more ends")
                    .isTrue();
            assertThat(direct(one, two)).isTrue();
        }
    }
}
