package dev.starling.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Starts headless browsers. A start takes seconds, so the tests of a JVM share one driver and each browser. */
final class Browsers {
    /** An argument for Chromium that restores its back-forward cache, which Playwright disables. */
    static final String BACK_FORWARD_CACHE = "--enable-features=BackForwardCache";

    private static final String DISABLE = "--disable-features=";

    /**
     * Each window would load the popups of its address bar, which takes a second of CPU time. This list replaces Playwright's, so it
     * repeats the entries that prevent the browser's own requests and held paints.
     */
    private static final String DISABLED_FEATURES = "PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
            + "AimEnabled,DestroyProfileOnBrowserClose,HttpsUpgrades,LensOverlay,MediaRouter,NetworkTimeServiceQuerying,"
            + "OptimizationHints,PaintHolding,PreconnectToSearch,Translate";

    private static final Playwright DRIVER =
            Playwright.create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    private static final Map<List<?>, Browser> STARTED = new HashMap<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(DRIVER::close));
    }

    private Browsers() {}

    /** Returns the browser that EVIDENCE_BROWSER selects. */
    static Browser selected(Host host, String... chromiumArguments) {
        return Firefox.SELECTED ? firefox(host) : chromium(host, chromiumArguments);
    }

    static Browser firefox(Host host) {
        return shared(List.of(host, "firefox"), () -> Firefox.launch(DRIVER, host));
    }

    static Browser chromium(Host host, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--disable-gpu"));
        // Chromium reads only the last list of disabled features.
        StringBuilder disabled = new StringBuilder(DISABLE + DISABLED_FEATURES);
        for (String argument : arguments) {
            if (argument.startsWith(DISABLE)) {
                disabled.append(',').append(argument.substring(DISABLE.length()));
            } else {
                all.add(argument);
            }
        }
        all.add(disabled.toString());
        return shared(
                List.of(host, all),
                () -> DRIVER.chromium()
                        .launch(new BrowserType.LaunchOptions()
                                .setExecutablePath(host.wrapper("CHROMIUM"))
                                .setIgnoreDefaultArgs(
                                        all.contains(BACK_FORWARD_CACHE)
                                                ? List.of("--disable-back-forward-cache")
                                                : List.of())
                                .setArgs(all)));
    }

    private static synchronized Browser shared(List<?> key, Supplier<Browser> launch) {
        return STARTED.compute(key, (_, known) -> known != null && known.isConnected() ? known : launch.get());
    }
}
