package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lessons as a newcomer follows them: what a caption says was to be seen is there, beside it and slowly enough. */
final class LessonsTest {
    private static Page begin(Chromium chromium, Testbed testbed, String lesson) {
        Page page = chromium.page(1440, 900, ColorScheme.DARK);
        page.setDefaultTimeout(60_000);
        page.navigate(testbed.page().url());
        page.waitForFunction("() => window.starling?.network().nodes.length >= 4");
        page.click("#learn");
        page.click("[data-scenario='" + lesson + "']");
        page.waitForSelector("#caption-title:has-text('1 of')");
        return page;
    }

    /** Does what the caption asks for, and reads what there was to be seen. */
    private static String act(Page page, String button) {
        page.click("#caption-buttons button:has-text('" + button + "')");
        page.waitForSelector(
                "#caption-buttons button:has-text('Continue')", new Page.WaitForSelectorOptions().setTimeout(60_000));
        assertThat((boolean)
                        page.evaluate("() => { const box = id => document.getElementById(id).getBoundingClientRect();"
                                + " const picture = document.querySelector('main > section:not([hidden])').getBoundingClientRect();"
                                + " return picture.height > 600 && picture.right <= box('caption').left; }"))
                .as("the picture is beside the caption")
                .isTrue();
        return page.textContent("#caption-text");
    }

    private static void goOn(Page page) {
        page.click("#caption-buttons button:has-text('Continue')");
    }

    private static void heldAtTheEnd(Page page, int checks) {
        goOn(page);
        page.waitForFunction(
                "checks => document.querySelectorAll('#caption-checks .verdict:not(.no)').length === checks", checks);
        assertThat(page.locator("#caption-checks .no").count()).isZero();
    }

    @Test
    @Tag("chromium") // It tests a lesson's content. Firefox plays other lessons.
    void a_message_spreads_slowly_enough_to_be_watched() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = begin(chromium, testbed, "lesson-spreading");
            page.evaluate(
                    "() => { globalThis.had = new Set(); setInterval(() =>"
                            + " had.add([...Array(40).keys()].filter(i => /^hop/.test(starling.network().word(i))).length), 50); }");
            act(page, "Publish from peer 0");
            assertThat((int) page.evaluate("() => had.size"))
                    .as("pictures between nobody and everybody")
                    .isGreaterThan(6);
            assertThat(page.textContent("#spread-text")).containsPattern("39 of 39 after .* over up to [4-7] hops");
            goOn(page);
            act(page, "Publish from peer 20");
            goOn(page);
            act(page, "Change to a ring");
            assertThat(page.isVisible("#spread"))
                    .as("the way of a message that went over other links")
                    .isFalse();
            goOn(page);
            assertThat(act(page, "Publish from peer 0 again")).contains("twenty hops");
            assertThat(page.textContent("#spread-text")).contains("39 of 39", "over up to 20 hops");
            Chromium.sees(page, "#legend", "hops 1–3: 6", "hops 19–20: 3");
            heldAtTheEnd(page, 3);
            page.waitForCondition(() -> testbed.peers().overview().clock().speed() == 1);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    @Tag("chromium") // It tests a lesson's content. Firefox plays other lessons.
    void who_has_missed_a_message_is_seen_to_get_it() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = begin(chromium, testbed, "lesson-halves");
            act(page, "Cut the cable");
            goOn(page);
            act(page, "Publish from peer 0");
            Chromium.sees(page, "#spread-text", "reached 9 of 19");
            assertThat(words(page, 10, 20)).containsOnly("not yet");
            goOn(page);
            act(page, "Repair the cable");
            page.waitForSelector("#kinds button[aria-pressed=true]:has-text('SYNC')");
            // The last one may have to ask for it.
            Chromium.sees(page, "#spread-text", "19 of 19");
            page.waitForFunction(
                    "() => [...Array(19).keys()].every(i => /^hop [1-9]/.test(starling.network().word(i + 1)))");
            Chromium.sees(page, "#log", " of 19, by now 19 of 19");
            goOn(page);
            page.waitForSelector("#kinds button[aria-pressed=false]:has-text('SYNC')");
            act(page, "Publish from peer 10");
            assertThat(page.textContent("#log")).as("what nobody has asked for").doesNotContain("speed");
            heldAtTheEnd(page, 4);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    @Tag("chromium") // It tests a lesson's content. Firefox plays other lessons.
    void everybody_has_a_message_that_was_lost_on_many_ways(@TempDir Path folder) {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = begin(chromium, testbed, "lesson-loss");
            act(page, "Publish from peer 0");
            goOn(page);
            act(page, "Lose 30 %");
            goOn(page);
            assertThat(act(page, "Publish again")).contains("still every peer has it");
            Chromium.sees(page, "#spread-text", "“can you hear me” has reached 19 of 19");
            goOn(page);
            act(page, "End the loss");
            goOn(page);
            act(page, "Disconnect peer 19");
            goOn(page);
            act(page, "Publish a third message");
            Chromium.sees(page, "#spread-text", "“are you still there” has reached 18 of 19");
            assertThat(words(page, 19, 20)).containsOnly("not yet");
            Chromium.screenshot(page, "lesson-loss-missed");
            goOn(page);
            act(page, "Reconnect peer 19");
            Chromium.sees(page, "#spread-text", "“are you still there” has reached 19 of 19");
            Chromium.screenshot(page, "lesson-loss-repaired");
            heldAtTheEnd(page, 2);

            Path file = folder.resolve("run.html");
            page.click("#hall");
            Chromium.download(page, "#save-page", file);
            Page alone = chromium.page(1440, 900, ColorScheme.DARK);
            alone.navigate(file.toUri().toString());
            Chromium.sees(alone, "#connection", "a saved run");
            alone.waitForFunction("() => window.starling?.network().nodes.length >= 20");
            Chromium.sees(alone, "#caption-text", "It compares its cache");
            alone.locator("#tl-marks path").first().dispatchEvent("click");
            Chromium.sees(alone, "#caption-text", "Peers exchange UDP datagrams");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    @Tag("chromium") // It tests a lesson's content. Firefox plays other lessons.
    void a_cross_that_nobody_covers_is_where_each_seed_was() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = begin(chromium, testbed, "lesson-seeds");
            act(page, "Publish from peer 0");
            goOn(page);
            assertThat(act(page, "Kill the first bootstrap node")).contains("A grey cross is where it was");
            crossesAreSeen(page, 1);
            goOn(page);
            act(page, "Kill the second bootstrap node");
            crossesAreSeen(page, 2);
            goOn(page);
            act(page, "Publish again");
            goOn(page);
            act(page, "Add a peer");
            crossesAreSeen(page, 2);
            heldAtTheEnd(page, 3);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_teacher_plays_a_file_of_their_own_and_goes_on_after_a_reload(@TempDir Path folder) throws IOException {
        String lesson = """
                name: mine
                about: Who is left.
                lesson: true
                peers: 5
                event:
                  - {at: 1s, do: kill 4, press: End <b>four</b>, say: Five are there., see: Four are left.}
                  - {at: 1500ms, do: kill 4, expect: {ok: false}, press: Once more, say: Can it die twice?, see: It cannot.}
                  - {at: 2s, do: add, say: One more?}
                checks: {peers: 5}
                """;
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--transport", "srp", "--simulated", "--peers", "4", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            page.click("#learn");
            page.waitForSelector("#dialog-lessons[open]");
            page.setInputFiles("#own-file", Files.writeString(folder.resolve("wrong.yaml"), lesson + "pears: 3"));
            Chromium.sees(page, "#own-problem", "wrong.yaml", "pears");
            page.setInputFiles("#own-file", Files.writeString(folder.resolve("mine.yaml"), lesson));
            assertThat(act(page, "End <b>four</b>")).isEqualTo("Four are left.");
            page.reload();
            Chromium.sees(page, "#caption-text", "Four are left.");
            assertThat(Axe.findings(page, "a lesson")).isEmpty();
            goOn(page);
            assertThat(act(page, "Once more"))
                    .as("a step that has to be refused")
                    .isEqualTo("It cannot.");
            page.reload();
            Chromium.sees(page, "#caption-text", "It cannot.");
            Chromium.sees(page, "#caption-question:visible", "Can it die twice?");
            goOn(page);
            act(page, "add");
            heldAtTheEnd(page, 1);
            assertThat(chromium.complaints())
                    .hasSize(Firefox.SELECTED ? 0 : 1)
                    .allMatch(line -> line.contains("status of 400"));
        }
    }

    @Test
    void each_kind_of_lesson_leads_back_to_the_first_screen() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(List.of("testbed", "--peers", "3", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            for (String lesson : List.of("lesson-snapshot", "lesson-server", "lesson-nat")) {
                page.click("#learn");
                page.click("[data-scenario='" + lesson + "']");
                page.click("#caption .leave");
                firstScreenIsShown(page);
            }

            page.click("#learn");
            page.click("[data-scenario='lesson-snapshot']");
            page.click("#caption-end");
            page.click("#learn");
            page.click("#dialog-lessons .leave");
            firstScreenIsShown(page);
            assertThat(chromium.errors()).isEmpty();
        }
    }

    private static void firstScreenIsShown(Page page) {
        Chromium.sees(page, "#intro-text:visible", "3 peers on this machine", "libp2p");
        Chromium.sees(page, "#ping-text:visible", "The PONG came back");
        Chromium.sees(page, "#cut-text:visible", "3000 in total");
    }

    private static void crossesAreSeen(Page page, int crosses) {
        page.waitForFunction("""
                        crosses => {
                          const { atRest, ghosts, nodes, place } = starling.network();
                          const far = (one, other) => Math.hypot(one.x - other.x, one.y - other.y);
                          return atRest && ghosts.filter(ghost => nodes.every(node => far(place(ghost), place(node)) > 14)).length === crosses;
                        }""", crosses);
    }

    private static List<String> words(Page page, int from, int to) {
        List<String> words = new ArrayList<>();
        for (int peer = from; peer < to; peer++) {
            words.add(String.valueOf(page.evaluate("peer => starling.network().word(peer)", peer)));
        }
        return words;
    }

    @Test
    void a_cut_is_right_as_the_snapshot_has_it_and_wrong_when_it_is_drawn_so() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = begin(chromium, testbed, "lesson-snapshot");
            assertThat(act(page, "Take a snapshot")).contains("Chandy and Lamport");
            Chromium.sees(page, "#main", "Chandy–Lamport snapshot");
            Chromium.screenshot(page, "lesson-snapshot");
            page.click("#tab-snapshots");
            Chromium.sees(page, "#sn-detail", "conserved: 6000 of 6000");
            goOn(page);
            act(page, "Pause the simulation");
            Chromium.sees(page, "#st-status", "the snapshot is consistent");
            goOn(page);
            page.selectOption("#st-cut", "own");
            Chromium.sees(page, "#st-status", "the cut is consistent");
            // As the caption says: behind the tip of an arrow that begins to the right of the cut.
            page.waitForFunction("""
                    () => {
                      const { messages, message, from, to, point } = starling.spacetime();
                      const all = [...Array(messages).keys()].map(message);
                      const one = all.find(each => each.state === 1 && each.from >= 0 && each.to >= 0
                        && each.sent > (from + to) / 2 && each.end < to - (to - from) / 50);
                      if (!one) {
                        return false;
                      }
                      const { x, y } = point(one.to, one.end + (to - from) / 100);
                      const canvas = document.getElementById('st-canvas');
                      const box = canvas.getBoundingClientRect();
                      for (const type of ['pointerdown', 'pointerup']) {
                        canvas.dispatchEvent(new PointerEvent(type, { clientX: box.x + x, clientY: box.y + y, pointerId: /Firefox/.test(navigator.userAgent) ? 0 : 1, bubbles: true }));
                      }
                      return true;
                    }""");
            Chromium.sees(page, "#st-status", "the cut is inconsistent");
            act(page, "Resume the simulation");
            goOn(page);
            assertThat(act(page, "Let peer 3 take a snapshot")).contains("Lai and Yang");
            Chromium.sees(page, "#cut-card:visible", "6000 in total");
            heldAtTheEnd(page, 2);
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
