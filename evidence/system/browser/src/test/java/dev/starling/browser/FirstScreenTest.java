package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.run.Setup;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The first screen explains itself, and leads to a ping, a trace and a snapshot on either protocol stack. */
final class FirstScreenTest {
    @Test
    void the_first_command_of_the_readme_shows_a_traced_ping_and_a_snapshot_without_a_click() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(List.of("testbed"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            Chromium.sees(page, "#intro-text", "20 peers on this machine", "libp2p");
            Chromium.sees(page, "#ping-spans:visible", "peer 0: PING", "PONG");
            Chromium.sees(page, "#cut-card:visible", "Chandy–Lamport snapshot", "20 peers held", "20000 in total");

            page.click("#cut-replay");
            Chromium.sees(page, "#legend", "state recorded: 20");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void the_space_time_diagram_opens_at_the_last_action() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(List.of("testbed", "--peers", "6", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            page.waitForFunction(
                    "() => window.starling && starling.store.timeNs > starling.store.controls.at(-1)?.endNs + 4e9");
            page.click("#tab-spacetime");
            Chromium.sees(page, "#st-status", "the snapshot is consistent");
            page.waitForFunction("() => window.starling?.spacetime().arrows >= 30"); // Each channel has a marker.
            Chromium.screenshot(page, "spacetime-snapshot");

            page.click("#tab-network");
            terminal.type("ping 2 4", "2 -> 4");
            Chromium.sees(page, "#ping-text", "Peer 2");
            page.click("#tab-spacetime");
            page.waitForFunction("() => window.starling?.spacetime().arrows === 2");
            assertThat(page.isChecked("#st-follow")).isFalse();
            Chromium.screenshot(page, "spacetime-ping");

            page.click("#st-follow");
            page.waitForFunction("() => window.starling?.spacetime().to - starling.spacetime().from > 1e9");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_ticket_opens_the_page_once_and_a_page_without_the_token_says_what_is_missing() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            String launchUrl = testbed.page().newLaunchUrl();
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(launchUrl);
            Chromium.sees(page, "#intro-text", "4 peers");
            page.reload();
            Chromium.sees(page, "#intro-text", "4 peers");

            for (String url :
                    List.of(launchUrl, "http://localhost:" + testbed.page().port())) {
                Page other = chromium.page(1000, 400, ColorScheme.LIGHT);
                other.navigate(url);
                Chromium.sees(other, ".token-notice", "The access token is missing", "/#token=");
                assertThat(other.textContent("body")).doesNotContain("undefined");
                Chromium.screenshot(other, "without-token");
            }
            assertThat(chromium.errors()).isEmpty();
        }
    }

    @Test
    void it_replays_a_ping_without_sending_one_and_one_click_switches_to_libp2p_and_back() {
        try (Chromium chromium = Chromium.start();
                Terminal terminal = Terminal.start(
                        List.of("testbed", "--transport", "srp", "--simulated", "--peers", "5", "--port", "0"))) {
            Page page = chromium.page(1440, 900, ColorScheme.LIGHT);
            page.navigate(terminal.page());
            Chromium.sees(page, "#intro-text", "5 peers in a simulated network", "Stream Relay Protocol");
            Chromium.sees(page, "#ping-text", "Peer 0 sent PING", "The PONG came back after");
            Chromium.sees(page, "#snapshot", "Lai–Yang");
            Chromium.sees(page, "#log", "consistent, conserved");
            assertThat(page.locator("#log code").allTextContents())
                    .containsExactly("snapshot 0", "publish 0 hello from peer 0", "ping");
            assertThat(page.locator("aside [data-command]:visible").count()).isEqualTo(3);
            assertThat(page.locator("#kinds [aria-pressed=false]").allTextContents())
                    .contains("PAYMENT");

            page.click("#use-libp2p");
            Chromium.sees(page, "#intro-text", "libp2p streams over TCP");
            Chromium.sees(page, "#snapshot", "Chandy–Lamport");
            Chromium.sees(page, "#log", "consistent, conserved");
            Chromium.sees(page, "#ping-text", "opened a stream", "on the same stream");
            Chromium.sees(page, "#cut-card:visible", "Chandy–Lamport snapshot", "5000 in total");
            assertThat(Axe.findings(page, "the first screen")).isEmpty();

            page.fill("#a", "3");
            page.fill("#b", "1");
            page.click("aside [data-command=ping-ab]");
            Chromium.sees(page, "#ping-spans", "peer 3: PING", "peer 1: PONG");
            page.click("#ping-trace");
            Chromium.sees(page, "#tr-detail .facts", "Nodes2", "Network hops1", "Depth in hops1");
            Chromium.sees(page, "#tr-list [aria-pressed=true]", "PING 3 → 1");
            Chromium.sees(page, "#tr-detail h2", "PING 3 → 1");
            assertThat(Axe.findings(page, "a trace", "label-content-name-mismatch"))
                    .isEmpty();
            Chromium.screenshot(page, "ping-traces");
            page.fill("#tr-search", "ping 3 → 1");
            Chromium.sees(page, "#tr-status", "0 traces, 1 ping");

            page.click("#tab-network");
            page.click("#use-srp");
            Chromium.sees(page, "#intro-text", "Stream Relay Protocol");
            Chromium.sees(page, "#ping-text", "Peer 0 sent PING");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void a_snapshot_is_replayed_with_its_markers_and_a_later_incomplete_one_replaces_its_verdict() {
        Setup plan = Testbed.setup(/* simulated= */ true, 2, 4, "full", MainJob.Transport.TCP);
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(plan)) {
            Page page = ViewsTest.open(chromium, testbed);
            page.click("#snapshot");
            Chromium.sees(page, "#legend", "not recorded yet");
            Chromium.sees(page, "#cut-card", "Chandy–Lamport snapshot", "4000 in total");
            Chromium.sees(page, "#legend", "state recorded: 4");
            assertThat(page.locator("#kinds .diamond").locator("..").textContent())
                    .isEqualTo("MARKER");
            assertThat(Axe.findings(page, "a snapshot")).isEmpty();

            page.click("#cut-details");
            page.click("#sn-list button");
            Chromium.sees(page, "#sn-detail", "peer-0/1", "✓ complete");
            ViewsTest.obey(testbed, "partition 0-2 | 3");
            page.waitForFunction("() => window.starling?.store.snapshot === null");
            page.click("#snapshots [data-command=snapshot]");
            Chromium.sees(page, "#sn-detail", "peer-0/2", "✗ incomplete: 3 of 4 peers", "Missing peers");
            assertThat(page.textContent("#sn-detail")).doesNotContain("✓ complete");

            assertThat(testbed.live().submit("snapshot 9").join().ok()).isFalse();
            Chromium.sees(page, "#sn-detail", "Snapshot failed", "there is no peer 9");
            assertThat(page.locator("#sn-detail .verdict").count()).isZero();
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    @Test
    void the_snapshots_view_shows_the_snapshot_that_is_being_replayed() {
        Setup plan = Testbed.setup(/* simulated= */ true, 2, 4, "full", MainJob.Transport.TCP);
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(plan)) {
            Page page = ViewsTest.open(chromium, testbed);
            ViewsTest.obey(testbed, "snapshot 0");
            ViewsTest.obey(testbed, "partition 0-2 | 3");

            page.click("#snapshot");
            Chromium.sees(page, "#legend", "not recorded yet");
            page.click("#tl-play"); // This pauses the replay.
            page.click("#cut-details");

            Chromium.sees(page, "#sn-detail", "peer-0/2", "✗ incomplete: 3 of 4 peers");
            Chromium.sees(page, "#log", "INCOMPLETE; the recorded part is consistent");
            assertThat(page.evaluate("() => Boolean(starling.store.past)")).isEqualTo(true);
        }
    }

    @Test
    void the_network_is_redrawn_at_once_after_another_view_was_shown() {
        // This leaves the view right after a redraw, whose cost the next frame would measure.
        String legendAfterReturn = """
                async () => {
                  const $ = id => document.getElementById(id);
                  const colourBy = value => Object.assign($('colour'), { value }).dispatchEvent(new Event('change'));
                  const context = $('net-still').getContext('2d');
                  await new Promise(redrawn => {
                    context.drawImage = () => { delete context.drawImage; redrawn(); };
                    colourBy('role');
                  });
                  $('tab-snapshots').click();
                  await new Promise(resolve => setTimeout(resolve, 2000));
                  $('tab-network').click();
                  colourBy('degree');
                  for (let frames = 0; frames < 10; frames++) await new Promise(requestAnimationFrame);
                  await new Promise(resolve => setTimeout(resolve, 2000));
                  return $('legend').textContent;
                }""";
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = ViewsTest.open(chromium, testbed);

            assertThat(page.evaluate(legendAfterReturn)).asString().contains("3–7 links");
        }
    }

    @Test
    void on_a_phone_the_network_stays_in_sight_when_a_message_is_published() {
        String inSight =
                "() => { const { top, bottom } = document.getElementById('net-moving').getBoundingClientRect();"
                        + " return top > -1 && bottom <= innerHeight; }";
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = chromium.page(390, 844, ColorScheme.DARK);
            page.navigate(testbed.page().url());
            Chromium.sees(page, "#intro-text", "4 peers");

            BoundingBox button = page.locator(".quick [data-command=publish]").boundingBox();
            assertThat(button.y + button.height)
                    .isLessThan(page.locator("#timeline").boundingBox().y);
            page.mouse().click(button.x + 10, button.y + 10);
            Chromium.sees(page, "#spread-text", "hello flock");
            assertThat(page.evaluate("() => scrollY")).isEqualTo(0);
            assertThat(page.evaluate(inSight)).isEqualTo(true);

            page.fill("#text", "from the side panel");
            page.click("aside [data-command=publish]");
            Chromium.sees(page, "#spread-text", "from the side panel");
            assertThat(page.evaluate(inSight)).isEqualTo(true);
        }
    }

    @Test
    void each_nat_type_has_a_colour_of_its_own() {
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.simulated(4, "full", 1)) {
            Page page = ViewsTest.open(chromium, testbed);
            List<?> colours = (List<?>) page.evaluate("""
                    async () => {
                      const [{ natLabel }, { colourOf }] = await Promise.all([import('/store.js'), import('/words.js')]);
                      return ['unknown', 'unrestricted', 'addr-restricted', 'port-restricted', 'endpoint-restricted', 'public']
                          .map(name => colourOf(natLabel(name)));
                    }""");
            assertThat(colours).doesNotHaveDuplicates();
        }
    }
}
