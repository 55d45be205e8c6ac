package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import org.junit.jupiter.api.Test;

/** The state that the testbed's page preserves, and how it reports its own errors. */
final class PageStateTest {
    @Test
    void a_reload_keeps_the_view_settings_and_a_changed_run_is_not_replaced_without_consent() {
        try (Chromium browser = Chromium.start();
                Testbed testbed = Testbed.simulated(3, "full", 1)) {
            Page page = browser.page(1280, 800, ColorScheme.LIGHT);
            page.navigate(testbed.page().url());
            Chromium.sees(page, "#connection", "live");
            page.selectOption("#colour", "role");
            page.click("#more > summary");
            page.click("[data-command=add]");
            page.reload();
            Chromium.sees(page, "#connection", "live");
            assertThat(page.inputValue("#colour")).isEqualTo("role");
            page.evaluate("() => { window.confirm = () => false; }");
            assertThat(page.evaluate("async () => (await import('/run.js')).replaceRun('/api/again', { seed: '2' })"))
                    .isEqualTo(false);
        }
    }

    @Test
    void the_page_works_without_storage_and_does_not_report_its_own_error_as_the_end_of_the_testbed() {
        try (Chromium browser = Chromium.start();
                Testbed testbed = Testbed.simulated(3, "full", 1)) {
            Page page = browser.page(1280, 800, ColorScheme.LIGHT);
            page.addInitScript(
                    "Object.defineProperty(window, 'localStorage', { get() { throw new Error('denied'); } })");
            page.navigate(testbed.page().url());
            Chromium.sees(page, "#connection", "live");
            page.evaluate("() => { TextDecoder.prototype.decode = () => { throw new TypeError('broken'); }; }");
            Chromium.sees(page, "#connection", "error in this page");
        }
    }
}
