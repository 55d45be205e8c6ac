package dev.starling.internal.host.liveness;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.reach.ManualLoop;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RecentFailuresTest {
    private static final PeerId FIRST = Identity.generate(new Random(1)).peerId();
    private static final PeerId SECOND = Identity.generate(new Random(2)).peerId();

    private final ManualLoop loop = new ManualLoop();
    private final RecentFailures failures = new RecentFailures();

    @Test
    void a_failure_counts_for_forty_seconds_and_the_table_is_emptied_after_the_latest_one() {
        failures.record(FIRST, loop);
        loop.run(ofSeconds(39));
        assertThat(failures.contains(FIRST, loop.nowNs())).isTrue();

        failures.record(SECOND, loop);
        loop.run(ofSeconds(1));
        assertThat(failures.contains(FIRST, loop.nowNs())).isFalse();
        assertThat(failures.contains(SECOND, loop.nowNs())).isTrue();

        loop.run(ofSeconds(39));
        assertThat(failures.isUntold(FIRST)).isFalse();
        assertThat(failures.isUntold(SECOND)).isFalse();
    }
}
