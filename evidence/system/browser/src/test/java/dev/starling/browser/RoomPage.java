package dev.starling.browser;

import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.stream.Stream;

/** Reads and operates the page of a room. */
final class RoomPage {
    /** An expression for the room's Yjs document. */
    static final String DOCUMENT = "(await starlingRoom.document())";

    private RoomPage() {}

    /** Returns the editor's text without the other visitors' carets, or null until the editor has loaded. */
    static String editorText(Page page) {
        return (String) js(page, """
                {
                  const content = document.getElementById('text')?.cloneNode(true);
                  content?.querySelectorAll('.cm-ySelectionCaret, .cm-placeholder').forEach(widget => widget.remove());
                  return content ? [...content.children].map(line => line.textContent).join('\\n') : null;
                }""");
    }

    static void awaitText(String text, Page... pages) {
        eventually(() -> assertThat(Stream.of(pages).map(RoomPage::editorText)).containsOnly(text));
    }

    /** Types over the editor's whole text. In Firefox, {@code fill} loses its selection when the editor gets the focus. */
    static void replaceText(Page page, String text) {
        page.press("#text", "Control+a");
        page.keyboard().type(text);
    }

    static void rename(Page page, String name) {
        page.fill("#name", name);
        page.dispatchEvent("#name", "change");
    }

    static void sendLine(Page page, String text) {
        page.fill("#line", text);
        page.press("#line", "Enter");
    }

    static void awaitPeople(int count, Page... pages) {
        eventually(() -> assertThat(Stream.of(pages).map(page -> js(page, "starlingRoom.people.size")))
                .containsOnly(count));
    }

    static void awaitConnected(Page page) {
        awaitValue(page, "starlingRoom.connected || document.getElementById('status')?.textContent", true);
    }

    static void awaitAcknowledged(Page page) {
        await(page, "starlingRoom.connected && !starlingRoom.unsent");
    }

    /** Requires that a page leaves a room of two with the events of the back-forward cache, and returns. */
    static void hideAndShow(Page page, Page watching) {
        awaitPeople(2, page, watching);
        js(page, "dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }))");
        awaitAlone(watching);
        js(page, "dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))");
        awaitPeople(2, page, watching);
    }

    /** Waits for less time than an awareness state needs to expire. */
    static void awaitAlone(Page page) {
        Eventually.passes(
                Duration.ofSeconds(10),
                () -> assertThat(js(page, "starlingRoom.people.size")).isEqualTo(1));
    }

    static boolean warnsOnUnload(Page page) {
        return (boolean) js(page, "!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
    }

    static void awaitCount(Page page, String selector, int count) {
        eventually(() -> assertThat(page.locator(selector).count()).as(selector).isEqualTo(count));
    }

    /** Waits until the elements that match a selector have exactly these texts. */
    static void awaitTexts(Page page, String selector, String... texts) {
        eventually(() -> assertThat(page.locator(selector).allTextContents())
                .as(selector)
                .containsExactly(texts));
    }
}
