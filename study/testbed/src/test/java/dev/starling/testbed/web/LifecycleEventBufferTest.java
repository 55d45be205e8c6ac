package dev.starling.testbed.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import org.junit.jupiter.api.Test;

class LifecycleEventBufferTest {
    @Test
    void what_was_published_while_nobody_read_is_known_however_much_was_said_since() {
        ObservationLog log = new ObservationLog(4);
        Observation before = new Observation.PeerUp(0, 0, "id", "address", "peer");
        Observation published = new Observation.Published(1, 0, "a", "hello");
        log.saw(before);
        LifecycleEventBuffer news = new LifecycleEventBuffer(log);
        log.saw(published);
        for (int message = 0; message < 100; message++) {
            log.saw(new Observation.Sent(2, message, 0, 1, "PING", 10, ""));
        }
        assertThat(news.take()).containsExactly(before, published);
        assertThat(news.take()).isEmpty();
        assertThat(news.missed()).isZero();
        assertThat(news.covers(0, before)).isTrue();
        assertThat(news.covers(1, published)).isTrue();
    }
}
