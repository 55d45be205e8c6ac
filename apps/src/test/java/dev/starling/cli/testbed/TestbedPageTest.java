package dev.starling.cli.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Files that the page is asked to play. */
class TestbedPageTest {
    private final TestbedPage page = TestbedPage.of(null, false, 0);

    @Test
    void an_overlay_with_too_few_peers_is_refused_and_the_run_goes_on() {
        assertThat(page.playFile("name: few\noverlay: napster\npeers: 2\n").orElseThrow())
                .contains("peers, not 2");
        assertThat(page.wantsNext()).isFalse();
        assertThat(page.playFile("name: few\noverlay: napster\npeers: 5\n")).isEmpty();
        assertThat(page.wantsNext()).isTrue();
    }

    @Test
    void so_is_a_transport_that_is_not_simulated() {
        assertThat(page.playFile("name: quick\ntransport: quic\n").orElseThrow())
                .contains("has no QUIC");
        assertThat(page.wantsNext()).isFalse();
    }
}
