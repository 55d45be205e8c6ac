package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.host.platform.Platform;
import dev.starling.testbed.web.PageServer;
import dev.starling.testbed.web.Runs;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves a testbed's page and leads the user to it: prints its address, and opens a browser once on an interactive desktop. */
final class PageAnnouncer implements AutoCloseable {
    private final Shell shell;
    private final Console console;
    private boolean opensBrowser;
    private boolean announced;
    private @Nullable PageServer page;
    private @Nullable PageUrlFile urlFile;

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
     * Starts serving, and reports that at once in JSON output.
     *
     * @param delay the time after which the user gets the page even if the run is still starting, and sees its progress there
     */
    synchronized void serve(int port, Runs runs, Duration delay) {
        PageServer opened;
        try {
            opened = PageServer.open(port, runs);
        } catch (IOException e) {
            throw new CommandFailed("cannot serve the web page: " + e.getMessage()
                    + "; choose another port with --port, any free one with --port 0, or --no-page");
        }
        page = opened;
        urlFile = PageUrlFile.write(opened.url());
        if (port < 0 && opened.port() != PageServer.PORT) {
            console.note("port " + PageServer.PORT + " is taken, so the page is at " + opened.port());
        }
        if (console.json()) {
            console.out().lineNow(new PageEvent(opened.url()));
        }
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)
                .execute(this::announceEarly);
    }

    private synchronized void announceEarly() {
        if (!announced) {
            announce();
        }
    }

    /** Prints the address, if there is a page. */
    synchronized void announce() {
        announced = true;
        PageServer served = page;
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
    private void print(String sentence, PageServer served) {
        console.note(List.of(sentence, "page: " + served.url()));
    }

    private void openBrowser(PageServer served) {
        ProcessBuilder builder = new ProcessBuilder(Platform.current().browserCommand(served.newLaunchUrl()))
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

    @Override
    public synchronized void close() {
        announced = true;
        if (page != null && urlFile != null) {
            urlFile.close();
            page.close();
        }
    }

    record PageEvent(String url) implements JsonEvent {}
}
