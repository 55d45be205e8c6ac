package dev.starling.internal.host.libp2p.resources;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.libp2p.resources.UsageReporter.Usage;
import dev.starling.reach.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsageReporterTest {
    private static final Usage NEEDED = new Usage(1, true);
    private static final Usage EXPENDABLE = new Usage(1, false);

    private final ManualLoop loop = new ManualLoop();
    private final List<Usage> reports = new ArrayList<>();
    private final UsageReporter reporter = new UsageReporter(loop, this::takeSoon);

    private void takeSoon() {
        loop.execute(() -> reports.add(reporter.take()));
    }

    private void update(Usage usage) {
        reporter.update(usage, /* always= */ false);
    }

    /** Runs streams that last one millisecond each. */
    private void requests(int count, int intervalMs) {
        for (int i = 0; i < count; i++) {
            update(NEEDED);
            reporter.onApplicationStream();
            loop.run(ofMillis(1));
            update(Usage.IDLE);
            loop.run(ofMillis(intervalMs - 1));
        }
    }

    @Test
    void occasional_streams_are_reported_one_by_one() {
        requests(3, 20);

        assertThat(reports).containsExactly(NEEDED, Usage.IDLE, NEEDED, Usage.IDLE, NEEDED, Usage.IDLE);
    }

    @Test
    void a_series_counts_as_one_use_until_20_ms_after_its_last_stream_has_opened() {
        requests(50, 19);
        assertThat(reports).containsExactly(NEEDED, Usage.IDLE, NEEDED);

        loop.run(ofMillis(1));

        assertThat(reports).containsExactly(NEEDED, Usage.IDLE, NEEDED, Usage.IDLE);
    }

    @Test
    void an_expendable_stream_that_outlasts_a_series_is_reported_afterwards() {
        requests(3, 2);
        reports.clear();

        update(EXPENDABLE);
        loop.run(ofMillis(20));

        assertThat(reports).containsExactly(EXPENDABLE);
    }

    @Test
    void changes_share_a_report_until_the_swarm_takes_it() {
        update(NEEDED);
        update(EXPENDABLE);
        loop.runDue();

        assertThat(reports).containsExactly(EXPENDABLE);
    }

    @Test
    void another_number_of_streams_is_reported_only_on_request() {
        update(EXPENDABLE);
        loop.runDue();
        update(new Usage(2, false));
        loop.runDue();
        reporter.update(new Usage(3, false), /* always= */ true);
        loop.runDue();

        assertThat(reports).containsExactly(EXPENDABLE, new Usage(3, false));
    }
}
