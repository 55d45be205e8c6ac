package dev.starling.internal.torrent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.sim.SimulatedWorld;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerLinkEvictionTest {
    private static final int BYTES = 384 << 10;

    private final ByteBudget budget = new ByteBudget(1 << 20);
    private final List<String> aborted = new ArrayList<>();

    /** Returns a connection with a backlog, whose link sends nothing by itself. */
    private PeerLink upload(SimulatedWorld world, String name) {
        LinkLoop loop = InternalWorld.of(world).newLinkDriver().hostLoop();
        Object link = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Link.class, PeerLink.Owner.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("abort")) {
                        aborted.add(name);
                    }
                    return method.getName().equals("loop") ? loop : null;
                });
        PeerLink peer = PeerLink.accepted((Link) link, budget, (PeerLink.Owner) link);
        peer.send(new byte[BYTES]);
        world.run(Duration.ofMillis(10));
        return peer;
    }

    @Test
    void the_upload_that_has_been_stalled_longest_is_aborted_at_the_memory_limit() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            PeerLink slow = upload(world, "slow");
            upload(world, "stalled");
            slow.sent(16 << 10);
            PeerLink latest = upload(world, "latest");
            assertThat(aborted).containsExactly("stalled");

            slow.closed("closed", "");
            latest.sent(BYTES);
            assertThat(budget.usedBytes()).isZero();
        }
    }
}
