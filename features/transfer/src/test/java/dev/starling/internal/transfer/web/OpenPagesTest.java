package dev.starling.internal.transfer.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The time for which a visitor's page counts as open. */
class OpenPagesTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final OpenPages pages = new OpenPages(nowNs::get);

    @Test
    void a_silent_page_counts_for_a_long_time_and_a_closed_one_for_a_reload() {
        pages.opened("ann");
        nowNs.addAndGet(OpenPages.SILENCE.toNanos() - 1);
        assertThat(pages.isAnyOpen()).isTrue();
        nowNs.incrementAndGet();
        assertThat(pages.isAnyOpen()).isFalse();
        pages.heard("ann");
        pages.closed("ann");
        assertThat(pages.isAnyOpen()).isTrue();
        nowNs.addAndGet(OpenPages.RELOAD.toNanos());
        assertThat(pages.isAnyOpen()).isFalse();
    }

    @Test
    void a_late_request_does_not_bring_back_a_visitor_who_has_finished() {
        pages.opened("ann");
        pages.opened("ben");
        pages.finished("ann");
        assertThat(pages.isAnyOpen()).isTrue();
        pages.finished("ben");
        pages.heard("ann");
        pages.closed("ben");
        assertThat(pages.isAnyOpen()).isFalse();
    }
}
