package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tools of a room's drawing board. */
final class RoomBoardTest extends RoomFixture {
    private static final String STROKES = DOCUMENT + ".getArray('board').length";
    private static final String INKS =
            "[...new Set(" + DOCUMENT + ".getArray('board').map(([ink]) => ink))].sort().join()";

    private Page ann;
    private Page ben;

    @BeforeEach
    void openPages() {
        Server peer = serve("desk");
        ann = visit(peer, "Ann", DESKTOP);
        ben = visit(peer, "Ben", SMALL);
    }

    private void bothHave(String script, Object expected) {
        eventually(() -> assertThat(List.of(js(ann, script), js(ben, script))).containsOnly(expected));
    }

    /** Drags Ann's pointer through points whose x and y are fractions of the board. */
    private void drag(double... coordinates) {
        BoundingBox box = ann.locator("#board").boundingBox();
        for (int i = 0; i < coordinates.length; i += 2) {
            ann.mouse().move(box.x + coordinates[i] * box.width, box.y + coordinates[i + 1] * box.height);
            if (i == 0) {
                ann.mouse().down();
            }
        }
        ann.mouse().up();
    }

    @Test
    void clearing_the_board_needs_a_confirmation_and_can_be_undone() {
        ann.click("#board");
        ben.click("#board");
        bothHave(STROKES, 2);
        ann.click("#clear");
        screenshot(ann, "room-clear");
        assertThat(js(ann, "document.activeElement.id")).isEqualTo("clear-cancel");
        ann.click("#clear-cancel");
        assertThat(js(ann, STROKES)).isEqualTo(2);
        ann.click("#clear");
        ann.click("#clear-confirm");
        bothHave(STROKES, 0);
        ann.keyboard().press("Control+z");
        bothHave(STROKES, 2);
        ann.click("#undo");
        bothHave(STROKES, 1);
        assertThat(ann.isDisabled("#undo")).as("Ben's stroke cannot be undone").isTrue();
    }

    @Test
    void the_eraser_removes_whole_strokes_and_undo_restores_them_and_the_board_is_exported() {
        // Every release stores strokes like this. The pieces of two concurrent strokes alternate.
        js(ben, DOCUMENT + """
                .getArray('board').push([
                  [1, 1000, 2000, 5000, 2000], [2, 1000, 5000, 5000, 5000], [1, 5000, 2000, 9000, 2000], [2, 5000, 5000, 9000, 5000]])""");
        bothHave(INKS, "1,2");
        ann.click("[aria-label='Green pen']");
        drag(0.1, 0.8, 0.5, 0.7, 0.9, 0.8);
        bothHave(INKS, "1,2,4");
        ann.click("#eraser");
        drag(0.3, 0.3, 0.3, 0.4);
        drag(0.3, 0.1, 0.3, 0.3);
        bothHave(INKS, "2,4");
        screenshot(ann, "room-eraser");
        ann.click("#undo");
        bothHave(INKS, "1,2,4");
        ann.click("#undo");
        bothHave(INKS, "1,2");
        assertThat(ann.isDisabled("#undo")).as("Ben's strokes cannot be undone").isTrue();
        ann.click("#redo");
        bothHave(INKS, "1,2,4");

        js(ann, "{ HTMLAnchorElement.prototype.click = function () { window.saved = this } }");
        ann.click("#export");
        Object exported = js(ann, """
                {
                  const image = Object.assign(new Image(), { src: saved.href });
                  await image.decode();
                  const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
                  context.drawImage(image, 0, 0);
                  const at = (x, y) => context.getImageData(x * image.width, y * image.height, 1, 1).data.join();
                  return [saved.download, at(0.7, 0.2), at(0.7, 0.3)];
                }""");
        assertThat(exported)
                .as("the name, a stroke and the background")
                .isEqualTo(List.of("desk.png", "11,114,133,255", "255,255,255,255"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void a_stroke_that_another_visitor_has_cleared_and_restored_can_be_undone() {
        drag(0.1, 0.8, 0.5, 0.7, 0.9, 0.8);
        RoomPage.awaitAcknowledged(ann);
        bothHave(STROKES, js(ann, STROKES));
        ben.click("#clear");
        ben.click("#clear-confirm");
        bothHave(STROKES, 0);
        assertThat(ann.isDisabled("#undo")).isTrue();
        ben.click("#undo");
        bothHave(INKS, "0");
        ann.click("#undo");
        bothHave(STROKES, 0);
        assertThat(ann.isDisabled("#undo")).isTrue();
        ann.click("#redo");
        bothHave(INKS, "0");
    }
}
