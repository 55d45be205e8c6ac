package dev.starling.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A connection over a stream of another connection: two behind routers meet by way of a third. */
final class BridgeTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int BYTES = 3_000_000;

    private final SimulatedWorld world = SimulatedWorld.seeded(6);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void two_whom_nobody_can_dial_open_streams_to_each_other() {
        Peer between =
                world.peer(options -> options.srp(false).protocol(new Bridge()).listen("/ip4/0.0.0.0/tcp/4001"));
        Multiaddr there = between.addresses().getFirst();
        world.nextNat(NatKind.SYM);
        Peer one = world.peer(options -> options.srp(false)
                .protocol(new Bridge())
                .bootstrap(there.toString())
                .listen(there + "/p2p-circuit"));
        world.nextNat(NatKind.SYM);
        Peer two = world.peer(options -> options.srp(false).protocol(new Bridge()));
        byte[] sent = new byte[BYTES];
        new Random(1).nextBytes(sent);
        one.handle(
                "/size/1",
                stream -> stream.write(String.valueOf(stream.readAll(2 * BYTES).length)
                        .getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        assertThat(world.runUntil(() -> !between.connections().isEmpty(), SOON))
                .as("%s", one.status().counters())
                .isTrue();

        Connection connection = two.connect(one.addresses(), SOON);
        assertThat(connection.remote()).isEqualTo(one.peerId());
        assertThat(connection.remoteAddress().toString()).contains("/p2p-circuit");
        try (Stream stream = connection.open("/size/1")) {
            stream.write(sent);
            stream.closeWrite();
            assertThat(stream.readAll(100)).asString().isEqualTo(String.valueOf(BYTES));
        }

        // What was written still arrives when its writer goes, also by way of others.
        Pending<Integer> arrived = world.pending();
        one.handle("/last/1", last -> arrived.complete(last.readAll(2 * BYTES).length));
        Stream last = connection.open("/last/1");
        last.write(sent);
        two.close();
        assertThat(arrived.await(SOON)).contains(BYTES);
    }
}
