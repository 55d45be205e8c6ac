package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitConnected;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.RoomPage.editorText;
import static dev.starling.browser.RoomPage.replaceText;
import static dev.starling.browser.RoomPage.sendLine;
import static dev.starling.browser.RoomPage.warnsOnUnload;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The room's page loses neither unsent edits nor the visitor's settings. */
final class RoomStateTest extends RoomFixture {
    private Server peer;

    @BeforeEach
    void startPeer() {
        peer = serve("desk");
    }

    private static int storedRecords(Page page) {
        return (int) js(page, "Object.keys(localStorage).filter(key => key.startsWith('starling-unsent')).length");
    }

    @Test
    void edits_are_unsent_until_they_are_acknowledged_and_outlast_the_tab_and_a_peer_without_state() {
        Page ann = open(peer.url(), new Screen(1280, 720, ColorScheme.LIGHT));
        ann.fill("#text", "bread!");
        awaitAcknowledged(ann);
        peer.process().signal("STOP");
        ann.press("#text", "Backspace");
        assertThat(warnsOnUnload(ann)).isTrue();
        ann.click("#board");
        sendLine(ann, "coming");
        sees(ann, "#lines", "not sent yet");
        sees(ann, "#status", "This browser stores them");
        awaitCount(ann, "[data-unsent]:visible", 3);
        screenshot(ann, "room-unsent");
        Page again = ann.context().newPage();
        replaceText(ann, "bread and soup");
        ann.close();
        peer.process().kill();
        serveAt(peer.port(), "desk");

        again.navigate(peer.url() + "#another password");
        awaitAcknowledged(again);
        again.waitForSelector("#text");
        assertThat(editorText(again)).as("the text of another room").isEmpty();
        assertThat(storedRecords(again)).isOne();
        again.navigate("about:blank");
        again.navigate(peer.url());
        Page ben = open(peer.url());
        awaitText("bread and soup", ben);
        awaitAcknowledged(again);
        assertThat(js(ben, DOCUMENT + ".getArray('board').length")).isEqualTo(1);
        assertThat(ben.locator("#lines li").count()).isOne();
        assertThat(storedRecords(again)).isZero();
        assertThat(warnsOnUnload(again)).isFalse();
        assertThat(again.textContent("#status")).isEmpty();
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void unsent_edits_follow_a_new_invitation_to_the_same_room_but_not_to_one_with_another_password() {
        Object restored = js(open(peer.url()), """
                {
                  const { Outbox } = await import('/-/outbox.js');
                  const visit = (invitation, room) => {
                    const outbox = new Outbox(() => [Uint8Array.of(7)], () => {}), updates = [];
                    outbox.open(invitation, 1, record => updates.push(...record[0]));
                    outbox.adopt(room, record => updates.push(...record[0]));
                    return { outbox, updates };
                  };
                  visit('first link', 'desk secret').outbox.add(Uint8Array.of(7), ['text']);
                  dispatchEvent(new Event('pagehide'));
                  return [visit('second link', 'desk other').updates, visit('third link', 'desk secret').updates];
                }""");
        assertThat(restored).isEqualTo(List.of(List.of(), List.of(7)));
    }

    @Test
    void a_restored_edit_whose_predecessor_is_missing_deletes_nothing() {
        Object shown = js(open(peer.url()), """
                {
                  const { applyWhole } = await import('/-/outbox.js'), Y = await import('/-/yjs.js');
                  const author = new Y.Doc(), page = new Y.Doc(), text = author.getText('text'), updates = [];
                  author.on('update', update => updates.push(update));
                  text.insert(0, 'tea');
                  text.insert(3, ' and');
                  author.transact(() => { text.delete(0, 3); text.insert(4, ' milk'); });
                  const held = applyWhole(Y, page, [updates[0], updates[2]], null);
                  const before = page.getText('text').toString();
                  applyWhole(Y, page, [updates[1], ...held], null);
                  return [before, page.getText('text').toString()];
                }""");
        assertThat(shown).isEqualTo(List.of("tea", " and milk"));
    }

    @Test
    void a_page_without_storage_reports_the_end_of_its_command_and_warns_that_edits_would_be_lost() {
        Page ann = open(peer.url(), """
                for (const area of ['localStorage', 'sessionStorage']) {
                  Object.defineProperty(window, area, { get() { throw new DOMException('denied', 'SecurityError'); } });
                }""");
        awaitAcknowledged(ann);
        ann.waitForSelector("#text");
        peer.process().signal("INT");
        sees(ann, "#status", "The command that served this room has ended");
        ann.fill("#text", "late");
        sees(ann, "#status", "cannot store them");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void a_page_that_writes_too_much_reports_the_limit_and_asks_for_no_password() {
        Page ann = open(peer.url());
        awaitConnected(ann);
        js(ann, "{ for (const key of 'ab') " + DOCUMENT + ".getMap('files').set(key, new Uint8Array(9 << 20)) }");
        sees(ann, "#status", "size limit");
        assertThat(ann.locator("#locked[open]").count()).isZero();
    }

    @Test
    void an_edit_that_a_full_document_rejects_is_kept_as_text_and_does_not_lock_the_visitor_out() {
        Page ann = open(peer.url());
        awaitAcknowledged(ann);
        js(ann, "void " + DOCUMENT + ".getMap('files').set('a', new Uint8Array(15 << 20))");
        awaitAcknowledged(ann);
        ann.waitForSelector("#text");
        peer.process().signal("STOP");
        js(ann, "void " + DOCUMENT + ".getMap('files').set('b', new Uint8Array(2 << 20))");
        ann.fill("#text", "my essay");
        peer.process().signal("CONT");
        sees(ann, "#status", "size limit");
        sendLine(ann, "hello?");
        sees(ann, "#status", "keeps your unsent text");
        ann.reload();
        awaitAcknowledged(ann);
        ann.waitForSelector("#text");
        assertThat(storedRecords(ann)).isZero();
        assertThat(editorText(ann)).isEmpty();
        assertThat(ann.inputValue("#rejected-text")).isEqualTo("my essay\n\nhello?");
        screenshot(ann, "room-rejected");
        ann.click("#rejected-discard");
        assertThat(ann.isVisible("#rejected")).isFalse();
        assertThat(js(ann, "starlingRoom.rejectedTexts()")).isEqualTo(List.of());
    }

    @Test
    void a_reload_keeps_the_name_the_colour_the_pen_and_the_draft_of_a_chat_line() {
        Page ann = open(peer.url());
        ann.click("#pens :nth-child(3)");
        ann.fill("#line", "half a sent");
        List<Object> before = settings(ann);
        for (int i = 0; i < 3; i++) {
            ann.reload();
            assertThat(settings(ann)).isEqualTo(before);
        }
    }

    private static List<Object> settings(Page page) {
        awaitAcknowledged(page);
        return List.of(
                js(page, "starlingRoom.people.get(starlingRoom.id).user"),
                page.getAttribute("#pens [aria-checked=true]", "aria-label"),
                page.inputValue("#line"));
    }
}
