package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ChartLibraryTest {
    @Test
    void the_shipped_bundle_of_echarts_lacks_the_series_that_cve_2026_45249_concerns() throws IOException {
        try (InputStream bundle = FeedJson.class.getResourceAsStream("static/lib/echarts.min.js")) {
            assertThat(Pattern.compile("\"series\\.(\\w+)\"")
                            .matcher(new String(bundle.readAllBytes(), UTF_8))
                            .results()
                            .map(type -> type.group(1)))
                    .contains("line", "bar")
                    .doesNotContain("lines");
        }
    }
}
