package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class CorrectedClockTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long TTL_MS = 120_000;
    private static final long NS_PER_MS = 1_000_000;

    private static Bytes id(long clockMs) {
        return Bytes.wrap(ByteBuffer.allocate(9)
                .put((byte) 1)
                .putLong(clockMs * NS_PER_MS)
                .array());
    }

    private static boolean isReplayAfter(Bytes first, Bytes second) {
        SeenMessages seen = new SeenMessages(10, TTL_MS * NS_PER_MS);
        seen.add(first, true, 0, NOW_MS);
        seen.expire(TTL_MS * NS_PER_MS);
        return seen.isReplay(second, TTL_MS * NS_PER_MS, NOW_MS + TTL_MS);
    }

    @Test
    void an_author_whose_clock_was_two_hours_ahead_is_heard_after_the_correction() {
        assertThat(isReplayAfter(id(NOW_MS + 7_200_000), id(NOW_MS + TTL_MS))).isFalse();
    }

    @Test
    void a_replay_is_recognized_if_the_clocks_differ_by_a_minute() {
        assertThat(isReplayAfter(id(NOW_MS + 60_000), id(NOW_MS + 60_000))).isTrue();
    }
}
