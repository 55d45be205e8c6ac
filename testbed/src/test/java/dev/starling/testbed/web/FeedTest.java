package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What several open pages are told. */
@Timeout(120)
final class FeedTest {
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

    @Test
    void a_page_misses_no_change_when_another_one_opens() throws IOException {
        try (Bed bed = Bed.simulated(8, 1);
                BufferedReader first = page(bed)) {
            for (int peer = 7; peer > 3; peer--) {
                bed.live().submit("kill " + peer).join();
                bed.live().fresh().join();
                page(bed).close();
                assertThat(until(first, "\"summary\":{\"peers\":" + peer)).contains("\"gone\":[" + peer + "]");
            }
        }
    }
}
