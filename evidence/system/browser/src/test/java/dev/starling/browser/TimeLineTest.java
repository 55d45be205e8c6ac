package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.observe.Observation;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The time line: an earlier moment is shown as it was observed, the last one as it is, and an address opens both again. */
final class TimeLineTest {
    /** All that the page shows, in a form that can be compared. */
    private static final String SHOWN = """
            () => { const s = starling.store; return JSON.stringify([[...s.peers], [...s.links.keys()].sort(), s.traffic, s.lost, [...s.items],
              s.summary.published, s.summary.delivered, [...s.missing], [...s.dead], s.cut, [...s.seeds], s.seedLinks.length]); }""";

    private static final String DELIVERED =
            "text => [...starling.store.items.values()].find(item => item.text === text)?.delivered";

    private static Page open(Chromium chromium, Testbed testbed, String more) {
        Page page = chromium.page(1440, 900, ColorScheme.DARK);
        page.navigate(testbed.page().url() + more);
        page.waitForFunction("() => window.starling?.store.peers.size > 3");
        return page;
    }

    /** Waits until the live view equals the last observed moment. */
    private static void awaitLastMoment(Page page) {
        page.waitForFunction("() => { const shown = " + SHOWN + """
                ; const live = shown();
                starling.travel(1e18);
                const last = shown();
                document.getElementById('tl-now').click();
                return live === last; }""");
    }

    private static void obey(Testbed testbed, String... commands) {
        for (String command : commands) {
            assertThat(testbed.live().submit(command).join().ok()).as(command).isTrue();
        }
    }

    private static void travel(Page page, long timeNs) {
        page.evaluate("time => starling.travel(time)", (double) timeNs);
    }

    @Test
    void an_earlier_moment_is_shown_as_it_was_observed_and_the_last_one_as_it_is() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(16, "random:3", 2)) {
            Page page = open(chromium, testbed, "");
            obey(testbed, "speed max", "kill 3", "partition 0-2,4-7 | 8-15", "loss 20%");
            long cutNs = testbed.live().log().since(0, Integer.MAX_VALUE).observations().stream()
                    .filter(seen -> seen instanceof Observation.Obeyed done
                            && done.command().startsWith("partition"))
                    .mapToLong(Observation::timeNs)
                    .findFirst()
                    .orElseThrow();
            obey(testbed, "publish 0 half of you", "heal", "add", "publish 1 all of you", "pause");
            page.waitForFunction("() => window.starling?.store.clock.paused");
            page.waitForFunction("all => starling.store.next >= all", (int)
                    testbed.live().log().count());
            awaitLastMoment(page);

            String now = (String) page.evaluate(SHOWN);
            travel(page, Long.MAX_VALUE);
            assertThat((boolean) page.evaluate("() => starling.store.past")).isTrue();
            assertThat(page.evaluate(SHOWN)).isEqualTo(now);

            travel(page, cutNs + 1_000_000);
            assertThat(page.evaluate("() => starling.store.cut.join()")).isEqualTo("partition 0-2,4-7 | 8-15");
            assertThat(page.evaluate("() => [...starling.store.peers.keys()].join(' ')"))
                    .isEqualTo("0 1 2 4 5 6 7 8 9 10 11 12 13 14 15");
            // With so much lost it may reach few before the halves are one again.
            List<Observation> given = deliveries(testbed, "half of you");
            int some = Math.min(3, given.size());
            travel(page, given.get(some - 1).timeNs());
            assertThat(page.evaluate(DELIVERED, "half of you")).isEqualTo(some);
            page.click("#tl-now");
            assertThat(page.evaluate(SHOWN)).isEqualTo(now);

            // The line goes on growing with the run.
            obey(testbed, "step 5s", "loss 0");
            page.waitForFunction(
                    "() => window.starling?.timeline().marks.some(mark => /^loss 0(.0)?$/.test(mark.text))");
            page.waitForFunction("""
                    () => { const box = document.getElementById('tl-marks');
                      return [...box.querySelectorAll('path')].every(mark => mark.transform.baseVal[0].matrix.e <= box.clientWidth); }""");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static List<Observation> deliveries(Testbed testbed, String text) {
        List<Observation> all = testbed.live().log().since(0, Integer.MAX_VALUE).observations();
        String item = all.stream()
                .filter(seen -> seen instanceof Observation.Published each
                        && each.text().equals(text))
                .map(seen -> ((Observation.Published) seen).item())
                .findFirst()
                .orElseThrow();
        return all.stream()
                .filter(seen -> seen instanceof Observation.Delivered each
                        && each.item().equals(item))
                .toList();
    }

    @Test
    void a_message_is_played_again_slowly_and_its_address_opens_the_same_moment() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(30, "random:3", 5)) {
            Page page = open(chromium, testbed, "");
            obey(testbed, "publish 4 once more");
            page.waitForFunction("() => [...starling.store.items.values()].some(item => item.text === 'once more')");
            page.click("#tab-spacetime");
            page.click("#tl-play");
            page.waitForFunction("() => window.starling?.store.past && (" + DELIVERED + ")('once more') > 5");
            page.click("#tl-play");
            String address = (String) page.evaluate("() => location.hash.slice(1)");
            assertThat(address).contains("view=spacetime", "trace=", "time=");
            assertThat(new TreeSet<>(List.of(address.split("&")))).hasSize(3);
            Object shown = page.evaluate(
                    "() => [document.getElementById('spread-text').textContent, starling.timeline().hops.length].join()");
            Page other = open(chromium, testbed, "&" + address);
            other.waitForFunction("() => window.starling?.store.past && starling.timeline().hops.length > 0");
            assertThat(
                            other.evaluate(
                                    "() => [document.getElementById('spread-text').textContent, starling.timeline().hops.length].join()"))
                    .isEqualTo(shown);
            assertThat(other.isVisible("#st-canvas")).isTrue();
            other.keyboard().press("e");
            assertThat((boolean) other.evaluate("() => starling.store.past")).isFalse();
            // Also a moment and a peer that were chosen in other ways.
            for (String control : List.of("#tl-at", "#log li:first-child .when")) {
                other.click(control);
                other.waitForFunction("() => location.hash.includes('time=')");
                other.click("#tl-now");
                assertThat(other.evaluate("() => location.hash").toString()).doesNotContain("time=");
            }
            other.click("#tab-traces");
            Chromium.sees(other, "#tr-detail", "Network hops");
            travel(other, 0);
            Chromium.sees(other, "#tr-detail", "The trace had not started at this time");
            assertThat(other.locator("#tr-list button").count()).isZero();
            other.click("#tl-now");
            other.fill("#a", "9");
            assertThat(other.evaluate("() => location.hash").toString()).contains("peer=9");
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
