package dev.starling.browser;

import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.RoomPage.editorText;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Twenty pages at five peers. */
@Tag("chromium") // It tests the peers. RoomFailoverTest covers the failover of a page in Firefox.
final class RoomScaleTest extends RoomFixture {
    private static final int PAGES = 20;
    private static final int MOVES = 30;

    private final List<Page> pages = new ArrayList<>();

    @Test
    void every_cursor_and_edit_arrives_also_after_a_peer_was_killed() {
        List<Server> peers = servers(5, "crowd");
        for (int i = 0; i < PAGES; i++) {
            pages.add(open(peers.get(i % peers.size()).url(), new Screen(500, 400, ColorScheme.LIGHT)));
            // Rendering twenty pages in software would take most of the time. RoomCursorsTest checks how cursors are
            // drawn.
            js(pages.getLast(), "document.documentElement.style.display = 'none'");
        }
        awaitPeople(PAGES, pages.toArray(Page[]::new));
        // A position consists of the page's number and a sequence number.
        inEveryPage("""
                {
                  window.received = [];
                  starlingRoom.addEventListener('glimpse', ({ detail: { bytes } }) => received.push({ from: bytes[2], sequence: bytes[4] }));
                  window.move = (sequence, last) => {
                    starlingRoom.glimpse(0, 0, arg, 0, sequence);
                    if (sequence < last) setTimeout(move, 100, sequence + 1, last);
                  };
                }""");
        // The first position starts all pages together.
        inEveryPage("starlingRoom.addEventListener('glimpse', () => move(0, " + (MOVES - 1) + "), { once: true })");
        js(pages.getFirst(), "move(0)");
        awaitPositions(MOVES - 1);

        inEveryPage(DOCUMENT + ".getText('text').insert(0, `a${arg} `)");
        peers.get(1).process().kill();
        inEveryPage(DOCUMENT + ".getText('text').insert(0, `b${arg} `)");
        List<String> words = IntStream.range(0, PAGES)
                .boxed()
                .flatMap(i -> Stream.of("a" + i, "b" + i))
                .toList();
        for (Page page : pages) {
            eventually(() -> assertThat(String.valueOf(editorText(page)).trim().split(" "))
                    .containsExactlyInAnyOrderElementsOf(words));
        }
        awaitPeople(PAGES, pages.toArray(Page[]::new));
        inEveryPage("move(" + MOVES + ")");
        awaitPositions(MOVES);
        pages.remove(7).context().close();
        pages.forEach(page -> awaitDeparture(page, "starlingRoom.people.size", PAGES - 1));
    }

    /** Evaluates a script with each page's number as its argument. */
    private void inEveryPage(String script) {
        for (int i = 0; i < PAGES; i++) {
            js(pages.get(i), script, i);
        }
    }

    private void awaitPositions(int sequence) {
        String senders =
                "new Set(received.filter(each => each.sequence === " + sequence + ").map(each => each.from)).size";
        pages.forEach(page -> awaitValue(page, senders, PAGES - 1));
    }
}
