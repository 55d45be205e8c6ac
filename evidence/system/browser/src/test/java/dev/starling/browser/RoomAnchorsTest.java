package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** A cursor points at the same element or word in windows of any size. */
final class RoomAnchorsTest extends RoomFixture {
    private static final String WORDS =
            IntStream.range(0, 60).mapToObj(number -> "word" + number).collect(Collectors.joining(" "));

    /** Only wide windows have a banner and a menu, and one id is different for each visitor. */
    private static final String SHOP = """
            <style>
              .plans { display: flex; flex-wrap: wrap; gap: 20px } .plans div { flex: 1 0 250px; padding: 20px }
              article { max-width: 700px; margin: auto; line-height: 1.6 } img { width: 30vw; height: 10vw }
              @media (max-width: 600px) { nav { display: none } }
            </style>
            <nav><a href=#>Menu</a></nav>
            <main data-cursors>
              <div class=plans><div><button>Basic</button></div><div><button>Plus</button></div><div><button>Pro</button></div></div>
              <article><p>WORDS</p></article><img alt=''>
            </main>
            <section><button>Buy</button></section>
            <script>
              if (innerWidth > 600) document.body.insertAdjacentHTML('afterbegin', '<section id=banner>Cookies</section>');
              document.querySelector('article').id = 'generated' + innerWidth;
            </script>""".replace("WORDS", WORDS);

    /** Scrolls to the first occurrence of a word in an element, and returns its box. */
    private static BoundingBox word(Page page, String selector, String word) {
        List<?> sides = (List<?>) js(page, """
                {
                  const [selector, word] = arg, walker = document.createTreeWalker(document.querySelector(selector), NodeFilter.SHOW_TEXT);
                  while (walker.nextNode() && !walker.currentNode.data.includes(word));
                  const node = walker.currentNode, range = new Range();
                  range.setStart(node, node.data.indexOf(word));
                  range.setEnd(node, node.data.indexOf(word) + word.length);
                  node.parentElement.scrollIntoView({ block: 'nearest' });
                  const { x, y, width, height } = range.getBoundingClientRect();
                  return [x, y, width, height];
                }""", List.of(selector, word));
        BoundingBox box = new BoundingBox();
        box.x = ((Number) sides.get(0)).doubleValue();
        box.y = ((Number) sides.get(1)).doubleValue();
        box.width = ((Number) sides.get(2)).doubleValue();
        box.height = ((Number) sides.get(3)).doubleValue();
        return box;
    }

    private static void pointAt(Page page, BoundingBox box) {
        page.mouse().move(box.x + box.width / 2, box.y + box.height / 2);
    }

    private static void seesCursorIn(Page page, BoundingBox box) {
        Eventually.passes(CURSOR_DELAY_MAX, () -> {
            assertThat(page.locator(".cursor:not(.new, .away)").count()).isOne();
            BoundingBox cursor = page.locator(".cursor").boundingBox();
            assertThat(cursor.x).isBetween(box.x, box.x + box.width);
            assertThat(cursor.y).isBetween(box.y, box.y + box.height);
        });
    }

    private static void bothPointAt(String selector, String word, Page ann, Page ben) {
        pointAt(ann, word(ann, selector, word));
        seesCursorIn(ben, word(ben, selector, word));
        pointAt(ben, word(ben, selector, word));
        seesCursorIn(ann, word(ann, selector, word));
    }

    @Test
    void on_an_https_site_the_invitations_script_shows_cursors_on_the_same_elements_and_words()
            throws IOException, GeneralSecurityException {
        SSLContext tls = selfSigned();
        Site shop = site();
        TcpProxy shopProxy = closeLater(TcpProxy.secure(tls));
        TcpProxy roomProxy = closeLater(TcpProxy.secure(tls));
        String shopUrl = "https://127.0.0.1:" + shopProxy.port();
        String roomUrl = "https://127.0.0.1:" + roomProxy.port();
        Server peer = serve("shop", "--secret-file", secretFile("ours"), "--origin", shopUrl, "--public-url", roomUrl);
        shopProxy.forwardTo(Host.LOCAL, URI.create(shop.origin()).getPort());
        roomProxy.forwardTo(Host.LOCAL, peer.port());
        Page owner = visit(peer, "Owner", SMALL);
        owner.click("#share");
        owner.waitForSelector("#invite[open]");
        assertThat(owner.isVisible("#embed-warning")).isFalse();
        shop.put("/", "<!doctype html>" + SHOP + owner.inputValue("#embed"));
        owner.navigate("about:blank");

        Page ann = open(shopUrl, new Screen(1920, 1000, ColorScheme.LIGHT));
        Page ben = open(shopUrl, PHONE);
        awaitPeople(2, ann, ben);
        for (String word : List.of("Basic", "Pro", "word40", "Buy")) {
            bothPointAt("body", word, ann, ben);
        }
        pointAt(ann, ann.locator("img").boundingBox());
        seesCursorIn(ben, ben.locator("img").boundingBox());
        for (String missing : List.of("Menu", "Cookies")) {
            pointAt(ann, word(ann, "body", missing));
            awaitCount(ben, ".cursor.away", 1);
            bothPointAt("body", "Plus", ann, ben);
        }
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void in_the_room_a_cursor_is_on_the_same_word_and_hidden_on_a_control_that_others_lack() {
        Server peer = serve("desk");
        Page ann = visit(peer, "Ann", DESKTOP);
        Page ben = visit(peer, "Ben", PHONE);
        js(ann, DOCUMENT + ".getText('text').insert(0, arg)", WORDS);
        js(ann, "starlingRoom.say(arg)", WORDS.substring(0, 100));
        RoomPage.awaitText(WORDS, ben);
        ben.waitForSelector("#lines li");
        bothPointAt("#text", "word20", ann, ben);
        screenshot(ben, "room-word");
        bothPointAt("#lines", "word9", ann, ben);
        bothPointAt("#people", "Ann", ann, ben);
        ben.click("#call");
        ben.hover("#audio");
        awaitCount(ann, ".cursor.away", 1);

        ann.click("#share");
        ann.waitForSelector("#embed-warning");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void a_tap_shows_a_cursor_and_a_button_writes_a_message_there() {
        Server peer = serve("desk");
        Page ann = visit(peer, "Ann", DESKTOP);
        Page ben = visit(peer, "Ben", PHONE);
        awaitPeople(2, ann, ben);
        // WebDriver BiDi has no touch screen.
        String touch = """
                {
                  const target = document.querySelector(arg), { x, y, width, height } = target.getBoundingClientRect();
                  target.dispatchEvent(new PointerEvent('pointerdown', { bubbles: true, pointerType: 'touch', clientX: x + width / 2, clientY: y + height / 2 }));
                }""";
        js(ben, touch, "#export");
        seesCursorIn(ann, ann.locator("#export").boundingBox());
        assertThat(ben.isVisible("#say-hint")).isFalse();
        assertThat(ben.isVisible("#say-here")).isTrue();
        js(ben, touch, "#say-here");
        ben.dispatchEvent("#say-here", "click");
        ben.keyboard().type("this one");
        await(ann, "[...starlingRoom.people.values()].some(state => state.chat === 'this one')");
        seesCursorIn(ann, ann.locator("#export").boundingBox());
        screenshot(ben, "room-touch");
        assertThat(browser.errors()).isEmpty();
    }
}
