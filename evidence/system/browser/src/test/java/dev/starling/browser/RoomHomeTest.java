package dev.starling.browser;

import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitUntilState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls in a home network, where the address that the command prints is not a secure context. */
final class RoomHomeTest extends RoomFixture {
    private static final String HTTP = "http://192.168.7.2:8800/kitchen";
    private static final String HTTPS = "https://192.168.7.2:8800/kitchen";
    private static final String LOCALHOST = "http://localhost:8800/kitchen";

    private static String invitation(Page page) {
        page.click("#share");
        page.waitForSelector("#invite[open]");
        page.click("#invite form button");
        return page.inputValue("#address");
    }

    @Test
    @Tag("quick")
    void a_guest_at_the_printed_address_sees_the_call_and_joins_it_with_https() {
        inRoom(Host.LOCAL, "cursors", "kitchen").report("page", "url", HTTP);
        Page owner = open(LOCALHOST);
        awaitAcknowledged(owner);
        assertThat(invitation(owner)).isEqualTo(HTTP);
        owner.click("#call");
        owner.press("#join", "Enter");
        sees(owner, "#call", "Leave call");
        assertThat(js(owner, "document.activeElement.id")).isEqualTo("audio");
        assertThat(invitation(owner)).isEqualTo(HTTPS);

        Page guest = open(HTTP, PHONE);
        awaitTexts(guest, "#call", "Join call (1)");
        RoomPage.rename(guest, "Ben");
        guest.click("#call");
        guest.waitForSelector("#secure-warning");
        Chromium.screenshot(guest, "room-insecure");
        guest.click("#secure-link");
        guest.waitForSelector("#join");
        awaitAcknowledged(guest);
        assertThat(js(guest, "location.href")).isEqualTo(HTTPS);
        guest.click("#join");
        for (Page page : List.of(owner, guest)) {
            eventually(() -> assertThat(CallLink.of(page)).singleElement().matches(CallLink::carriesMedia));
        }
        sees(owner, "#tiles", "Ben");
        awaitPeople(2, owner, guest);
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    @Tag("quick")
    void a_private_room_is_used_only_with_https_and_keeps_what_it_has_confirmed() {
        Child first = starling(Host.LOCAL, "cursors", "pantry");
        String link = first.report("page").get("url").asString();
        assertThat(link).matches("https://192.168.7.2:8800/pantry#[a-z2-7]{26}");

        // WebDriver BiDi does not report WebSockets.
        String logging = "window.WebSocket = class extends WebSocket { logged = console.debug(this.url) }";
        Page guest = open("about:blank", logging);
        List<String> sockets = new CopyOnWriteArrayList<>();
        guest.onConsoleMessage(message -> {
            if (message.type().equals("debug")) {
                sockets.add(message.text());
            }
        });
        guest.navigate(link.replace("https:", "http:"), new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        guest.waitForURL(link);
        guest.fill("#text", "flour");
        awaitAcknowledged(guest);
        assertThat(sockets).isNotEmpty().allMatch(url -> url.startsWith("wss:"));
        assertThat(invitation(guest)).isEqualTo(link);
        guest.close();

        Page uninvited = open("http://192.168.7.2:8800/pantry");
        uninvited.waitForSelector("#locked[open]");
        assertThat(uninvited.url()).startsWith("https:");

        first.kill();
        starling(Host.LOCAL, "cursors", "pantry").report("page", "url", link);
        RoomPage.awaitText("flour", open(link));
    }

    @Test
    @Tag("chromium")
    void a_guest_can_continue_past_the_warning_of_the_certificate() {
        inRoom(Host.LOCAL, "cursors", "kitchen").report("page");
        Page guest = browser.page(Browsers.chromium(Host.LOCAL), new Browser.NewContextOptions());
        guest.navigate(HTTP);
        List.of("#call", "#secure-link", "#details-button", "#proceed-link").forEach(guest::click);
        guest.waitForSelector("#join");
        awaitAcknowledged(guest);
    }

    @Test
    void behind_a_proxy_without_tls_the_page_says_what_is_missing() {
        inRoom(Host.LOCAL, "cursors", "kitchen", "--public-url", "http://192.168.7.2:8080")
                .report("page");
        Page guest = open(HTTP);
        guest.click("#call");
        guest.waitForSelector("#secure-missing");
        assertThat(guest.isVisible("#secure-link")).isFalse();
    }

    @Test
    void the_output_fits_a_terminal_of_80_by_24() {
        String screen = Child.output(
                Host.LOCAL.command("bash", "-c", """
                touch "$0"
                { for _ in {1..600}; do grep -q certificate "$0" && break; sleep 0.1; done; printf '\\3'; } |
                  script -qfc 'stty cols 80 rows 24 -echo; exec "$STARLING" cursors kitchen' "$0"
                """, folder.resolve("screen").toString()));
        assertThat(screen).contains(HTTPS + "#", LOCALHOST + "#", "▀").doesNotContain(HTTP);
        int rows = screen.replaceAll("\\e\\[[0-9;]*m", "")
                .lines()
                .mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), 80)))
                .sum();
        assertThat(rows).as(screen).isLessThan(24);
    }
}
