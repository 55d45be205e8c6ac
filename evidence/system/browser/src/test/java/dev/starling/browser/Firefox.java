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
import java.util.Map;

/** An unmodified Firefox, driven by WebDriver BiDi. It takes the place of Chromium if EVIDENCE_BROWSER selects it. */
final class Firefox {
    static final boolean SELECTED = "firefox".equals(System.getenv("EVIDENCE_BROWSER"));

    /** With these preferences, Firefox resolves no name but localhost and uses no proxy, so its own services reach no host. */
    private static final Path PREFERENCES = Path.of("../../lib/firefox.json");

    private Firefox() {}

    static Browser launch(Playwright playwright) {
        try {
            Map<String, Object> preferences =
                    new Gson().fromJson(Files.readString(PREFERENCES), new TypeToken<Map<String, Object>>() {});
            return playwright
                    .firefox()
                    .launch(new BrowserType.LaunchOptions()
                            .setChannel("moz-firefox")
                            .setExecutablePath(Path.of(System.getenv().getOrDefault("FIREFOX", "/usr/bin/firefox-esr")))
                            .setFirefoxUserPrefs(preferences));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
