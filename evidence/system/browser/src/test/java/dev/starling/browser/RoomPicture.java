package dev.starling.browser;

import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.sendLine;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import org.junit.jupiter.api.Test;

/** Takes the picture for docs/how-to/room-page.png. Run it with {@code evidence/system/rooms/run RoomPicture}. */
final class RoomPicture extends RoomFixture {
    private static final Screen SCREEN = new Screen(830, 560, ColorScheme.LIGHT);

    /** Moves the pointer to a position in an element, in percent. */
    private static void point(Page page, BoundingBox box, double x, double y) {
        page.mouse().move(box.x + box.width * x / 100, box.y + box.height * y / 100);
    }

    private static void draw(Page page, int pen, double... points) {
        page.locator("#pens button").nth(pen).click();
        BoundingBox board = page.locator("#board").boundingBox();
        point(page, board, points[0], points[1]);
        page.mouse().down();
        for (int i = 2; i < points.length; i += 2) {
            point(page, board, points[i], points[i + 1]);
        }
        page.mouse().up();
    }

    private static double[] circle(double x, double y, double radius) {
        double[] points = new double[42];
        for (int i = 0; i < points.length; i += 2) {
            points[i] = x + radius * Math.cos(i * Math.PI / 20);
            points[i + 1] = y + radius * Math.sin(i * Math.PI / 20);
        }
        return points;
    }

    private Page visitor(Server server, String name, String colour) {
        return visit(server, name, SCREEN, "sessionStorage.setItem('starling-colour', '" + colour + "')");
    }

    @Test
    void three_visitors_plan_a_garden() {
        Server server = serve("kitchen");
        Page robin = visitor(server, "Robin", "#0b7285");
        Page wren = visitor(server, "Wren", "#c2255c");
        Page finch = visitor(server, "Finch", "#5f3dc4");
        draw(wren, 0, 14, 54, 14, 84, 48, 84, 48, 54);
        draw(wren, 2, 8, 55, 31, 32, 54, 55, 8, 55);
        draw(wren, 0, 26, 84, 26, 67, 36, 67, 36, 84);
        draw(finch, 4, circle(75, 52, 13));
        draw(finch, 0, 75, 65, 75, 84);
        draw(finch, 4, 4, 85, 50, 86, 96, 85);
        draw(wren, 5, circle(16, 15, 7));
        finch.fill("#text", "For Saturday:\n- two spades\n- an apple tree");
        sendLine(wren, "I drew the house.");
        sees(finch, "#lines", "house");
        sendLine(finch, "And I the tree.");
        sees(robin, "#lines", "tree");
        sendLine(robin, "I'll bring soup!");
        point(finch, finch.locator("#editor").boundingBox(), 68, 55);
        wren.locator("#line").blur();
        point(wren, wren.locator("#board").boundingBox(), 52, 16);
        wren.keyboard().press("/");
        wren.keyboard().insertText("Is it sunny enough?");
        sees(robin, ".label.says", "sunny enough?");
        robin.locator("#line").blur();
        awaitAcknowledged(robin);
        Chromium.awaitTransitions(robin);
        Chromium.saveScreenshot(robin, "room-page");
    }
}
