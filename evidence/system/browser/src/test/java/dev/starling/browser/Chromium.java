package dev.starling.browser;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The pages of one test, in Chromium or {@link Firefox}, and their complaints. Each page has a profile of its own. */
final class Chromium implements AutoCloseable {
    private static final long TIMEOUT_MS = Environment.TIMEOUT.toMillis();

    private final String[] arguments;
    private final List<BrowserContext> profiles = new ArrayList<>();
    private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

    private Chromium(String... arguments) {
        this.arguments = arguments;
    }

    /** The browser starts with the first page. The arguments apply only to Chromium. */
    static Chromium start(String... arguments) {
        return new Chromium(arguments);
    }

    /** A new page in a profile of its own. */
    Page page(int width, int height, ColorScheme scheme) {
        Page page = page(
                new Browser.NewContextOptions().setViewportSize(width, height).setColorScheme(scheme));
        if (Firefox.SELECTED) {
            // Playwright cannot set the colour scheme in Firefox. The testbed's pages read it by script.
            page.addInitScript(
                    "{ const match = matchMedia; window.matchMedia = query => match(query.replace('(prefers-color-scheme: light)', '"
                            + (scheme == ColorScheme.LIGHT ? "all" : "not all") + "')); }");
        }
        return page;
    }

    /** One that is narrow and is touched. */
    Page phone() {
        return page(new Browser.NewContextOptions().setViewportSize(390, 844).setHasTouch(true));
    }

    private Page page(Browser.NewContextOptions options) {
        return page(Browsers.selected(Host.LOCAL, arguments), options);
    }

    Page page(Browser browser, Browser.NewContextOptions options) {
        BrowserContext context = browser.newContext(options.setAcceptDownloads(true));
        profiles.add(context);
        context.setDefaultTimeout(TIMEOUT_MS);
        Page page = context.newPage();
        page.onConsoleMessage(this::heard);
        page.onPageError(error -> complaints.add("uncaught: " + error));
        page.onDialog(dialog -> {
            if (dialog.type().equals("beforeunload") || dialog.message().startsWith("End the current run?")) {
                dialog.accept();
                return;
            }
            complaints.add("dialog: " + dialog.message());
            dialog.dismiss();
        });
        page.onRequest(request -> {
            if (!request.url().startsWith("http://localhost:")
                    && !request.url().startsWith("file:")
                    && !request.url().startsWith("blob:")
                    && !request.url().startsWith("data:")) {
                complaints.add("a request leaves the origin: " + request.url());
            }
        });
        return page;
    }

    private void heard(ConsoleMessage message) {
        if (message.type().equals("error") || message.type().equals("warning")) {
            complaints.add(message.type() + ": " + message.text() + " at " + message.location());
        }
    }

    /** What the browser, or a page's script, has complained about so far. */
    List<String> complaints() {
        return List.copyOf(complaints).stream()
                .filter(line -> !Firefox.isFromScreenshot(line))
                .toList();
    }

    /** Returns only the uncaught exceptions and unexpected dialogs, for pages whose connections may fail. */
    List<String> errors() {
        return complaints().stream()
                .filter(line -> line.startsWith("uncaught: ") || line.startsWith("dialog: "))
                .filter(line -> !Firefox.isFailedWebSocket(line))
                .toList();
    }

    /** Waits until an element's text has all of these in it: pages fill tables after the click that opens them. */
    static void sees(Page page, String selector, String... texts) {
        for (String text : texts) {
            PlaywrightAssertions.assertThat(page.locator(selector).first())
                    .containsText(text, new LocatorAssertions.ContainsTextOptions().setTimeout(TIMEOUT_MS));
        }
    }

    /** Waits until the page has drawn a further frame and its transitions have ended. */
    static void awaitTransitions(Page page) {
        page.evaluate("() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        page.waitForFunction("() => !document.getAnimations().some(animation => animation instanceof CSSTransition)");
    }

    /** A finger goes upwards from the middle of an element, and the page follows it. */
    static void scrollsUnderAFinger(Page page, String selector) {
        if (Firefox.SELECTED) {
            // Playwright has no touch gestures in Firefox, so only the style that permits them is checked.
            PlaywrightAssertions.assertThat(page.locator(selector)).not().hasCSS("touch-action", "none");
            return;
        }
        BoundingBox box = page.locator(selector).boundingBox();
        Object before = page.evaluate("() => scrollY");
        CDPSession session = page.context().newCDPSession(page);
        for (int step = 0; step <= 6; step++) {
            JsonObject point = new JsonObject();
            point.addProperty("x", box.x + box.width / 2);
            point.addProperty("y", box.y + box.height / 2 - 20 * step);
            JsonArray points = new JsonArray();
            if (step < 6) {
                points.add(point);
            }
            JsonObject event = new JsonObject();
            event.addProperty("type", step == 0 ? "touchStart" : step < 6 ? "touchMove" : "touchEnd");
            event.add("touchPoints", points);
            session.send("Input.dispatchTouchEvent", event);
        }
        page.waitForFunction("before => scrollY > before", before);
    }

    /** Saves the file that a button generates, and returns its suggested name. */
    static String download(Page page, String button, Path target) {
        if (Firefox.SELECTED) {
            return Firefox.download(page, button, target);
        }
        Download download = page.waitForDownload(() -> page.click(button));
        download.saveAs(target);
        return download.suggestedFilename();
    }

    /** Saves a screenshot if {@code -Dscreenshots=true} is set. */
    static void screenshot(Page page, String name) {
        if (Boolean.getBoolean("screenshots")) {
            saveScreenshot(page, name);
        }
    }

    static void saveScreenshot(Page page, String name) {
        Path file = Environment.evidence("system/browser/target/screenshots/" + name + ".png");
        page.screenshot(new Page.ScreenshotOptions().setPath(file));
    }

    @Override
    public void close() {
        profiles.forEach(BrowserContext::close);
    }
}
