package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What several open pages are told. */
@Timeout(120)
final class PeersPanelTest {
    /** A page that has been told everything, and reads on. */
    private static BufferedReader page(Bed bed) throws IOException {
        String[] address = bed.page().url().split("#token=", 2);
        URLConnection connection = URI.create(address[0] + "api/events").toURL().openConnection();
        connection.setRequestProperty("X-Starling-Token", address[1]);
        BufferedReader events = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
        until(events, "\"type\":\"all\"");
        return events;
    }

    private static String until(BufferedReader events, String words) throws IOException {
        StringBuilder told = new StringBuilder();
        for (String line = events.readLine(); line != null; line = events.readLine()) {
            told.append(line);
            if (line.contains(words)) {
                break;
            }
        }
        return told.toString();
    }

    @ParameterizedTest
    @EnumSource(MainJob.Transport.class)
    void looking_at_a_peer_does_not_change_the_run(MainJob.Transport transport) {
        try (SimulatedRun testbed =
                SimulatedRun.of(PeersProtocol.forTest(transport, Topology.parse("ring"), 3), 3, 1)) {
            testbed.obey("publish 0 hello");
            String before = testbed.run().traceHash();
            MainJob job = testbed.peers().job();

            assertThat(job.counters(1)).isNotEmpty();
            assertThat(job.table()).contains(job.row(1));
            assertThat(testbed.peers().status().text()).isNotEmpty();

            assertThat(testbed.run().traceHash()).isEqualTo(before);
        }
    }

    @Test
    void whoever_comes_late_is_told_of_the_seeds_and_messages_that_the_log_has_forgotten() throws IOException {
        try (Bed bed = Bed.simulated(4, 1)) {
            bed.live().submit("kill seed 2").join();
            bed.live().submit("pause").join();
            ObservationLog log = bed.live().log();
            long sent = 0;
            for (long end = log.count(); log.oldest() < end; sent++) {
                log.saw(new Observation.Sent(1, -1, 0, 1, "FILLER", 10, ""));
            }
            log.saw(new Observation.Sent(1, -1, 0, 1, "FILLER", 10, ""));
            try (PeersPanel feed = new PeersPanel(bed.live(), bed.peers(), 1)) {
                assertThat(new String(feed.fullState(), UTF_8))
                        .containsPattern("\"seeds\":\\[\\[-1,[^]]*]]")
                        .contains("[\"FILLER\"," + (sent + 1) + ",")
                        .contains("[-1,0],[-1,1],[-1,2],[-1,3]");
            }
        }
    }

    @Test
    void a_page_misses_no_change_when_another_one_opens() throws IOException {
        try (Bed bed = Bed.simulated(8, 1);
                BufferedReader first = page(bed)) {
            for (int peer = 7; peer > 3; peer--) {
                bed.live().submit("kill " + peer).join();
                bed.fresh();
                page(bed).close();
                assertThat(until(first, "\"summary\":{\"peers\":" + peer)).contains("\"gone\":[" + peer + "]");
            }
        }
    }
}
