package dev.starling.internal.host.libp2p.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.DefaultResourceLimits;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.internal.libp2p.resources.Resources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What streams may hold that nobody has read: all of the first window, and of more what was taken when it grew. */
final class StreamMemoryTest {
    private static final int FIRST = YamuxConfig.Windows.INITIAL_BYTES;

    private final PeerSettings options = new PeerSettings();
    private final Resources resources =
            new Resources(DefaultResourceLimits.of(options.swarm(), options.yamux(), 1L << 30));
    private final List<Limit> reached = new ArrayList<>();
    private ConnectionScope scope;
    private int peers;

    private StreamResources connection() {
        StreamResources shares = new StreamResources(
                new ByteBudget(Long.MAX_VALUE),
                new StreamShares(Integer.MAX_VALUE),
                Multiaddr.parse("/ip4/192.0.2.1/tcp/1"),
                reached::add);
        scope = resources.openConnection(true, Optional.empty()).granted().orElseThrow();
        shares.begin(scope);
        assertThat(shares.attributeToPeer(
                        Identity.generate(new SplittableRandom(peers++)).peerId()))
                .isEmpty();
        return shares;
    }

    private long inUse() {
        return resources.use().getOrDefault("system.memory", 0L);
    }

    /** Doubles the window of a stream as often as it may; the window. */
    private int grown(StreamResources shares, long stream) {
        int window = FIRST;
        while (window < options.yamux().windows().bytesMax() && shares.take(stream, window)) {
            window *= 2;
        }
        return window;
    }

    @Test
    void a_stream_that_comes_after_the_end_of_its_connection_has_reached_no_limit() {
        StreamResources shares = connection();
        scope.release();
        assertThat(shares.accept(1, "/any/1")).isPresent();
        assertThat(shares.reserveOutbound().granted()).isEmpty();
        assertThat(reached).isEmpty();
    }

    @Test
    void a_stream_may_hold_all_that_its_window_permits_and_it_counts_once() {
        StreamResources shares = connection();
        assertThat(shares.accept(1, "/any/1")).isEmpty();
        int window = grown(shares, 1);
        assertThat(window).isEqualTo(options.yamux().windows().bytesMax());
        StreamMemory memory = shares.memory(1);
        for (int bytes = 1; bytes <= window; bytes += 100_000) {
            assertThat(memory.reserve(bytes)).as("%,d bytes", bytes).isTrue();
        }
        assertThat(inUse()).isEqualTo(window);
        memory.release();
        assertThat(inUse()).isEqualTo(window - FIRST);
        shares.giveBack(1);
        assertThat(inUse()).isZero();
    }

    @Test
    void windows_stop_growing_before_the_host_has_no_memory_for_what_new_streams_begin_with() {
        List<Integer> windows = new ArrayList<>();
        List<StreamMemory> memories = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            StreamResources shares = connection();
            assertThat(shares.accept(1, "/any/1")).isEmpty();
            windows.add(grown(shares, 1));
            memories.add(shares.memory(1));
        }
        assertThat(windows.getFirst()).isEqualTo(options.yamux().windows().bytesMax());
        assertThat(windows.getLast()).as("there is no memory for more").isEqualTo(FIRST);
        for (int i = 0; i < windows.size(); i++) {
            assertThat(memories.get(i).reserve(windows.get(i)))
                    .as("all may come")
                    .isTrue();
        }
        assertThat(resources.use()).containsKey("refused.resources.system.memory");
    }

    @Test
    void with_the_connection_all_comes_back() {
        StreamResources shares = connection();
        assertThat(shares.accept(1, "/any/1")).isEmpty();
        assertThat(shares.accept(3, "/any/1")).isEmpty();
        grown(shares, 1);
        grown(shares, 3);
        shares.releaseAll();
        assertThat(inUse()).isZero();
        shares.giveBack(1);
        assertThat(inUse()).isZero();
    }

    @Test
    void a_stream_whose_protocol_is_not_known_is_promised_nothing() {
        StreamResources shares = connection();
        assertThat(shares.take(1, FIRST)).isFalse();
        assertThat(inUse()).isZero();
    }
}
