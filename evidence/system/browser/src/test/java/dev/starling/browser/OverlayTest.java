package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.run.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The page of an overlay: lookups and messages on their way, dark, light and narrow, and its controls. */
final class OverlayTest {
    private static Testbed start(OverlayKind kind, int peers) {
        return Testbed.of(new Setup(new OverlayProtocol(kind), peers, 3, /* simulated= */ true));
    }

    @ParameterizedTest
    @EnumSource(names = {"KADEMLIA", "GOSSIPSUB"})
    void an_overlay_is_seen_dark_light_and_narrow(OverlayKind kind) throws IOException {
        try (Chromium chromium = Chromium.start();
                Testbed running = start(kind, 48)) {
            shoot(chromium, running, kind + "-dark", 1440, 900, ColorScheme.DARK);
            shoot(chromium, running, kind + "-light", 1440, 900, ColorScheme.LIGHT);
            shoot(chromium, running, kind + "-narrow", 390, 844, ColorScheme.DARK);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void shoot(
            Chromium chromium, Testbed running, String name, int width, int height, ColorScheme scheme) {
        Page page = chromium.page(width, height, scheme);
        page.setDefaultTimeout(180_000);
        page.navigate(running.page().url());
        page.waitForSelector("#rounds td");
        page.waitForFunction("() => document.querySelectorAll('#walks button').length > 0");
        Chromium.awaitTransitions(page);
        // The picture has the room that is there.
        assertThat((boolean) page.evaluate("() => document.querySelector('main > section').clientWidth"
                        + " > 0.9 * document.getElementById('main').clientWidth"))
                .isTrue();
        Chromium.screenshot(page, "overlay-" + name);
        int hangsOver = (int) page.evaluate(
                "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
        assertThat(hangsOver).as(name).isZero();
        assertThat(Axe.findings(page, name)).isEmpty();
        page.context().close();
    }

    private static void type(Page page, String line, String answer) {
        page.evaluate("() => { document.getElementById('command-line').open = true; }");
        page.fill("#line", line);
        page.press("#line", "Enter");
        Chromium.sees(page, "#toast", answer);
    }

    /** Goes to the beginning of the round before which that has happened. */
    private static void visit(Page page, String happened) {
        page.locator("#tl-marks path", new Page.LocatorOptions().setHasText(happened))
                .first()
                .dispatchEvent("click");
    }

    /** A time in the first round of Plumtree at which some have its message, and how many. */
    private static final String HALFWAY = """
            async () => {
              const { rounds } = await (await import('/api.js')).get('/api/rounds');
              const round = rounds.find(each => each.overlay === 'plumtree');
              const times = round.walks[0].steps.map(step => step[0]);
              const afterMs = (times[4] + times.find(time => time > times[4])) / 2;
              return [(round.beganMs + afterMs) / 1000, times.filter(time => time <= afterMs).length].map(String);
            }""";

    @Test
    void earlier_rounds_are_shown_as_they_were_and_are_one_file_that_plays_by_itself(@TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("run.html");
        try (Chromium chromium = Chromium.start()) {
            Page page = chromium.page(1440, 900, ColorScheme.DARK);
            try (Testbed running = start(OverlayKind.NAPSTER, 16)) {
                page.navigate(running.page().url());
                page.waitForSelector("#rounds td");
                type(page, "kill server", "killed the server");
                type(page, "overlay plumtree", "peers restart with");
                visit(page, "peers restart with");
                Chromium.sees(page, "#now", ": received by 0 of 15 so far.");
                page.click("#hall");
                Chromium.download(page, "#save-page", file);
                page.click("#dialog-hall [data-close]");

                List<?> halfway = (List<?>) page.evaluate(HALFWAY);
                Page phone = chromium.phone();
                phone.navigate(running.page().url() + "&time=" + halfway.getFirst());
                phone.waitForSelector("body.past");
                Chromium.sees(phone, "#now", ": received by " + halfway.getLast() + " of 15 so far.");
                Chromium.screenshot(phone, "overlay-past-narrow");
                Chromium.scrollsUnderAFinger(phone, "#ring");
                phone.context().close();

                visit(page, "killed the server");
                Chromium.sees(page, "#legend", "has no server to ask");
                assertThat(page.url()).contains("#time=");
                type(page, "kill 15", "killed peer 15");
                Chromium.sees(page, "#tl-time", "now");
                Chromium.sees(page, "#legend", "killed");
                assertThat(page.evaluate("async () => (await import('/overlay-shown.js')).now.known.get(15)"))
                        .as("the last one is dead where it was, and not on the first")
                        .isEqualTo(15.0 / 16);
                assertThat(chromium.complaints()).isEmpty();
            }
            Page alone = chromium.page(1440, 900, ColorScheme.LIGHT);
            alone.navigate(file.toUri().toString());
            Chromium.sees(alone, "#connection", "a saved run");
            Chromium.sees(alone, "#now", ": received by 15 of 15.");
            visit(alone, "round 1");
            Chromium.sees(alone, "#legend", "logged in at the server");
            Chromium.sees(alone, "#now", "0 of 10 found so far");
            Chromium.sees(alone, "#ring-alt", "16 peers and the server");
            Chromium.screenshot(alone, "overlay-saved");
            assertThat(Axe.findings(alone, "a saved overlay")).isEmpty();
            alone.selectOption("#tl-speed", "10");
            alone.click("#tl-play");
            Chromium.sees(alone, "#tl-time", "now");
            Chromium.sees(alone, "#title", "plumtree");

            Chromium.sees(page, "#connection", "the testbed has ended");
            assertThat(page.locator("[data-line]:enabled").count()).isZero();
            assertThat(chromium.complaints()).allMatch(complaint -> complaint.contains("net::ERR_"));
        }
    }

    private static void everyLookupHasTheSameResponsesInItsTableAndItsChart(Page page) {
        int late = 0;
        for (Locator lookup : page.locator("#walks button").all()) {
            lookup.click();
            int responses = page.locator("#steps tbody tr:not(:has-text('no response'))")
                    .count();
            assertThat(page.textContent("#way-alt")).startsWith(responses + " response");
            late += page.locator("#steps tbody tr:has-text('after the end')").count();
        }
        assertThat(late).as("responses after the end of a lookup").isPositive();
    }

    private static void pausedLookupShowsBucketsAndReferrals(Page page) {
        page.click("#hold");
        page.waitForSelector("#hold[aria-pressed=true]");
        String lookup = page.textContent("#now");
        String requester = lookup.split(" ", -1)[1];
        Chromium.sees(page, "#routing", "Routing table of peer " + requester, "Bucket", "Contacts");
        page.click("details.table summary");
        Chromium.sees(page, "#steps", "XOR distance", "routing table", "Referrals");
        assertThat(page.locator("#steps td:nth-child(3):text-matches('^peer')").count())
                .as("requests that follow a referral")
                .isPositive();
        everyLookupHasTheSameResponsesInItsTableAndItsChart(page);
        lookup = page.textContent("#now");
        page.waitForResponse(response -> response.url().contains("/api/rounds"), () -> {});
        assertThat(page.textContent("#now")).as("after a further round").isEqualTo(lookup);
        page.click("details.table summary");
    }

    @Test
    void what_is_pressed_happens_between_two_rounds() throws IOException {
        try (Chromium chromium = Chromium.start();
                Testbed running = start(OverlayKind.KADEMLIA, 30)) {
            Page page = chromium.page(1440, 900, ColorScheme.DARK);
            page.setDefaultTimeout(180_000);
            page.navigate(running.page().url());
            page.waitForSelector("#rounds td");
            // What the asker has itself is found at the first moment, also when that is looked at later.
            page.waitForFunction("() => document.querySelectorAll('#tl-marks path').length > 1");
            visit(page, "round 2");
            Chromium.sees(page, "#walks", "in progress", "found, 0 queried");
            page.click("#hold");
            Chromium.sees(page, "#tl-time", "now");
            pausedLookupShowsBucketsAndReferrals(page);
            page.click("[data-line='partition 50%']");
            Chromium.sees(page, "#toast", "a partition cuts off 15 of 30 peers");
            Chromium.sees(page, "#run", "partition");
            page.click("[data-line='heal']");
            Chromium.sees(page, "#toast", "the partition has healed");
            type(page, "kill 77", "there is no peer 77");
            type(page, "hostile 5", "5");
            Chromium.sees(page, "#run", "5 hostile");
            Chromium.screenshot(page, "overlay-hostile");
            page.click("[data-line='kill 30%']");
            Chromium.sees(page, "#legend", "hop 1", "attacker", "killed");
            page.click("#hall");
            Path picture = Environment.temporary("overlay.svg");
            Chromium.download(page, "#save-svg", picture);
            assertThat(picture).content().startsWith("<svg").contains("<path");
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
