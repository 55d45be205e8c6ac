package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** axe-core finds nothing that keeps anybody out, and nothing hangs over the edge, in any view, dialog, theme or width. */
final class AccessTest {
    private static final int[][] SIZES = {{1440, 900}, {820, 1180}, {390, 844}};

    /** The layout depends on the browser, but the colours do not. */
    private static final List<ColorScheme> SCHEMES =
            Firefox.SELECTED ? List.of(ColorScheme.DARK) : List.of(ColorScheme.DARK, ColorScheme.LIGHT);

    private final List<String> findings = new ArrayList<>();

    private void look(Page page, String where) {
        findings.addAll(Axe.findings(page, where));
        int over = (int) page.evaluate(
                "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
        if (over > 0) {
            findings.add(where + ": hangs " + over + " pixels over the edge");
        }
    }

    /** What a toast lies on, of all that is pressed or read off; whether it still stands or not. */
    private static List<String> covered(Page page, String where) {
        return ((List<?>) page.evaluate("""
                        async () => {
                          const box = document.getElementById('toast');
                          (await import('/parts.js')).toast('Starting the run …');
                          const toast = box.getBoundingClientRect();
                          return [...document.querySelectorAll('header *, nav *, .bar *, #timeline :not(svg *)')].filter(each => {
                            const { left, right, top, bottom } = each.getBoundingClientRect();
                            return left < toast.right && right > toast.left && top < toast.bottom && bottom > toast.top;
                          }).map(each => each.id || each.tagName);
                        }"""))
                .stream().map(each -> where + ": a toast covers " + each).toList();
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
            for (ColorScheme scheme : SCHEMES) {
                for (int[] size : SIZES) {
                    String how = scheme.name().toLowerCase(Locale.ROOT) + " " + size[0];
                    Page page = open(chromium, size, scheme, testbed.page().url());
                    page.waitForFunction("() => window.starling?.network().nodes.length >= 16");
                    findings.addAll(covered(page, how));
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

    @Test
    @Tag("chromium") // Playwright emulates neither touch nor reduced motion in Firefox.
    void a_finger_chooses_both_peers_and_scrolls_the_page_and_nothing_flies_for_who_wants_less_motion() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(8, "ring", 7)) {
            Page page = chromium.phone();
            page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.REDUCE));
            page.navigate(testbed.page().url());
            page.waitForFunction("() => window.starling?.network().nodes.length >= 8");
            page.evaluate("""
                    async () => (await import('/store.js')).onChange(() => {
                      globalThis.flown = Math.max(globalThis.flown ?? 0, starling.network().flying); })""");
            assertThat(testbed.live().submit("publish 0 calmly").join().ok()).isTrue();
            Chromium.sees(page, "#spread-text", "“calmly” has reached 7 of 7");
            assertThat(page.evaluate("() => flown")).isEqualTo(0);
            page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.NO_PREFERENCE));
            page.waitForCondition(
                    () -> testbed.live().submit("ping").join().ok() && (int) page.evaluate("() => flown") > 0);

            touch(page, 3);
            page.tap("#swap");
            touch(page, 5);
            assertThat(List.of(page.inputValue("#a"), page.inputValue("#b"))).containsExactly("5", "3");
            for (String view : List.of("network", "spacetime")) {
                page.evaluate("() => scrollTo(0, 0)");
                page.click("#tab-" + view);
                Chromium.scrollsUnderAFinger(page, "#" + view + " .picture");
            }
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    /** Again if the picture has moved under the finger. */
    private static void touch(Page page, int peer) {
        page.waitForCondition(() -> {
            Map<?, ?> place = (Map<?, ?>) page.evaluate("peer => starling.network().place(peer)", peer);
            page.tap(
                    "#net-moving",
                    new Page.TapOptions()
                            .setPosition(
                                    ((Number) place.get("x")).doubleValue(), ((Number) place.get("y")).doubleValue()));
            return page.inputValue("#a").equals(Integer.toString(peer));
        });
    }
}
