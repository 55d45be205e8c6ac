package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.RoomPage.editorText;
import static dev.starling.browser.RoomPage.replaceText;
import static dev.starling.browser.RoomPage.warnsOnUnload;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The shared text of a room: input methods, undo and the other visitors' carets. */
final class RoomEditorTest extends RoomFixture {
    /** Replaces the word that is being composed. WebDriver BiDi has no input method, so a script does that in Firefox. */
    private static void compose(Page page, String text, boolean commits) {
        if (Firefox.SELECTED) {
            js(page, """
                    {
                      document.execCommand('insertText', false, arg.text);
                      if (!arg.commits) for (const _ of arg.text) getSelection().modify('extend', 'backward', 'character');
                    }""", Map.of("text", text, "commits", commits));
            return;
        }
        JsonObject parameters = new JsonObject();
        parameters.addProperty("text", text);
        parameters.addProperty("selectionStart", text.length());
        parameters.addProperty("selectionEnd", text.length());
        page.context().newCDPSession(page).send(commits ? "Input.insertText" : "Input.imeSetComposition", parameters);
    }

    private static void selectBackwards(Page page, int characters) {
        for (int i = 0; i < characters; i++) {
            page.keyboard().press("Shift+ArrowLeft");
        }
    }

    private static void pressUntil(Page page, String keys, String text) {
        eventually(() -> {
            page.keyboard().press(keys);
            assertThat(editorText(page)).isEqualTo(text);
        });
    }

    @Test
    void a_word_that_is_being_composed_and_undo_outlast_what_others_type() {
        Server peer = serve("desk");
        Page ann = open(peer.url());
        Page ben = open(peer.url());
        ann.fill("#text", "one two");
        awaitText("one two", ann, ben);
        ben.press("#text", "Control+End");
        selectBackwards(ben, 3);
        compose(ben, "にほ", false);
        ann.press("#text", "Control+Home");
        ann.keyboard().type("X");
        await(ben, DOCUMENT + ".getText('text').toString().includes('X')");
        compose(ben, "にほん", false);
        compose(ben, "日本", true);
        awaitText("Xone 日本", ann, ben);
        // A pause in the composition divides it into steps of the history.
        pressUntil(ben, "Control+z", "Xone two");
        awaitText("Xone two", ann, ben);
        pressUntil(ben, "Control+Shift+Z", "Xone 日本");
        awaitText("Xone 日本", ann, ben);

        js(ben, DOCUMENT + ".getText('text').applyDelta([{ insert: { image: 1 } }, { insert: arg }])", "a\r\n");
        awaitText("\ufffca␍\nXone 日本", ann, ben);
        ann.press("#text", "Control+End");
        ann.press("#text", "Backspace");
        awaitText("\ufffca␍\nXone 日", ann, ben);

        aLongChatKeepsTheLayout(ann, ben);
        anOfflineEditArrivesAfterARestart(peer, ann, ben);
        assertThat(browser.errors()).isEmpty();
    }

    private static void aLongChatKeepsTheLayout(Page ann, Page ben) {
        String sizes = "board => [board.clientWidth, board.clientHeight, document.body.scrollHeight]";
        List<?> before = (List<?>) ann.locator("#board").evaluate(sizes);
        js(ben, "Promise.all(Array.from({ length: 60 }, (_, at) => starlingRoom.say(`line ${at}`)))");
        awaitCount(ann, "#lines li", 60);
        assertThat(ann.locator("#board").evaluate(sizes))
                .isEqualTo(List.of(before.get(0), before.get(0), before.get(2)));
    }

    private void anOfflineEditArrivesAfterARestart(Server peer, Page ann, Page ben) {
        awaitAcknowledged(ann);
        peer.process().kill();
        await(ann, "!starlingRoom.connected");
        assertThat(warnsOnUnload(ann)).isFalse();
        replaceText(ann, "alone");
        assertThat(warnsOnUnload(ann)).isTrue();
        serveAt(peer.port(), "desk");
        awaitText("alone", ann, ben);
        awaitAcknowledged(ann);
        assertThat(warnsOnUnload(ann)).isFalse();
    }

    @Test
    void typing_over_the_caret_of_another_visitor_does_not_copy_its_label_into_the_text() {
        Server peer = serve("desk");
        Page ann = open(peer.url());
        Page ben = open(peer.url());
        ben.press("#text", "a");
        ben.keyboard().press("Enter");
        ben.keyboard().type("two");
        await(ann, "/^two\\u2060/.test(document.querySelector('.cm-line:nth-child(2)')?.textContent)");
        replaceText(ann, "new");
        eventually(() -> assertThat(editorText(ben)).startsWith("new"));
        assertThat(List.of(editorText(ann), editorText(ben))).containsOnly("new");
    }

    @Test
    void the_text_shows_the_carets_and_selections_of_others_and_ignores_malformed_ones() {
        Server peer = serve("desk");
        Page ann = visit(peer, "Ann", DESKTOP.dark());
        Page ben = visit(peer, "Ben", SMALL);
        ben.click("#text");
        ben.keyboard().type("Soup");
        ben.keyboard().press("Enter");
        ben.keyboard().type("and/or bread");
        selectBackwards(ben, 5);
        awaitTexts(ann, ".cm-ySelection", "bread");
        awaitTexts(ann, ".cm-ySelectionInfo", "Ben");
        screenshot(ann, "room-carets");
        assertThat(js(ann, "getComputedStyle(document.querySelector('.cm-ySelectionCaret')).borderLeftColor"))
                .isEqualTo(
                        js(
                                ann,
                                "getComputedStyle(document.querySelector('#people li[title=Ben]'), '::before').backgroundColor"));
        ann.press("#text", "Control+Home");
        ann.keyboard().type("Hot ");
        awaitText("Hot Soup\nand/or bread", ben);
        awaitTexts(ann, ".cm-ySelection", "bread");
        RoomPage.rename(ben, "<b>Benjamin");
        awaitTexts(ann, ".cm-ySelectionInfo", "<b>Benjamin");

        js(ben, "{ window.valid = starlingRoom.people.get(starlingRoom.id).cursor }");
        for (String head : List.of("{}", "{ tname: 'chat' }", "{ item: { client: starlingRoom.id, clock: -5 } }")) {
            js(ben, "starlingRoom.show({ cursor: { ...valid, head: " + head + " } })");
            awaitCount(ann, ".cm-ySelectionInfo", 0);
            js(ben, "starlingRoom.show({ cursor: valid })");
            awaitTexts(ann, ".cm-ySelection", "bread");
        }
        // Yjs's relativePositionToJSON writes the end of the text without the fields that are null.
        js(ben, "starlingRoom.show({ cursor: { anchor: arg, head: arg } })", Map.of("tname", "text", "assoc", 0));
        awaitCount(ann, ".cm-ySelection", 0);
        awaitTexts(ann, ".cm-ySelectionInfo", "<b>Benjamin");
        js(ben, "starlingRoom.leave()");
        awaitDeparture(ann, "document.querySelectorAll('.cm-ySelectionInfo').length", 0);
        assertThat(browser.errors()).isEmpty();
    }
}
