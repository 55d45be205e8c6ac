package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The functions that every panel has: the progress bar, the clock, sharing, and the export with its captions. */
final class ShellTest {
    @TempDir
    private Path folder;

    private Page exported(Chromium chromium, Page page) {
        Path file = folder.resolve("run.html");
        page.click("#hall");
        Chromium.download(page, "#save-page", file);
        page.click("#dialog-hall [data-close]");
        Page alone = chromium.page(1280, 720, ColorScheme.LIGHT);
        alone.navigate(file.toUri().toString());
        Chromium.sees(alone, "#connection", "a saved run");
        return alone;
    }

    @Test
    void a_large_run_shows_its_progress_while_it_starts() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal =
                        Terminal.start(List.of("testbed", "--simulated", "--peers", "10000", "--port", "0"))) {
            Page page = chromium.page(1280, 720, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            Chromium.sees(page, "#starting:visible", "The run is starting", " of ");
            Chromium.sees(page, "#connection", "starting");
            Scripts.await(page, "document.getElementById('starting-bar').position > 0");
            Chromium.screenshot(page, "starting");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void an_overlay_is_paused_stepped_shared_replayed_and_restarted() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--overlay", "plumtree", "--simulated", "--peers", "8", "--port", "0"))) {
            Page page = chromium.page(1280, 720, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            page.click("[data-line='join 5']");
            Chromium.sees(page, "#run", "13 peers");
            page.click("#pause");
            page.click("#step");
            page.click("#pause[aria-label=Resume]");
            page.click("#share");
            page.waitForSelector("#dialog-share[open]");
            String recording = page.inputValue("#share-file");
            page.click("#dialog-share [data-close]");

            page.click("#restart");
            Chromium.sees(page, "#run", "8 peers");
            page.click("#share");
            page.fill("#share-file", recording);
            page.click("#replay-file");
            Chromium.sees(page, "#run", "13 peers");
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @Test
    void the_captions_of_an_exported_scenario_follow_its_timeline_and_it_does_not_fall_behind() throws IOException {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = StudentTest.testbed()) {
            Page page = chromium.page(1280, 720, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            page.setInputFiles("#own-file", Files.writeString(folder.resolve("mine.yaml"), """
                    name: mine
                    about: Two peers fail.
                    peers: 5
                    lasts: 3s
                    event:
                      - {at: 1s, do: kill 4, say: The first peer fails.}
                      - {at: 2s, do: kill 3, say: The second peer fails.}
                    checks: {peers: 3}
                    """));
            Chromium.sees(page, "#caption-text", "Finished: all checks passed. The peers keep running.");

            Page alone = exported(chromium, page);
            assertThat(alone.textContent("#caption-text")).isEqualTo("Finished: all checks passed.");
            // The page measures its pace over two seconds.
            alone.evaluate(
                    "() => { const now = performance.now.bind(performance); performance.now = () => now() + 3000; }");
            alone.click("#theme");
            assertThat(alone.isVisible("#behind")).isFalse();
            for (String caption : List.of("The second peer fails.", "The first peer fails.")) {
                alone.keyboard().press("[");
                Chromium.sees(alone, "#caption-text", caption);
            }
            Chromium.sees(alone, "#caption-checks", "… the expected peers are running");
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @Test
    void an_exported_demonstration_has_the_events_and_the_captions_of_its_steps() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = StudentTest.testbed()) {
            Page page = StudentTest.begin(chromium, terminal, "lesson-gnutella");
            StudentTest.step(page);
            String explanation = StudentTest.step(page);
            page.reload();
            Chromium.sees(page, "#caption-text", explanation);

            Page alone = exported(chromium, page);
            Chromium.sees(alone, "#caption-text", "Where will peer 0 send its Query?");
            alone.click("#skip");
            Chromium.sees(alone, "#caption-text", explanation);
            assertThat(alone.locator("#scene .cross").count()).isEqualTo(3);
            page.click("#hall");
            Chromium.download(page, "#save-svg", folder.resolve("scene.svg"));
            assertThat(folder.resolve("scene.svg")).content().startsWith("<svg").contains("</text>");
            assertThat(chromium.errors()).isEmpty();
        }
    }
}
