package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.run.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page says what is so: of a run that is replayed, of what applies, of what it cannot keep up with, and of the end. */
final class TruthTest {
    private static final String PLACES = """
            () => [...document.querySelectorAll('aside [data-command], aside input')].map(each => {
              const { x, y } = each.getBoundingClientRect();
              return `${each.dataset.command ?? each.id} ${Math.round(x)} ${Math.round(y + document.getElementById('side').scrollTop)}`;
            })""";

    /** The lines that the chart of the coverage has drawn below its bars. */
    private static final String CHART_LABELS = """
            echarts.getInstanceByDom(document.getElementById('ch-coverage')).getZr().storage.getDisplayList(true)
              .map(part => part.style.text).filter(text => /^(\\d+ |\\()/.test(text))""";

    @Test
    void a_recording_is_replayed_exactly_with_its_links_and_then_the_testbed_ends(@TempDir Path folder)
            throws IOException {
        Path scenario = Files.writeString(folder.resolve("bad-links.yaml"), """
                name: bad-links
                about: Slow, lossy and behind NATs.
                world: simulated
                transport: udp
                peers: 8
                topology: ring
                seed: 9
                patience: 20s
                whole: false
                links: {latency: 60ms 250ms, loss: 10%, nat: srp-30, kbit-per-second: 2000}
                event:
                  - {at: 500ms, do: publish 0 through it all, expect: {received: 7}}
                """);
        Path recording = folder.resolve("run.jsonl");
        Terminal.output("testbed", "run", scenario.toString(), "--simulated", "--record", recording.toString());
        try (Chromium chromium = Chromium.start()) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            try (Terminal terminal = Terminal.start(
                    List.of("testbed", "--transport", "srp", "--simulated", "--peers", "4", "--port", "0"))) {
                page.navigate(terminal.page());
                page.click("#share");
                page.waitForSelector("#dialog-share[open]");
                page.setInputFiles("#file", recording);
                page.waitForFunction("() => document.getElementById('share-file').value.includes('through it all')");
                page.click("#replay-file");
                Chromium.sees(page, "#run", "seed 9");
                page.selectOption("#speed", "10");
                Chromium.sees(page, "#log", "exactly the same as the recorded run");

                page.reload();
                Chromium.sees(page, "#loss-out", "10 %");
                assertThat(List.of(page.inputValue("#lat-min"), page.inputValue("#lat-max")))
                        .containsExactly("60", "250");
                terminal.type("loss 30%", "loss 30");
                Chromium.sees(page, "#loss-out", "30 %");
                assertThat(chromium.complaints()).isEmpty();
            }
            Chromium.sees(page, "#connection", "the testbed has ended");
            assertThat(page.locator("[data-command]:enabled").count()).isZero();
            assertThat(page.evaluate("() => getComputedStyle(document.querySelector('.picture')).filter"))
                    .isEqualTo("grayscale(1)");
            page.click("#learn");
            Chromium.sees(page, "#toast", "Starling does not respond. It may have ended.");
        }
    }

    @Test
    @Tag("chromium") // It tests the reports of an overloaded server.
    void a_speed_that_is_not_reached_is_said() {
        Setup plan = Testbed.setup(/* simulated= */ true, 2, 8, "full", MainJob.Transport.UDP);
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(plan, /* observations= */ 32)) {
            Page page = ViewsTest.open(chromium, testbed);
            ViewsTest.obey(testbed, "speed 1000000");
            Chromium.sees(page, "#behind", "× of 1000000×: this machine cannot keep up");
            ViewsTest.obey(testbed, "pause");
            page.waitForFunction("() => !document.getElementById('behind').textContent.includes('cannot keep up')");
            assertThat(page.isVisible("#behind")).isFalse();
        }
    }

    @Test
    void controls_keep_their_places_and_kinds_of_messages_their_colours() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(8, "random:3", 2)) {
            Page page = ViewsTest.open(chromium, testbed);
            page.click("#more > summary");
            Object places = page.evaluate(PLACES);
            Map<?, ?> colours = colours(page);
            for (String command : List.of(
                    "snapshot 0",
                    "topology ring",
                    "topology full",
                    "cut 0 1",
                    "cut 0 2",
                    "cut 0 3",
                    "cut 0 4",
                    "kill 7")) {
                ViewsTest.obey(testbed, command);
            }
            page.fill("#find", "5");
            Chromium.sees(page, "#peer", "Peer 5");
            Chromium.sees(page, "#log", "kill 7");
            Chromium.sees(page, "#cuts", "cut 0 4");
            assertThat(page.evaluate(PLACES)).isEqualTo(places);

            page.reload();
            page.waitForSelector("#kinds button:has-text('MARKER')");
            Map<Object, Object> later = new HashMap<>(colours(page));
            assertThat(later).containsAllEntriesOf(colours).containsKeys("lost", "PING", "PONG", "PUBLISH");
            assertThat(later.values()).as("red is for what is lost").doesNotHaveDuplicates();
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void keep(Page page, String text) {
        page.click("#tab-traces");
        page.click("#tr-list button:has-text('" + text + "')");
        page.click("#tab-network");
        page.click("#spread-keep");
        Chromium.sees(page, "#toast", "Saved.");
    }

    @Test
    void a_compared_message_has_the_conditions_of_its_publication_and_says_if_it_is_partial() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--simulated", "--peers", "8", "--topology", "full", "--port", "0"))) {
            String url = terminal.page();
            terminal.type("latency 20ms 40ms", "one-way latency");
            terminal.type("publish 0 clean", "received by 7 of 7");
            terminal.type("loss 5%", "loss 5");
            terminal.type("partition 0-3 | 4-7", "partitioned");
            terminal.type("speed 20", "virtual seconds");
            terminal.type("publish 0 halved", "received by 3 of 7");
            terminal.type("speed 1", "virtual seconds");
            terminal.type("add", "peer 8");
            Page page = chromium.page(1280, 720, ColorScheme.LIGHT);
            page.navigate(url);
            keep(page, "clean");
            keep(page, "halved");

            page.click("#tab-charts");
            Scripts.awaitValue(page, CHART_LABELS, List.of("1 hello from pee…", "2 clean", "3 halved", "(3 of 7)"));
            page.click("#compare");
            page.click("#comparisons a");
            Chromium.sees(page, "#left-title", "8 peers, full, tcp, simulated, loss 0 %, latency 20–40 ms: clean");
            Chromium.sees(page, "#right-title", "8 peers", "loss 5 %, latency 20–40 ms, partition 0-3 | 4-7: halved");
            Chromium.sees(page, "#numbers", "left7 of 7", "right3 of 7 (partial");
            assertThat(page.locator("#numbers tr").last().boundingBox().y).isLessThan(700);
            Chromium.screenshot(page, "compare-partial");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_message_that_is_saved_during_its_slow_motion_is_saved_whole() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(20, "ring", 2)) {
            Page page = ViewsTest.open(chromium, testbed);
            page.click("aside [data-command=publish]");
            Chromium.sees(page, "#spread-text", "hello flock");
            page.click("#spread-keep");
            Chromium.sees(page, "#toast", "Saved.");
            page.click("#compare");
            page.click("#comparisons a");
            Chromium.sees(page, "#numbers", "right19 of 19");
        }
    }

    private static Map<?, ?> colours(Page page) {
        return (Map<?, ?>) page.evaluate("""
                () => Object.fromEntries([...document.querySelectorAll('#kinds i, #dialog-legend .lost')]
                  .map(key => [key.parentElement.textContent.trim(), getComputedStyle(key).backgroundColor]))""");
    }
}
