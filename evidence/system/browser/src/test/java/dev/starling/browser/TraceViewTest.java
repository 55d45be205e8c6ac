package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The trace view counts network hops, finds the critical path, and collapses and zooms. */
final class TraceViewTest {
    /** Analyses spans of the form [id, parent, peer, start, duration], and summarizes the result. */
    private static final String ANALYSE = """
            async rows => {
              const { analyse, medianHopNs } = await import('/trace-model.js');
              const trace = analyse(rows.map(([id, parent, peer, startNs, durationNs]) => ({ id, parent, peer, startNs, durationNs })));
              const path = trace.nodes.flatMap(node => node.critical.map(part => [...part, node.span.id])).sort((one, other) => one[0] - other[0]);
              return `${trace.hops.length} hops, depth ${trace.depthInHops}, median ${medianHopNs(trace)}; `
                  + path.slice(0, 9).map(([from, to, id]) => `${id} ${from}-${to}`).join(', ');
            }""";

    private static Object analyse(Page page, String rows) {
        return page.evaluate("() => (" + ANALYSE + ")(" + rows + ")");
    }

    @Test
    void only_a_change_of_peer_is_a_hop_and_the_critical_path_covers_what_the_trace_waited_for() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = ViewsTest.open(chromium, testbed);

            assertThat(analyse(page, """
                            [['ping', '', 0, 0, 100], ['dial', 'ping', 0, 0, 30], ['stream', 'ping', 0, 30, 70],
                             ['handler', 'stream', 1, 60, 10], ['pong', 'handler', 1, 62, 8]]"""))
                    .isEqualTo("1 hops, depth 1, median 30; dial 0-30, handler 30-62, pong 62-70, stream 70-100");
            assertThat(analyse(page, """
                            [['start', '', 0, 0, 0], ['marker1', 'start', 1, 20, 0], ['record1', 'start', 1, 21, 0],
                             ['marker2', 'start', 2, 50, 0], ['back', 'record1', 2, 61, 0]]""")).isEqualTo("3 hops, depth 2, median 40; record1 0-21, back 21-61");
            assertThat(analyse(page, "[['alone', 'evicted', 0, 5, 0]]")).isEqualTo("0 hops, depth 0, median null; ");
            assertThat(analyse(page, "Array.from({ length: 20000 }, (_, i) => [i, i - 1, i, 10 * i, 0])"))
                    .asString()
                    .startsWith("19999 hops, depth 19999, median 10;");
        }
    }

    @Test
    void a_snapshot_has_one_hop_for_each_marker_and_its_waterfall_collapses_and_zooms() {
        List<String> command = List.of("testbed", "--simulated", "--peers", "5", "--transport", "tcp", "--port", "0");
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(command)) {
            Page page = chromium.page(1440, 900, ColorScheme.DARK);
            String url = terminal.page();
            terminal.type("pause", "virtual time is paused");
            page.navigate(url + "&view=traces");
            page.click("#tr-list button:has-text('snapshot')");
            Chromium.sees(page, "#tr-detail .facts", "Nodes5", "Spans25", "Network hops20");
            String median = page.textContent("#tr-detail .facts div:has-text('Median hop') dd");
            assertThat(Double.parseDouble(median.replace(" ms", ""))).isBetween(20.0, 120.0);
            page.waitForFunction("() => document.querySelectorAll('.bars [role=treeitem]').length === 25");
            assertThat(
                            page.evaluate(
                                    "() => new Set([...document.querySelectorAll('.bars circle')].map(dot => dot.getAttribute('fill'))).size"))
                    .isEqualTo(5);

            page.click("[data-action=collapse-all]");
            assertThat(page.locator(".bars [aria-level='3']").count()).isZero();
            page.click("[data-action=expand-all]");
            page.click("#span-0 .toggle");
            assertThat(page.locator(".bars [role=treeitem]").count()).isOne();
            page.focus(".bars");
            page.keyboard().press("ArrowRight");
            page.keyboard().press("ArrowDown");
            Chromium.sees(page, ".attributes", "marker", "Network hopnumber 1, from peer 0", "frompeer-0");

            String axis = page.textContent(".bars .axis");
            BoundingBox bars = page.locator(".waterfall").boundingBox();
            page.mouse().move(bars.x + 0.6 * bars.width, bars.y + 60);
            page.mouse().down();
            page.mouse().move(bars.x + 0.7 * bars.width, bars.y + 60);
            page.mouse().up();
            assertThat(page.textContent(".bars .axis")).isNotEqualTo(axis);
            page.click("[data-action=reset-zoom]");
            assertThat(page.textContent(".bars .axis")).isEqualTo(axis);

            page.check(".trace [type=checkbox]");
            assertThat(page.locator(".bars [role=treeitem]").count()).isBetween(3, 6);
            assertThat(Axe.findings(page, "a trace")).isEmpty();
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
