package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The positions of cursors that another site embeds. */
final class RoomCursorsTest extends RoomFixture {
    private Page ann;
    private Page ben;

    private void openBlog(String body, Screen bensScreen) throws IOException {
        Site blog = site();
        blog.put("/", embedding(serve("blog", "--origin", blog.origin()), body));
        ann = open(blog.origin());
        ben = open(blog.origin(), bensScreen);
        awaitPeople(2, ann, ben);
    }

    private void benSees(String selector, Predicate<BoundingBox> placed) {
        Locator element = ben.locator(selector);
        Eventually.holds(CURSOR_DELAY_MAX, () -> {
            BoundingBox box = element.count() > 0 ? element.boundingBox() : null;
            return box != null && placed.test(box);
        });
    }

    @ParameterizedTest
    @CsvSource({"A blog, 0", "<style>html{height:100%}</style><div style=height:6000px></div>, 3000"})
    void a_cursor_is_where_its_pointer_is_on_short_pages_and_long_ones(String body, int scrolled) throws IOException {
        openBlog(body, new Screen(900, 900, ColorScheme.LIGHT));
        js(ann, "scrollTo(0, arg)", scrolled);
        js(ben, "scrollTo(0, arg)", scrolled);
        ann.mouse().move(240, 400);
        benSees(".cursor", box -> Math.hypot(box.x - 240, box.y - 400) < 2);
    }

    @Test
    void a_cursor_far_outside_the_window_takes_few_frames_and_is_in_place_after_scrolling() throws IOException {
        openBlog("<div style=height:6000px></div>", SMALL);
        js(ann, "scrollTo(0, 3000)");
        js(ben, """
                {
                  const request = requestAnimationFrame;
                  Object.assign(window, { requested: 0, beganMs: performance.now(), requestAnimationFrame: draw => (requested++, request(draw)) });
                }""");
        for (int x = 10; x <= 400; x += 10) {
            ann.mouse().move(x, 300);
            ann.waitForTimeout(30);
        }
        Number excess = (Number) js(ben, "requested - 3 * (performance.now() - beganMs) / 1000");
        assertThat(excess.doubleValue()).as("frames beyond three per second").isLessThanOrEqualTo(5);
        js(ben, "scrollTo(0, 3000)");
        benSees(".cursor", box -> Math.hypot(box.x - 400, box.y - 300) < 2);
    }

    @Test
    void a_cursor_follows_a_scrolled_box_and_its_label_stays_within_the_window() throws IOException {
        openBlog("<div id=box style=height:200px;overflow:auto><div style=height:900px></div></div>", SMALL);
        ann.mouse().move(100, 100);
        benSees(".cursor:not(.away)", box -> Math.abs(box.y - 100) < 2);
        js(ann, "box.scrollTo(0, 300)");
        benSees(".cursor.away", box -> Math.abs(box.y - 400) < 2);
        js(ben, "box.scrollTo(0, 250)");
        benSees(".cursor:not(.away)", box -> Math.abs(box.y - 150) < 2);
        ann.mouse().move(890, 630);
        ann.keyboard().type("/said in the very corner of the window");
        benSees(".cursor:has-text('window')", box -> Math.abs(box.y - 630) < 2);
        benSees(".label", box -> box.x + box.width <= 900 && box.y + box.height <= 640);
        screenshot(ben, "room-corner");
    }
}
