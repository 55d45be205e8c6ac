package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.RoomPage.sendLine;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pages and a terminal share a room's chat, text, board and cursors. */
@Tag("quick")
final class RoomSharingTest extends RoomFixture {
    @Test
    void two_pages_at_two_peers_and_a_terminal_are_in_one_room() {
        List<Server> peers = servers(2, "kitchen");
        Page ann = open(peers.getFirst().url(), DESKTOP);
        Page ben = open(peers.getLast().url(), new Screen(820, 1100, ColorScheme.DARK));
        awaitPeople(2, ann, ben);
        Child chat = inRoom(
                Host.LOCAL,
                "chat",
                "kitchen",
                "--name",
                "cas",
                "--bootstrap",
                peers.getLast().address());
        chat.report("joined");
        awaitPeople(3, ann, ben);
        chat.type("soup is ready\n");
        sendLine(ben, "coming");
        chat.report("message", "text", "coming");
        sees(ann, "#lines", "soup is ready");

        ann.fill("#text", "Bread and soup");
        awaitText("Bread and soup", ben);
        ben.press("#text", "End");
        ben.locator("#text").pressSequentially(" 😀");
        awaitText("Bread and soup 😀", ann);

        BoundingBox board = ann.locator("#board").boundingBox();
        ann.mouse().move(board.x + 80, board.y + 90);
        ann.mouse().down();
        for (int i = 0; i < 50; i++) {
            ann.mouse().move(board.x + 80 + i * 8, board.y + 150 + 60 * Math.sin(i / 5.0));
        }
        ann.mouse().up();
        await(ben, DOCUMENT + ".getArray('board').length > 0");

        ben.locator("#text").blur();
        ben.mouse().move(300, 400);
        ben.mouse().move(320, 430);
        ben.keyboard().press("/");
        ben.keyboard().type("look here");
        await(ann, "[...starlingRoom.people.values()].some(state => state.chat === 'look here')");
        screenshot(ann, "room-light");
        screenshot(ben, "room-dark");
        ben.keyboard().press("Enter");
        chat.report("message", "text", "look here");

        Page narrow = open(peers.getFirst().url(), PHONE.dark());
        awaitPeople(4, narrow);
        awaitText("Bread and soup 😀", narrow);
        sees(narrow, "#lines", "look here");
        Chromium.awaitTransitions(narrow);
        screenshot(narrow, "room-narrow");
        assertThat(js(narrow, "document.documentElement.scrollWidth > innerWidth"))
                .isEqualTo(false);
        assertThat(browser.errors()).isEmpty();
    }
}
