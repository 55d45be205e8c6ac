package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reader follows the lessons on NAT traversal, Kademlia and offline delivery, and sees what their captions say. */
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
                Terminal terminal = Terminal.start(List.of("testbed", "--simulated", "--peers", "4", "--port", "0"))) {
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
                  if (document.getElementById('pause').textContent === 'Pause') {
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
