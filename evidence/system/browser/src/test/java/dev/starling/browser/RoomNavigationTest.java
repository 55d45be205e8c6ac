package dev.starling.browser;

import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.Scripts.js;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A visitor who navigates away leaves the room, and returns with the page. */
final class RoomNavigationTest extends RoomFixture {
    @Test
    @Tag("chromium")
    void a_page_in_the_back_forward_cache_is_absent_until_it_is_restored() {
        Server server = serve("hall");
        Page ann = open(server.url());
        Page ben = browser.page(
                Browsers.chromium(Host.LOCAL, Browsers.BACK_FORWARD_CACHE), new Browser.NewContextOptions());
        ben.navigate(server.url());
        ben.waitForSelector("#text");
        awaitPeople(2, ann, ben);
        js(ben, "addEventListener('pageshow', event => starlingRoom.say('restored: ' + event.persisted))");
        ben.navigate(server.origin() + "/-/mark.svg");
        RoomPage.awaitAlone(ann);
        js(ben, "void setTimeout(() => history.back(), 100)");
        sees(ann, "#lines", "restored: true");
        awaitPeople(2, ann);
    }

    @Test
    void embedded_cursors_leave_and_return() throws IOException {
        Server server = serve("blog", "--origin", "*");
        Site blog = site();
        blog.put("/", embedding(server, ""));
        RoomPage.hideAndShow(open(blog.origin()), open(blog.origin()));
    }
}
