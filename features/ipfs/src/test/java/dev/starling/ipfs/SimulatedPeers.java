package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;

/** A simulated network. */
abstract class SimulatedPeers {
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final IpfsOptions DIRECT = IpfsOptions.defaults().withoutDht().timeout(TIMEOUT);

    final SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(20), Duration.ofMillis(20));

    @AfterEach
    void closeWorld() {
        world.close();
    }

    Peer newPeer() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    /** Starts IPFS on a peer, and connects it to the others. */
    static Ipfs start(Peer peer, IpfsOptions options, Peer... others) {
        Ipfs ipfs = Ipfs.on(peer, options);
        for (Peer other : others) {
            assertThat(ipfs.addProvider(other.addresses().getFirst()).await(TIMEOUT))
                    .isPresent();
        }
        return ipfs;
    }

    static long counted(Peer peer, String name) {
        return peer.status().counters().getOrDefault("host." + name, 0L);
    }

    static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    static byte[] cat(Ipfs ipfs, IpfsPath path) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ipfs.copyRange(path, 0, Long.MAX_VALUE, out);
        return out.toByteArray();
    }

    static void assertFails(PeerException.Code code, String text, ThrowingCallable operation) {
        assertThatThrownBy(operation)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        PeerException.class,
                        e -> assertThat(e.code()).as("%s", e).isEqualTo(code));
    }
}
