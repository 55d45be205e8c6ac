package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** axe-core finds nothing that keeps anybody out, and nothing hangs over the edge, in any view, dialog, theme or width. */
final class AccessTest {
    private static final int[][] SIZES = {{1440, 900}, {820, 1180}, {390, 844}};

    private final List<String> findings = new ArrayList<>();

    private void look(Page page, String where) {
        findings.addAll(Axe.findings(page, where));
        int over = (int) page.evaluate(
                "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
        if (over > 0) {
            findings.add(where + ": hangs " + over + " pixels over the edge");
        }
    }

    private static Page open(Chromium chromium, int[] size, ColorScheme scheme, String url) {
        Page page = chromium.page(size[0], size[1], scheme);
        page.setDefaultTimeout(60_000);
        page.navigate(url);
        return page;
    }

    @Test
    void every_view_and_dialog_of_the_testbed() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "random:3", 7)) {
            testbed.live().submit("publish 3 the flock moves as one").join();
            testbed.live().submit("snapshot 0").join();
            // A picture that moves has nothing more for axe-core, and takes its time.
            testbed.live().submit("pause").join();
            for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                for (int[] size : SIZES) {
                    String how = scheme.name().toLowerCase(Locale.ROOT) + " " + size[0];
                    Page page = open(chromium, size, scheme, testbed.page().url());
                    page.waitForFunction("() => starling.network().nodes.length >= 16");
                    for (String view : List.of("network", "spacetime", "traces", "snapshots", "charts")) {
                        page.click("#tab-" + view);
                        page.waitForTimeout(300);
                        look(page, how + " " + view);
                    }
                    page.click("#tab-network");
                    for (String dialog : List.of("explain", "share", "hall", "compare", "learn", "help")) {
                        page.click("#" + dialog);
                        page.waitForSelector("dialog[open]");
                        look(page, how + " dialog " + dialog);
                        page.keyboard().press("Escape");
                        page.waitForFunction("() => !document.querySelector('dialog[open]')");
                    }
                    page.context().close();
                }
            }
        }
        assertThat(findings).isEmpty();
    }
}
