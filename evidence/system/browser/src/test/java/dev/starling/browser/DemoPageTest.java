package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reader follows the lessons on demonstrations, and sees what their captions say. */
final class DemoPageTest {
    private static final String CONTINUE = "#caption-buttons button:has-text('Continue')";
    private static final String COVERED_LABELS = """
            () => {
              const labels = [...document.querySelectorAll('#scene text')].map(text => [text.textContent, text.getBoundingClientRect()]);
              const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && Math.abs(a.top - b.top) < 10;
              return labels.filter(([, box]) => labels.some(([, other]) => overlap(box, other))).map(([text]) => text);
            }""";

    @Test
    void the_three_lessons_follow_each_other_and_lead_back_to_the_testbed() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--transport", "srp", "--simulated", "--peers", "4", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.setDefaultTimeout(120_000);
            page.navigate(terminal.page());
            page.click("#learn");
            Chromium.sees(page, "#lessons", "Network partition", "Bootstrap nodes", "NAT traversal");
            page.click("[aria-label='Play NAT traversal']");
            natTraversal(page);
            page.click("#caption-buttons button:has-text('Next lesson: Kademlia')");
            kademlia(page);
            page.click("#caption-buttons button:has-text('Next lesson: Offline delivery')");
            offlineDelivery(page);

            page.click("#restart");
            page.waitForSelector("#caption-title:has-text('Offline delivery, 1 of')");
            page.click("#learn");
            page.click("[data-scenario='lesson-seeds']");
            page.waitForSelector("#caption-title:has-text('Bootstrap nodes, 1 of')");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void the_lessons_on_gnutella_gossip_and_trees_draw_what_their_captions_say() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--transport", "srp", "--simulated", "--peers", "4", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            page.click("#learn");
            page.click("[aria-label='Play Gnutella']");
            gnutella(page);
            page.click("#caption-buttons button:has-text('Next lesson: Push and pull gossip')");
            gossip(page);
            page.click("#caption-buttons button:has-text('Next lesson: Spanning trees')");
            spanningTree(page);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void drawn(Page page, String selector, int count) {
        assertThat(page.locator("#scene " + selector).count()).as(selector).isEqualTo(count);
    }

    private static void gnutella(Page page) {
        page.waitForSelector("#caption-title:has-text('Gnutella, 1 of')");
        step(page, "Send the Query");
        step(page, "Forward it");
        drawn(page, ".cross", 3);
        assertThat(page.innerText("#caption-question")).isEqualTo("What will peer 4 do with its two copies?");
        Chromium.screenshot(page, "lesson-gnutella-duplicates");
        step(page, "Forward it again");
        drawn(page, "[data-node].plain", 2);
        step(page, "Send the QueryHit");
        drawn(page, ".arrow.success", 3);
        Chromium.screenshot(page, "lesson-gnutella-hit");
        step(page, "Send a Push");
        drawn(page, ".arrow.focus", 3);
        assertThat(Axe.findings(page, "the Gnutella lesson")).isEmpty();
        step(page, "Search with a TTL of 7");
        drawn(page, ".cross", 10);
        step(page, "Break the reverse path");
        passedAtTheEnd(page, 7);
    }

    private static void gossip(Page page) {
        page.waitForSelector("#caption-title:has-text('Push and pull gossip, 1 of')");
        step(page, "Push to half");
        step(page, "Push to the rest");
        drawn(page, "[data-node].active", 32);
        Chromium.screenshot(page, "lesson-gossip-push");
        step(page, "Pull to half");
        drawn(page, ".link.plain", 32);
        drawn(page, ".arrow.failure", 0);
        Chromium.screenshot(page, "lesson-gossip-pull");
        step(page, "Pull to the rest");
        step(page, "Compare among");
        Chromium.sees(page, "#tables", "push-pull");
        Chromium.screenshot(page, "lesson-gossip-means");
        passedAtTheEnd(page, 5);
    }

    private static void spanningTree(Page page) {
        page.waitForSelector("#caption-title:has-text('Spanning trees, 1 of')");
        step(page, "Build the tree");
        drawn(page, ".arrow.success", 10);
        drawn(page, ".link.plain", 5);
        step(page, "Broadcast a message");
        step(page, "Crash peer 1");
        drawn(page, "[data-node].plain", 6);
        Chromium.screenshot(page, "lesson-tree-broken");
        step(page, "Wait for the repair");
        drawn(page, "[data-node].active", 10);
        Chromium.screenshot(page, "lesson-tree-repaired");
        page.setViewportSize(390, 844);
        step(page, "Crash the root");
        Chromium.sees(page, "[data-node='2']", "root");
        Chromium.screenshot(page, "lesson-tree-phone");
        step(page, "Repeat the crash with RSTP");
        passedAtTheEnd(page, 6);
    }

    private static void natTraversal(Page page) {
        page.waitForSelector("#caption-title:has-text('NAT traversal, 1 of')");
        Chromium.sees(page, "#tables", "The table is empty");
        // The first step plays to its end by itself.
        page.click("#caption-buttons button:has-text('Dial Bob directly')");
        page.waitForSelector(CONTINUE);
        Chromium.sees(page, "#event", "no route");
        assertThat(page.locator("#scene .cross").count()).isPositive();

        String explanation = step(page, "Ask the STUN server");
        String bobPublic = page.textContent("#tables table:nth-child(2) tr.new td:nth-child(2)");
        assertThat(explanation).contains("Bob at " + bobPublic);
        page.click("#events li:first-child button");
        Chromium.sees(page, "#tables table:nth-child(2)", "The table is empty");
        page.keyboard().press("ArrowRight");
        Chromium.sees(page, "#event", "STUN response");

        step(page, "Exchange the addresses");
        explanation = step(page, "Let Alice send first");
        page.reload();
        Chromium.sees(page, "#caption-text", explanation);
        Chromium.sees(page, "#caption-checks", "✓ Bob's router drops unsolicited packets");
        assertThat(Axe.findings(page, "the NAT lesson")).isEmpty();

        page.click("summary:has-text('Try your own commands')");
        page.fill("#line", "send <b>too early</b>");
        page.press("#line", "Enter");
        Chromium.sees(page, "#toast", "the peers are not connected");

        step(page, "Let Bob send too");
        assertThat(pointsOfPath(page)).as("Alice, two routers and Bob").isEqualTo(4);
        step(page, "Switch to symmetric NATs");
        step(page, "Punch from both sides");
        assertThat(page.locator("#scene .link.success").count()).isZero();
        assertThat(page.locator("#scene .cross").count()).isEqualTo(2);
        step(page, "Allocate a relay");
        step(page, "Connect through the relay");
        assertThat(pointsOfPath(page)).as("the same, and the server").isEqualTo(5);
        assertThat((List<?>) page.evaluate(COVERED_LABELS)).isEmpty();
        passedAtTheEnd(page, 9);
    }

    private static int pointsOfPath(Page page) {
        return page.getAttribute("#scene .link.success", "points").split(" ", -1).length;
    }

    private static void kademlia(Page page) {
        page.waitForSelector("#caption-title:has-text('Kademlia, 1 of')");
        step(page, "Measure distances");
        List<String> bits = page.locator("#tables table:first-child td.code").allTextContents();
        assertThat(Integer.parseInt(bits.get(2), 2))
                .isEqualTo(Integer.parseInt(bits.get(0), 2) ^ Integer.parseInt(bits.get(1), 2));
        step(page, "Show the buckets");
        Chromium.sees(page, "#scene", "bucket 0", "bucket 1");
        step(page, "movie.mkv");
        assertThat(page.locator("#scene .arrow.success").count())
                .isEqualTo(page.locator("#events li:has-text('It names')").count())
                .isGreaterThan(3);
        step(page, "Crash a third");
        assertThat(page.locator("#scene [data-node].absent").count()).isEqualTo(16);
        step(page, "Look it up again");
        assertThat(page.locator("#scene .arrow.failure").count()).isPositive();
        assertThat(Axe.findings(page, "the Kademlia lesson")).isEmpty();
        step(page, "Let every peer");
        passedAtTheEnd(page, 6);
    }

    private static void offlineDelivery(Page page) {
        page.waitForSelector("#caption-title:has-text('Offline delivery, 1 of')");
        step(page, "Let Alice write");
        assertThat(page.locator("#scene [data-node].active").count()).isEqualTo(6);
        assertThat(page.locator("#tables tr:has-text('Meet at noon')").count()).isOne();
        step(page, "Let Alice leave");
        step(page, "Replace all the peers");
        step(page, "Let Bob return");
        assertThat(page.getAttribute("[data-node=alice]", "class")).isEqualTo("absent");
        Chromium.sees(page, "#tables tr.success", "Bob", "Meet at noon");
        step(page, "Publish with a short lifetime");
        step(page, "Let Bob return too late");
        passedAtTheEnd(page, 6);
    }

    /** Goes to the next step, runs it, skips its animation, and returns its explanation. */
    private static String step(Page page, String button) {
        if (page.isVisible(CONTINUE)) {
            page.click(CONTINUE);
        }
        page.click("#caption-buttons button:has-text('" + button + "')");
        page.waitForFunction("""
                () => {
                  if (document.getElementById('play').textContent === 'Pause') {
                    document.getElementById('skip').click();
                  }
                  return document.getElementById('caption-buttons').textContent === 'Continue';
                }""");
        assertThat(page.locator("#caption-checks .verdict:not(.no)").count()).isOne();
        assertThat(page.textContent("#caption-text")).doesNotContain("{");
        return page.textContent("#caption-text");
    }

    private static void passedAtTheEnd(Page page, int checks) {
        page.click(CONTINUE);
        assertThat(page.locator("#caption-checks .verdict:not(.no)").count()).isEqualTo(checks);
    }
}
