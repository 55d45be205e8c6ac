package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the views show is what was observed: the diagram's arrows, a message's tree, snapshots, charts, a peer's panel. */
@Tag("quick")
final class ViewsTest {
    static Page open(Chromium chromium, Testbed testbed) {
        Page page = chromium.page(1440, 900, ColorScheme.DARK);
        page.navigate(testbed.page().url());
        page.waitForFunction("() => window.starling?.network().nodes.length > 3");
        return page;
    }

    static void obey(Testbed testbed, String command) {
        assertThat(testbed.live().submit(command).join().ok()).as(command).isTrue();
    }

    @Test
    void a_click_on_a_peer_shows_its_state_and_hovering_its_name() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(6, "ring", 2)) {
            Page page = open(chromium, testbed);
            page.waitForFunction("() => window.starling?.network().atRest && starling.network().links.length >= 6");
            @SuppressWarnings("unchecked")
            Map<String, Number> place = (Map<String, Number>) page.evaluate(
                    "() => { const p = starling.network().place(3), c = document.getElementById('net-moving').getBoundingClientRect();"
                            + " return { x: p.x + c.x, y: p.y + c.y }; }");
            double x = place.get("x").doubleValue();
            double y = place.get("y").doubleValue();
            page.mouse().move(x, y);
            Chromium.sees(page, "#hover", "peer 3");
            page.mouse().click(x, y);
            page.waitForSelector("#peer:has-text('Peer 3')");
            MainJob.Row row =
                    testbed.live().ask(() -> testbed.peers().job().row(3)).join();
            Chromium.sees(page, "#peer", row.id(), row.address(), row.natType());
            page.click("#peer summary");
            Chromium.sees(page, "#peer details", "net.socket.sent");
            page.keyboard().down("Shift");
            page.mouse().click(x, y);
            page.keyboard().up("Shift");
            assertThat(page.inputValue("#b")).isEqualTo("3");
            Chromium.screenshot(page, "view-peer");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void the_diagram_has_an_arrow_for_each_message_and_cuts_are_judged() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(8, "ring", 2)) {
            Page page = open(chromium, testbed);
            obey(testbed, "pause");
            // The talk among neighbours is hidden at first.
            page.evaluate(
                    "() => document.querySelectorAll('#kinds [aria-pressed=false]').forEach(kind => kind.click())");
            page.click("#tab-spacetime");
            int sent = (int) testbed.live().log().since(0, Integer.MAX_VALUE).observations().stream()
                    .filter(Observation.Sent.class::isInstance)
                    .count();
            page.waitForFunction("n => starling.spacetime().messages === n", sent);
            page.click("#st-fit");
            page.waitForFunction("n => starling.spacetime().arrows >= 0.9 * n", sent);
            page.selectOption("#st-cut", "own");
            page.waitForFunction(
                    "() => document.getElementById('st-status').textContent.includes('the cut is consistent')");
            page.focus("#st-canvas");
            page.keyboard().press("Enter");
            assertThat(page.evaluate("() => starling.spacetime().bent.join()")).isEqualTo("0");
            // Bend it so that a message's arrival lies before the cut and its sending behind it.
            page.click("#st-in");
            page.click("#st-in");
            page.waitForFunction("""
                    () => {
                      const d = starling.spacetime();
                      return Array.from({ length: d.messages }, (_, i) => d.message(i))
                        .some(m => m.state === 1 && m.sent > d.from + 0.2 * (d.to - d.from) && m.end < d.to);
                    }""");
            page.evaluate("""
                    () => {
                      const d = starling.spacetime(), c = document.getElementById('st-canvas');
                      const middle = (d.from + d.to) / 2;
                      let i = 0;
                      while (!(d.message(i).state === 1 && d.message(i).sent > middle - 0.3 * (d.to - d.from))) i++;
                      const m = d.message(i);
                      const click = (peer, time) => { const p = d.point(peer, time), b = c.getBoundingClientRect();
                        for (const type of ['pointerdown', 'pointerup'])
                          c.dispatchEvent(new PointerEvent(type, { clientX: b.x + p.x, clientY: b.y + p.y, pointerId: /Firefox/.test(navigator.userAgent) ? 0 : 1, bubbles: true })); };
                      c.setPointerCapture = () => {};
                      click(m.from, m.sent - 0.002 * (d.to - d.from));
                      click(m.to, m.end + 0.002 * (d.to - d.from));
                    }""");
            page.waitForFunction("() => window.starling?.spacetime().inconsistent > 0");
            Chromium.sees(page, "#st-status", "inconsistent");
            Chromium.screenshot(page, "view-spacetime-cut");
            Object red = page.evaluate("() => starling.spacetime().inconsistent");
            for (String kind : List.of("PING", "PUBLISH")) {
                page.selectOption("#st-kind", kind);
                page.evaluate("() => new Promise(done => requestAnimationFrame(done))");
                Chromium.sees(page, "#st-status", "inconsistent: " + red + " received before it");
            }
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_published_message_has_a_tree_over_all_peers() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "random:3", 2)) {
            Page page = open(chromium, testbed);
            String text = "<img src=x onerror=alert(1)>";
            obey(testbed, "publish 4 " + text);
            page.click("#tab-traces");
            page.waitForSelector("#tr-list button:has-text('img src=x')");
            page.click("#tr-list button:has-text('img src=x')");
            page.waitForSelector("svg.tree");
            List<Object> names = new ArrayList<>((List<?>) page.evaluate(
                    "() => [...document.querySelectorAll('svg.tree g > text')].map(text => text.firstChild.data)"));
            assertThat(names.stream().map(String::valueOf).filter(name -> !name.startsWith("bootstrap")))
                    .hasSize(16)
                    .startsWith("4")
                    .doesNotHaveDuplicates();
            assertThat(page.locator("#tr-detail img").count()).isZero();
            page.fill("#tr-search", "hello from");
            page.waitForFunction("() => document.querySelectorAll('#tr-list button').length === 1");
            Chromium.screenshot(page, "view-traces");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_snapshot_shows_states_channels_and_what_is_wrong_with_it() {
        String states = IntStream.range(0, 6)
                .mapToObj(peer -> "[" + peer + "," + (4_000_000_000L + peer * 30_000_000L) + ",\"tokens\",10,"
                        + (peer == 5) + "]")
                .collect(Collectors.joining(","));
        String snapshots = """
                {"snapshots":[{"id":"7","initiator":0,"startNs":4000000000,"endNs":4300000000,"complete":true,"consistent":true,
                "conserved":false,"expected":61,"found":60,"processes":[%s],"channels":[[0,1,2,0]],"missing":["peer 9: gone"]}]}
                """.formatted(states);
        Setup file = Testbed.setup(/* simulated= */ true, 2, 6, "ring", MainJob.Transport.UDP);
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(file)) {
            Page page = open(chromium, testbed);
            page.route(
                    "**/api/snapshots",
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody(snapshots)));
            page.reload();
            page.click("#tab-snapshots");
            page.waitForSelector("#sn-detail .verdicts");
            Chromium.sees(
                    page,
                    "#sn-detail",
                    "✓ consistent",
                    "✗ not conserved: 60 instead of 61",
                    "(over three times the median): peer 5",
                    "peer 9: gone",
                    "60 tokens held by peers");
            Chromium.screenshot(page, "view-snapshots");
            page.click("#tab-spacetime");
            page.waitForFunction("() => document.getElementById('st-cut').options.length === 3");
            page.selectOption("#st-cut", "s7");
            page.waitForFunction(
                    "() => document.getElementById('st-status').textContent.includes('the snapshot is consistent')");
            Chromium.screenshot(page, "view-spacetime-snapshot");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_snapshot_that_was_taken_is_shown_as_it_was() {
        Setup file = Testbed.setup(/* simulated= */ true, 2, 8, "ring", MainJob.Transport.TCP);
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(file)) {
            Page page = open(chromium, testbed);
            obey(testbed, "snapshot 3");
            SnapshotResult taken = testbed.peers().snapshots().getFirst().result();
            page.click("#tab-snapshots");
            page.waitForSelector("#sn-detail .verdicts");
            Chromium.sees(page, "#sn-detail", "✓ consistent", "✓ conserved");
            taken.recordedNs()
                    .values()
                    .forEach(timeNs -> Chromium.sees(
                            page, "#sn-detail table", String.format(Locale.ROOT, "%.3f s", timeNs / 1e9)));
            assertThat(page.locator("#sn-detail table tbody tr").count())
                    .isGreaterThanOrEqualTo(taken.report().processes().size());
            Chromium.screenshot(page, "view-snapshots-taken");
            page.click("#tab-spacetime");
            page.waitForFunction("() => document.getElementById('st-cut').options.length === 3");
            page.selectOption(
                    "#st-cut",
                    page.evaluate("() => document.getElementById('st-cut').options[2].value")
                            .toString());
            Chromium.sees(page, "#st-status", "the snapshot is consistent");
            Chromium.screenshot(page, "view-spacetime-taken");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void charts_have_the_testbeds_numbers() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(10, "ring", 2)) {
            Page page = open(chromium, testbed);
            obey(testbed, "loss 20%");
            obey(testbed, "publish 4 lossy");
            page.click("#tab-charts");
            page.waitForFunction("() => window.starling?.charts().coverage?.[0].data.length === 2");
            showsWhatWasDelivered(page, testbed);
            page.waitForFunction("() => window.starling?.charts().drops[0].data.some(count => count > 0)");
            page.click("#charts details summary");
            Chromium.sees(page, "#ch-table", "lossy", "PUBLISH");
            page.waitForFunction("() => [...document.querySelectorAll('.chart')].every(box =>"
                    + " box.querySelector('canvas').clientHeight <= box.clientHeight)");
            Chromium.screenshot(page, "view-charts");
            page.setViewportSize(1920, 1000);
            assertThat(page.evaluate("() => new Set([...document.querySelectorAll('.grid figure')].map("
                            + "figure => figure.getBoundingClientRect().x)).size"))
                    .as("two and two")
                    .isEqualTo(2);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    /** What is lost at first may come a moment later, in the testbed and then on the page. */
    private static void showsWhatWasDelivered(Page page, Testbed testbed) {
        Number shown = -1;
        int delivered = 0;
        for (int i = 0; i < 200 && shown.intValue() != delivered; i++) {
            page.waitForTimeout(100);
            delivered = testbed.peers().overview().summary().delivered();
            shown = (Number) page.evaluate(
                    "() => [...starling.store.items.values()].reduce((sum, item) => sum + item.delivered, 0)");
        }
        assertThat(shown.intValue()).isEqualTo(delivered).isPositive();
    }
}
