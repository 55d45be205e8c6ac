package dev.starling.browser;

import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pages in a headless Chromium or {@link Firefox}, whose complaints are kept. To start a browser takes seconds, so the tests of a process share one; each
 * page has a profile of its own.
 */
final class Chromium implements AutoCloseable {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final int TIMEOUT_MS = 60_000;

    /**
     * A window that nobody sees would load the popups of its address bar, a second of CPU for each page. This list takes the place of
     * Playwright's, whose entries against requests of the browser's own and held paints follow.
     */
    private static final String WITHOUT =
            "--disable-features=PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
                    + "AimEnabled,DestroyProfileOnBrowserClose,HttpsUpgrades,LensOverlay,MediaRouter,NetworkTimeServiceQuerying,"
                    + "OptimizationHints,PaintHolding,PreconnectToSearch,Translate";

    private static final Map<List<String>, Browser> STARTED = new HashMap<>();

    private final Browser browser;
    private final List<BrowserContext> profiles = new ArrayList<>();
    private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

    private Chromium(Browser browser) {
        this.browser = browser;
    }

    /** Starts it; skips the test where there is none, and says so. */
    static synchronized Chromium start(String... arguments) {
        return new Chromium(STARTED.compute(
                List.of(arguments), (wanted, known) -> known != null && known.isConnected() ? known : launch(wanted)));
    }

    private static Playwright playwright() {
        Playwright playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        Runtime.getRuntime().addShutdownHook(new Thread(playwright::close));
        return playwright;
    }

    private static Browser launch(List<String> arguments) {
        if (Firefox.SELECTED) {
            return Firefox.launch(playwright());
        }
        Optional<Path> executable = Stream.of(
                        System.getenv().getOrDefault("CHROMIUM", ""),
                        "/usr/bin/chromium",
                        "/usr/bin/chromium-browser",
                        "/usr/bin/google-chrome")
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .filter(Files::isExecutable)
                .findFirst();
        if (executable.isEmpty()) {
            String why = "skipped: no chromium found; install it (Debian: apt-get install chromium) or set CHROMIUM";
            System.err.println(why);
            abort(why);
        }
        return playwright()
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(executable.orElseThrow())
                        .setArgs(Stream.concat(
                                        Stream.of("--no-sandbox", "--disable-dev-shm-usage", WITHOUT),
                                        arguments.stream())
                                .toList()));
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
        BrowserContext context = browser.newContext(options.setAcceptDownloads(true));
        profiles.add(context);
        Page page = context.newPage();
        page.setDefaultTimeout(TIMEOUT_MS);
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

    static void screenshot(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions().setPath(SCREENSHOTS.resolve(name + ".png")));
    }

    @Override
    public void close() {
        profiles.forEach(BrowserContext::close);
    }
}
