package dev.starling.internal.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Callable;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;

/** A simulated server and a client that is connected to it. */
public abstract class TwoPeers {
    protected static final Duration TIMEOUT = Duration.ofSeconds(10);

    protected final SimulatedWorld world =
            SimulatedWorld.seeded(1).latency(Duration.ofMillis(10), Duration.ofMillis(10));
    protected final Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    protected final Peer client = world.peer(options -> options.srp(false));
    protected final Multiaddr address = server.addresses().getFirst();

    protected TwoPeers() {
        client.connect(address);
    }

    @AfterEach
    protected void closeWorld() {
        world.close();
    }

    /** Returns a counter of the server's host. */
    protected long counted(String name) {
        return server.status().counters().getOrDefault("host." + name, 0L);
    }

    /** Runs a task on its own thread. The result is its value or its exception. */
    protected Pending<Object> spawn(Callable<?> task) {
        Pending<Object> result = world.pending();
        world.spawn("task", () -> {
            try {
                result.complete(task.call());
            } catch (Exception e) {
                result.complete(e);
            }
        });
        return result;
    }

    public static void assertFails(PeerException.Code code, ThrowingCallable operation) {
        assertThatThrownBy(operation)
                .isInstanceOfSatisfying(
                        PeerException.class,
                        e -> assertThat(e.code()).as("%s", e).isEqualTo(code));
    }

    public static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
