package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scenarios that run by themselves on the page of {@code ./starling testbed}, and are judged at their end as in the terminal. */
final class ScenariosTest {
    @TempDir
    private Path folder;

    private void play(Page page, String text) throws IOException {
        page.click("#learn");
        page.waitForSelector("#dialog-lessons[open]");
        page.setInputFiles("#own-file", Files.writeString(folder.resolve("mine.yaml"), text));
    }

    @Test
    void nothing_is_judged_before_the_end_and_then_all_that_the_terminal_judges() throws IOException {
        Path recording = folder.resolve("run.jsonl");
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(List.of(
                        "testbed",
                        "--transport",
                        "srp",
                        "--simulated",
                        "--peers",
                        "4",
                        "--port",
                        "0",
                        "--record",
                        recording.toString()))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.setDefaultTimeout(60_000);
            page.navigate(terminal.page());
            terminal.type("kill 3", "killed peer 3");
            play(page, """
                    name: mine
                    about: Who is left.
                    peers: 5
                    lasts: 120s
                    event:
                      - {at: 1s, do: publish 0 hello, expect: {received: 3}, say: Five are there., see: All have it.}
                      - {at: 119s, do: kill 4}
                    checks: {peers: 4}
                    """);
            Chromium.sees(page, "#caption-text", "Five are there. All have it.");
            assertThat(page.locator("#caption-checks .open").count()).isOne();
            assertThat(page.locator("#caption-checks .no").count()).isZero();
            assertThat(Axe.findings(page, "a scenario")).isEmpty();
            page.selectOption("#speed", "max");
            page.waitForSelector("#caption-text:has-text('Finished: 1 of 2 checks failed')");
            Chromium.sees(
                    page,
                    "#caption-checks",
                    "✓ the expected peers are running",
                    "✗ step 1, publish 0 hello: expected received 3, not 4");
            assertThat(Files.readString(recording))
                    .as("the recording of the first run")
                    .contains("kill 3", "endNs");

            // The overlay's events go on while its page is on the way.
            AtomicInteger loads = new AtomicInteger();
            page.route("**/", slow -> {
                if (loads.incrementAndGet() == 1) {
                    LockSupport.parkNanos(Duration.ofSeconds(4).toNanos());
                }
                slow.resume();
            });
            play(page, """
                    name: other
                    about: One who is not there.
                    overlay: gossip
                    peers: 6
                    rounds: 2
                    event:
                      - {round: 2, do: kill 77}
                    checks: {peers: 6}
                    """);
            page.waitForSelector("#ring");
            assertThat(loads).hasValue(1);
            Chromium.sees(
                    page, "#caption-checks", "✓ the expected peers are running", "✗ step 1, kill 77: there is no peer");
            page.click("#keep");
            page.click("#compare");
            page.click("#comparisons a");
            Chromium.sees(page, "#numbers", "5 of 5");
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
