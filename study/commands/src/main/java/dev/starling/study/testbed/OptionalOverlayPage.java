package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.web.OverlayPage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The optional web page of an overlay run. */
final class OptionalOverlayPage implements AutoCloseable {
    private final @Nullable OverlayPage page;

    private OptionalOverlayPage(@Nullable OverlayPage page) {
        this.page = page;
    }

    /**
     * Opens the page if one was requested.
     *
     * @param controls executes a command line, or fails with the reason
     */
    static OptionalOverlayPage open(
            Console console,
            PageAnnouncer announcer,
            OverlayOptions.Run run,
            Function<String, CompletableFuture<String>> controls) {
        if (run.page().isEmpty()) {
            return new OptionalOverlayPage(null);
        }
        String command = "starling testbed --overlay " + run.settings().kind() + " --peers "
                + run.settings().peers() + " --seed " + run.settings().seed() + (run.simulated() ? " --simulated" : "");
        try {
            OverlayPage opened = OverlayPage.open(run.page().get(), command, controls);
            announcer.served(opened.url(), opened::newLaunchUrl);
            announcer.announce();
            return new OptionalOverlayPage(opened);
        } catch (IOException e) {
            console.note("cannot serve the web page: " + e.getMessage()
                    + "; choose another with --port, or --port 0 for any free port");
            return new OptionalOverlayPage(null);
        }
    }

    void show(OverlayJob job) {
        OverlayPage opened = page;
        if (opened != null) {
            job.show(opened);
        }
    }

    @Override
    public void close() {
        OverlayPage opened = page;
        if (opened != null) {
            opened.close();
        }
    }
}
