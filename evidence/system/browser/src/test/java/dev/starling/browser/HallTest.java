package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a teacher takes along: pictures, a run as one file, two runs side by side. */
final class HallTest {
    private static final Path KEPT = Environment.temporary("kept");

    private static Page open(Chromium chromium, Testbed testbed) {
        Page page = chromium.page(1440, 900, ColorScheme.DARK);
        page.navigate(testbed.page().url());
        page.waitForFunction("() => window.starling?.network().nodes.length >= 16");
        return page;
    }

    private static Path save(Page page, String button, String name) {
        Path path = KEPT.resolve(name);
        Chromium.download(page, button, path);
        return path;
    }

    @Test
    void a_run_is_one_file_that_plays_by_itself_and_views_are_pictures() throws IOException {
        try (Chromium chromium = Chromium.start()) {
            Path run;
            String said;
            try (Testbed testbed = Testbed.simulated(16, "random:3", 3)) {
                Page page = open(chromium, testbed);
                testbed.live().submit("publish 2 take me along").join();
                page.waitForFunction(
                        "() => / 15 of 15 after/.test(document.getElementById('spread-text').textContent)");
                said = page.textContent("#spread-text");
                testbed.live().submit("kill 9").join();
                page.waitForFunction("() => window.starling?.network().ghosts.length === 1");
                page.click("#hall");
                assertThat(Files.readString(save(page, "#save-svg", "network.svg")))
                        .startsWith("<svg")
                        .contains(">bootstrap 1</text>", ">15</text>", ">publisher: 1</text>");
                assertThat(Files.size(save(page, "#save-png", "network.png"))).isGreaterThan(10_000);
                run = save(page, "#save-page", "run.html");
                page.click("#dialog-hall [data-close]");
                page.click("#tab-traces");
                page.waitForSelector("#tr-detail svg");
                page.click("#hall");
                assertThat(Files.size(save(page, "#save-png", "waterfall.png"))).isGreaterThan(10_000);
                page.close();
            }
            // The testbed has ended.
            Page alone = chromium.page(1440, 900, ColorScheme.LIGHT);
            alone.navigate(run.toUri().toString());
            alone.waitForFunction("() => window.starling && starling.network().nodes.length >= 16");
            assertThat(alone.textContent("#connection")).isEqualTo("a saved run");
            assertThat(alone.evaluate("() => starling.network().ghosts.join()")).isEqualTo("9");
            alone.click("#tl-play");
            alone.waitForFunction("() => / 1?[1-9] of 15/.test(document.getElementById('spread-text').textContent)");
            assertThat(alone.evaluate("() => starling.network().word(9)")).isNotEqualTo("joined later");
            alone.evaluate("() => starling.travel(1e18)");
            assertThat(alone.textContent("#spread-text")).isEqualTo(said);
            for (String view : new String[] {"spacetime", "traces", "snapshots", "charts"}) {
                alone.click("#tab-" + view);
                alone.waitForTimeout(400);
            }
            alone.waitForFunction("() => window.starling?.charts().delay[0].data.length >= 2");
            alone.waitForFunction("() => window.starling?.charts().traffic.some(kind => kind.name === 'PUBLISH')");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    @Tag("chromium") // It tests the results of a simulation. Firefox runs another comparison.
    void what_loss_costs_is_seen_side_by_side() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "random:3", 3)) {
            Page page = open(chromium, testbed);
            page.setDefaultTimeout(60_000);
            // The chosen peer, who would have published.
            testbed.live().submit("kill 0").join();
            page.waitForFunction("() => !starling.store.peers.has(0)");
            page.click("#compare");
            page.click("#compare-loss");
            page.waitForURL("**/compare.html");
            Chromium.sees(page, "#numbers", "left14 of 14", "right14 of 14");
            assertThat(page.textContent("#left-which")).contains("loss 0 %", "loss 30 %");
            Chromium.screenshot(page, "compare");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    @Tag("chromium") // It tests the results of a simulation. Firefox runs another comparison.
    void a_ring_is_slower_by_its_hops_and_not_by_waiting_for_repair() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "full", 3)) {
            Page page = open(chromium, testbed);
            page.click("#compare");
            double startNs = ((Number) page.evaluate("() => starling.store.timeNs")).doubleValue();
            page.click("#compare-shape");
            // Two simulated minutes take as long as the machine needs, so the timeout applies to each step of progress.
            for (int second = 10; second < 120; second += 10) {
                page.waitForFunction(
                        "ns => location.pathname === '/compare.html' || starling.store.timeNs >= ns",
                        startNs + second * 1e9);
            }
            page.waitForURL("**/compare.html");
            Chromium.sees(page, "#numbers", "left15 of 15", "right15 of 15");
            Chromium.sees(page, "#left-says", "has reached");
            Chromium.screenshot(page, "compare-ring");
            String last = page.locator("#numbers td:nth-child(5)").first().textContent();
            assertThat(Double.parseDouble(last.replace(" ms", ""))).isLessThan(2000);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_flood_and_a_tree_stand_side_by_side_at_one_press() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "random:3", 3)) {
            Page page = open(chromium, testbed);
            page.setDefaultTimeout(60_000);
            page.click("#compare");
            page.click("#compare-tree");
            page.waitForURL("**/compare.html");
            Chromium.sees(page, "#numbers", "15 of 15");
            assertThat(page.textContent("#left-which")).contains("a flood", "a tree");
            List<Integer> copies = page.locator("#numbers td:nth-child(7)").allTextContents().stream()
                    .map(Integer::valueOf)
                    .toList();
            assertThat(copies.getFirst()).isGreaterThan(copies.getLast());
            assertThat(copies.getLast()).isGreaterThanOrEqualTo(15);
            Chromium.screenshot(page, "compare-tree");
            assertThat(Axe.findings(page, "compare")).isEmpty();
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
