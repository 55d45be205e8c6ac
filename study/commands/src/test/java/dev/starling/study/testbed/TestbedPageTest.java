package dev.starling.study.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.scenario.Recording;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that the page is asked to play. */
class TestbedPageTest {
    private final TestbedPage page = TestbedPage.of(null, null, false, 0);

    @Test
    void an_overlay_with_too_few_peers_is_refused_and_the_run_goes_on() {
        assertThat(page.playFile("name: few\noverlay: napster\npeers: 2\n").orElseThrow())
                .contains("peers, not 2");
        assertThat(page.wantsNext()).isFalse();
        assertThat(page.playFile("name: few\noverlay: napster\npeers: 5\n")).isEmpty();
        assertThat(page.wantsNext()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    "world":"simulated","transport":"udp","peers":4,"nat":"srp30" | srp30
                    "world":"simulated","transport":"udp","peers":4,"loss":7      | 7
                    "world":"real","transport":"udp","peers":9000                 | not 9000
                    """)
    void so_is_a_recording_that_cannot_run(String head, String why) {
        assertThat(page.replay("{\"starling\":\"recording\",\"version\":1,\"topology\":\"ring\"," + head + "}")
                        .orElseThrow())
                .contains(why);
        assertThat(page.wantsNext()).isFalse();
    }

    @Test
    void a_switch_keeps_the_settings() {
        page.begins(Recording.parse(List.of("{\"starling\":\"recording\",\"version\":1,\"world\":\"simulated\","
                + "\"transport\":\"udp\",\"peers\":7,\"topology\":\"ring\",\"seed\":4}")));

        assertThat(page.switchTo(Transport.QUIC)).isEmpty();
        assertThat(page.next().orElseThrow().plan().command())
                .endsWith("--simulated --seed 4 --peers 7 --topology ring --transport quic");
    }

    @Test
    void a_scenario_over_quic_is_accepted() {
        assertThat(page.playFile("name: quick\ntransport: quic\n")).isEmpty();
        assertThat(page.wantsNext()).isTrue();
    }
}
