package dev.starling.browser;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** An unmodified Firefox, driven by WebDriver BiDi. It takes the place of Chromium if EVIDENCE_BROWSER selects it. */
final class Firefox {
    static final boolean SELECTED = "firefox".equals(System.getenv("EVIDENCE_BROWSER"));

    private static final Pattern FAILED_WEBSOCKET =
            Pattern.compile("(Firefox can’t establish a connection to the server at|The connection to) wss?:");

    private Firefox() {}

    static Browser launch(Playwright playwright, Host host) {
        // With these preferences, Firefox resolves no name but localhost and uses no proxy, so its own services reach
        // no host.
        Map<String, Object> preferences =
                new Gson().fromJson(Environment.resource("firefox.json"), new TypeToken<Map<String, Object>>() {});
        BrowserType.LaunchOptions options = new BrowserType.LaunchOptions()
                .setChannel("moz-firefox")
                .setExecutablePath(host.wrapper("FIREFOX"))
                .setFirefoxUserPrefs(preferences);
        if (!host.equals(Host.LOCAL)) {
            options.setIgnoreDefaultArgs(List.of("--remote-debugging-port=0"))
                    .setArgs(List.of("--remote-debugging-port=" + forwardControlPort(host)));
        }
        return playwright.firefox().launch(options);
    }

    /** Firefox is controlled through a port on its host's loopback interface, so that port is forwarded until the JVM ends. */
    private static int forwardControlPort(Host host) {
        try {
            TcpProxy proxy = TcpProxy.limited(Long.MAX_VALUE);
            proxy.forwardTo(host, proxy.port());
            return proxy.port();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Firefox reports a failed WebSocket like an uncaught exception. */
    static boolean isFailedWebSocket(String complaint) {
        return FAILED_WEBSOCKET.matcher(complaint).find();
    }

    /** Playwright does not report the download of a blob in Firefox, so the blob is taken from the page. */
    static String download(Page page, String button, Path target) {
        page.evaluate("""
                () => {
                  let blob;
                  const create = URL.createObjectURL;
                  window.downloaded = null;
                  URL.createObjectURL = object => create(blob = object);
                  HTMLAnchorElement.prototype.click = async function () {
                    const content = (await blob.bytes()).toBase64();
                    window.downloaded ??= { name: this.download, content };
                  };
                }""");
        page.click(button);
        Map<?, ?> file =
                (Map<?, ?>) page.waitForFunction("() => window.downloaded").jsonValue();
        try {
            Files.createDirectories(target.toAbsolutePath().getParent());
            Files.write(target, Base64.getDecoder().decode((String) file.get("content")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return (String) file.get("name");
    }

    /** A page's content security policy rejects the empty style sheet that Playwright adds for a screenshot. */
    static boolean isFromScreenshot(String complaint) {
        return complaint.contains("sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT+SmwNZWA=");
    }
}
