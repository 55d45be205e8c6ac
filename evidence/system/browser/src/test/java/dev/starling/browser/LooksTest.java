package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Screenshots of each view, in both themes and three widths; nothing complains, and nothing hangs over the edge. */
final class LooksTest {
    private static final String[] VIEWS = {"network", "spacetime", "traces", "snapshots", "charts"};

    @Test
    void every_view_looks_right_in_both_themes_and_three_widths() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(40, "random:3", 7)) {
            for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                String name = scheme.name().toLowerCase(Locale.ROOT);
                shoot(chromium, testbed, name, 1440, 900, scheme);
                shoot(chromium, testbed, name + "-tablet", 820, 1180, scheme);
                shoot(chromium, testbed, name + "-narrow", 390, 844, scheme);
            }
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    /** The picture of the README: docs/how-to/testbed-page.png is a copy of it. */
    @Test
    void the_picture_of_the_readme() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(List.of("testbed"))) {
            // A small window keeps the text readable at the README's width of 830 pixels.
            Page page = chromium.page(
                    Browsers.selected(Host.LOCAL),
                    new Browser.NewContextOptions()
                            .setViewportSize(1038, 762)
                            .setDeviceScaleFactor(1.6)
                            .setColorScheme(ColorScheme.LIGHT));
            page.navigate(terminal.page());
            Chromium.sees(page, "#ping-spans", "PONG");
            Chromium.sees(page, "#cut-text", "20000 in total");
            page.waitForTimeout(6000); // The arrows of the ping grow for four seconds.
            Chromium.saveScreenshot(page, "readme");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void shoot(
            Chromium chromium, Testbed testbed, String name, int width, int height, ColorScheme scheme) {
        Page page = chromium.page(width, height, scheme);
        page.navigate(testbed.page().url());
        page.waitForFunction("() => window.starling?.network().nodes.length >= 40");
        page.waitForTimeout(2500);
        testbed.live().submit("publish 3 the flock moves as one").join();
        for (String view : VIEWS) {
            page.click("#tab-" + view);
            page.waitForTimeout(1200);
            Chromium.saveScreenshot(page, name + "-" + view);
            int hangsOver = (int) page.evaluate(
                    "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
            assertThat(hangsOver).as(view + " " + name).isZero();
        }
        page.context().close();
    }
}
