package dev.starling.browser;

import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.RoomPage.sendLine;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The chat's log, and messages at the cursor. */
final class RoomChatTest extends RoomFixture {
    @Test
    void the_log_links_only_web_addresses_and_keeps_a_selection() {
        Page ann = visit(serve("desk"), "Ann", SMALL);
        String text =
                "See (https://example.org/a_(b)), http://example.org/?q=1. Not javascript:alert(1), https://bank@example.org or http://.";
        sendLine(ann, text);
        awaitTexts(
                ann, "[role=log] a[rel='noopener noreferrer']", "https://example.org/a_(b)", "http://example.org/?q=1");
        sees(ann, "#lines", text);
        awaitCount(ann, "#lines[aria-live=off]", 0);

        js(ann, "getSelection().selectAllChildren(document.querySelector('#lines a'))");
        js(ann, "starlingRoom.say('last')");
        js(ann, RoomPage.DOCUMENT + ".getArray('chat').insert(0, [{ text: 'first' }])");
        awaitCount(ann, "#lines li", 3);
        sees(ann, "#lines li:first-child", "first");
        sees(ann, "#lines li:last-child", "last");
        assertThat(js(ann, "String(getSelection())")).isEqualTo("https://example.org/a_(b)");

        js(ann, RoomPage.DOCUMENT + ".getArray('chat').push(Array.from({ length: 199 }, () => ({ text: 'more' })))");
        awaitCount(ann, "#lines li", 200);
        sees(ann, "#lines li:first-child", "last");
    }

    @Test
    void the_writers_bubble_follows_the_cursor() {
        Page ann = open(serve("desk").url());
        awaitAcknowledged(ann);
        ann.mouse().move(100, 200);
        ann.keyboard().press("/");
        BoundingBox before = ann.locator("input.line").boundingBox();
        ann.mouse().move(300, 350);
        eventually(() -> {
            BoundingBox after = ann.locator("input.line").boundingBox();
            assertThat(List.of(after.x - before.x, after.y - before.y)).containsExactly(200.0, 150.0);
        });
    }

    @Test
    void earlier_messages_can_be_read_and_stay_in_place_when_new_ones_arrive() {
        Page ann = visit(serve("desk"), "Ann", PHONE);
        js(
                ann,
                RoomPage.DOCUMENT
                        + ".getArray('chat').push(Array.from({ length: 430 }, (_, i) => ({ text: `line ${i + 1}.` })))");
        sees(ann, "#earlier", "230");
        ann.locator("#earlier").scrollIntoViewIfNeeded();
        Chromium.screenshot(ann, "room-earlier");
        double before = ann.getByText("line 231.").boundingBox().y;
        ann.dispatchEvent("#earlier", "click");
        awaitCount(ann, "#lines li", 400);
        assertThat(Math.abs(ann.getByText("line 231.").boundingBox().y - before))
                .isLessThan(2);
        ann.click("#earlier");
        sendLine(ann, "new");
        awaitCount(ann, "#lines li", 431);
        sees(ann, "#lines li:first-child", "line 1.");
        assertThat(ann.isVisible("#earlier")).isFalse();
    }
}
