package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A student with a small screen goes back in a lesson, reopens its text and experiments, also without a mouse. */
final class StudentTest {
    private static final String CONTINUE = "#caption-buttons button:has-text('Continue')";

    /** Returns the parts of a lesson that are cut off or that need scrolling. */
    private static final String OUT_OF_SIGHT = """
            () => [...document.querySelectorAll('html, #caption, #tables, #event')]
              .filter(box => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1 || box.getBoundingClientRect().bottom > innerHeight + 1)
              .map(box => box.id || box.tagName)""";

    static Terminal testbed() {
        return Terminal.start(List.of("testbed", "--simulated", "--peers", "4", "--port", "0"));
    }

    static Page begin(Chromium chromium, Terminal terminal, String lesson) {
        Page page = chromium.page(1280, 720, ColorScheme.LIGHT);
        page.navigate(terminal.page());
        page.click("#learn");
        page.click("[data-scenario='" + lesson + "']");
        Chromium.sees(page, "#caption-title", ", 1 of");
        return page;
    }

    /** Runs the step whose question is shown or follows, skips a demonstration's animation, and returns the explanation. */
    static String step(Page page) {
        if (page.isVisible(CONTINUE)) {
            page.click(CONTINUE);
        }
        page.click("#caption-buttons button");
        return explanation(page);
    }

    private static String explanation(Page page) {
        Scripts.await(
                page,
                "(document.getElementById('skip')?.click(), document.getElementById('caption-buttons').textContent === 'Continue')");
        return page.textContent("#caption-text");
    }

    private static void type(Page page, String command) {
        page.keyboard().press(":");
        page.keyboard().type(command + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lesson-gnutella", "lesson-server", "lesson-halves"})
    void a_student_goes_back_reopens_the_text_and_restarts_on_every_panel(String lesson) {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = testbed()) {
            Page page = begin(chromium, terminal, lesson);
            String first = step(page);
            page.click(CONTINUE);
            String question = page.textContent("#caption-text");
            String second = step(page);

            page.click("#caption-end");
            page.click("#caption-open");
            Chromium.sees(page, "#caption-text:visible", second);
            page.goBack();
            Chromium.sees(page, "#caption-text", question);
            Scripts.awaitValue(page, "(await (await import('/api.js')).get('/api/run')).done", 1);
            page.click("#caption-back");
            Chromium.sees(page, "#caption-text", first);
            assertThat(step(page)).isEqualTo(second);

            page.click("#restart");
            Chromium.sees(page, "#caption-title", ", 1 of");
            assertThat(step(page)).isEqualTo(first);
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @Test
    @Tag("quick")
    void a_lesson_says_that_it_undoes_an_experiment_and_needs_no_mouse() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = testbed()) {
            Page page = begin(chromium, terminal, "lesson-gnutella");
            Scripts.await(page, "document.activeElement.textContent === 'Send the Query'");
            page.keyboard().press("Enter");
            explanation(page);
            page.keyboard().press("Enter");
            Chromium.sees(page, "#caption-title", ", 2 of");

            type(page, "finish");
            Chromium.sees(page, "#caption-departed:visible", "The lesson undoes them");
            page.keyboard().press("Escape");
            page.keyboard().press(">");
            assertThat(explanation(page)).contains("these 3 duplicates");
            assertThat(page.locator("#scene .cross").count()).isEqualTo(3);
            assertThat(page.isVisible("#caption-departed")).isFalse();

            page.keyboard().press("i");
            page.keyboard().press("Enter");
            Chromium.sees(page, "#caption-checks:visible", "✓ A peer drops a GUID that it has seen");
            page.keyboard().press("<");
            Scripts.await(page, "document.activeElement.textContent === 'Forward it'");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void going_back_undoes_an_experiment() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = testbed()) {
            Page page = begin(chromium, terminal, "lesson-gnutella");
            String first = step(page);
            page.click(CONTINUE);
            type(page, "finish");
            page.waitForSelector("#caption-departed");

            page.click("#caption-back");

            Chromium.sees(page, "#caption-text", first);
            assertThat(page.isVisible("#caption-departed")).isFalse();
        }
    }

    @Test
    void a_step_among_live_peers_revives_a_killed_peer_and_resumes_a_paused_run() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = testbed()) {
            Page page = begin(chromium, terminal, "lesson-seeds");
            page.keyboard().press("k");
            Chromium.sees(page, "#caption-departed:visible", "The lesson undoes them");
            step(page);
            Chromium.sees(page, "#spread-text", "19 of 19");

            page.click("#caption-back");
            Chromium.sees(page, "#caption-buttons", "Publish from peer 0");
            page.click("#pause");
            Chromium.sees(page, "#log", "paused");
            step(page);
            Chromium.sees(page, "#spread-text", "19 of 19");
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @ParameterizedTest
    @Tag("chromium") // The fonts, and so the sizes, depend on the browser.
    @ValueSource(strings = {"nat", "tree", "gnutella", "gossip", "kademlia", "offline", "space", "snapshot", "server"})
    void every_step_is_readable_without_scrolling_at_1280_by_720(String name) {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = testbed()) {
            Page page = begin(chromium, terminal, "lesson-" + name);
            for (int step = 1; page.textContent("#caption-title").contains(step + " of"); step++) {
                assertThat(page.evaluate(OUT_OF_SIGHT)).as("question %d", step).isEqualTo(List.of());
                step(page);
                Chromium.screenshot(page, "small-" + name + "-" + step);
                assertThat(page.evaluate(OUT_OF_SIGHT))
                        .as("explanation %d", step)
                        .isEqualTo(List.of());
                page.click(CONTINUE);
            }
            Chromium.sees(page, "#caption-text", "The lesson is finished");
            // The checks of an overlay hold once the round after the last step has ended.
            page.waitForFunction("() => !document.querySelector('#caption-checks .no')");
            assertThat(chromium.errors()).isEmpty();
        }
    }
}
