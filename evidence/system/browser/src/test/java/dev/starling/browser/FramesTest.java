package dev.starling.browser;

import static dev.starling.browser.ViewsTest.obey;
import static dev.starling.browser.ViewsTest.open;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How fluently large runs are drawn in software. A measurement for an idle machine, so CI leaves it out. */
final class FramesTest {
    private static final int STEPS = 20;
    private static final int ROUNDS_MAX = 40;
    private static final Pattern REACHED = Pattern.compile("once more” has reached (\\d+)");

    @ParameterizedTest
    @CsvSource({"1000, 30", "10000, 10"})
    void a_running_network_is_drawn_fluently(int peers, double framesMin) {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(peers, "random:3", 2)) {
            Page page = open(chromium, testbed);
            page.waitForFunction("n => starling.network().nodes.length >= n", peers);
            // Until the layout has come to rest.
            page.waitForTimeout(15_000);
            double zoomed = framesPerSecond(page, 40);
            testbed.live().submit("publish 0 once more");
            double watched = slowestWhileItSpreads(page, peers);
            System.out.printf(
                    "network: %d peers, %.0f frames a second while it is zoomed, %.0f in the slowest three seconds while a"
                            + " message spreads%n",
                    peers, zoomed, watched);
            Chromium.saveScreenshot(page, "view-network-" + peers);
            assertThat(Math.min(zoomed, watched)).isGreaterThanOrEqualTo(framesMin);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void zooming_and_panning_over_a_hundred_thousand_messages_stays_fluent() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(100, "random:4", 2)) {
            Page page = open(chromium, testbed);
            obey(testbed, "speed max");
            while (testbed.live().log().count() < 230_000) {
                page.waitForTimeout(200);
            }
            obey(testbed, "pause");
            page.click("#tab-spacetime");
            page.waitForFunction("() => window.starling?.spacetime().messages > 80000");
            page.waitForTimeout(1500);
            page.click("#st-fit");
            page.mouse().move(600, 500);
            double msPerStep = msPerStep(page, 120);
            System.out.printf(
                    "space-time: %s messages, %.0f ms a step of zoom, software rendering%n",
                    page.evaluate("() => starling.spacetime().messages"), msPerStep);
            assertThat(msPerStep).isLessThan(400);
            Chromium.saveScreenshot(page, "view-spacetime-100000");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    /** From the publication until nine of ten peers have their colour. */
    private static double slowestWhileItSpreads(Page page, int peers) {
        double slowest = Double.MAX_VALUE;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            slowest = Math.min(slowest, framesPerSecond(page, 0));
            Matcher reached = REACHED.matcher(page.textContent("#spread-text"));
            if (reached.find() && Integer.parseInt(reached.group(1)) >= 0.9 * peers) {
                return slowest;
            }
        }
        throw new AssertionError("it was not seen to spread: " + page.textContent("#spread-text"));
    }

    /** While the wheel turns so far in every frame. */
    private static double framesPerSecond(Page page, int wheel) {
        return ((Number) page.evaluate("""
                wheel => new Promise(done => {
                  const canvas = document.getElementById('net-moving'), box = canvas.getBoundingClientRect(), began = performance.now();
                  let frames = 0;
                  const frame = () => {
                    frames++;
                    if (wheel) canvas.dispatchEvent(new WheelEvent('wheel', { deltaY: frames % 20 < 10 ? wheel : -wheel, clientX: box.x + 400, clientY: box.y + 300, cancelable: true }));
                    performance.now() - began < 3000 ? requestAnimationFrame(frame) : done(1000 * frames / (performance.now() - began));
                  };
                  requestAnimationFrame(frame);
                })""", wheel)).doubleValue();
    }

    /**
     * How long a step of zoom takes until it is drawn, in milliseconds: the least of three rounds' means, as others may use
     * the machine as well.
     */
    private static double msPerStep(Page page, double wheel) {
        double least = Double.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            long began = System.nanoTime();
            for (int i = 0; i < STEPS; i++) {
                page.mouse().wheel(0, i < STEPS / 2 ? -wheel : wheel);
                page.evaluate("() => new Promise(done => requestAnimationFrame(done))");
            }
            least = Math.min(least, (System.nanoTime() - began) / 1e6 / STEPS);
        }
        return least;
    }
}
