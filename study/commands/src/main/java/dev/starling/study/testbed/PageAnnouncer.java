package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.host.platform.Platform;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Leads the user to a testbed's page: prints its address, and opens a browser once on an interactive desktop. */
final class PageAnnouncer {
    private record Page(String url, Supplier<String> launchUrl) {}

    private final Shell shell;
    private final Console console;
    private boolean opensBrowser;
    private @Nullable Page page;

    PageAnnouncer(Shell shell, Console console, boolean browserAllowed) {
        this.shell = shell;
        this.console = console;
        opensBrowser = browserAllowed
                && !console.json()
                && shell.outIsTerminal()
                && shell.errIsTerminal()
                && Platform.current().hasDesktop(shell.environment());
    }

    /**
     * Records that the page is being served, and reports it at once in JSON output.
     *
     * @param launchUrl creates a URL without the token, for the browser's command line
     */
    void served(String url, Supplier<String> launchUrl) {
        page = new Page(url, launchUrl);
        if (console.json()) {
            console.out().lineNow(new PageEvent(url));
        }
    }

    /** Prints the address, if there is a page. */
    void announce() {
        Page served = page;
        if (served == null) {
            return;
        }
        print(opensBrowser ? "opening the page in your browser" : "open this address in a browser", served);
        if (opensBrowser) {
            opensBrowser = false;
            openBrowser(served);
        }
    }

    /** The address has a line without the command's name, so that it fits into 80 columns. */
    private void print(String sentence, Page served) {
        console.note(List.of(sentence, "page: " + served.url));
    }

    private void openBrowser(Page served) {
        ProcessBuilder builder = new ProcessBuilder(Platform.current().browserCommand(served.launchUrl.get()))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        builder.environment().putAll(shell.environment());
        // The launcher has put C before the user's languages.
        builder.environment().computeIfPresent("LANGUAGE", (_, languages) -> languages.replaceFirst("^(C:)+", ""));
        Thread.ofVirtual().name("testbed browser").start(() -> {
            try {
                Process opener = builder.start();
                opener.getOutputStream().close();
                int exitCode = opener.onExit().join().exitValue();
                if (exitCode != 0) {
                    print("cannot open a browser (exit code " + exitCode + "); open this address", served);
                }
            } catch (IOException e) {
                print("cannot open a browser (" + e.getMessage() + "); open this address", served);
            }
        });
    }

    record PageEvent(String url) implements JsonEvent {}
}
