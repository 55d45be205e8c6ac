package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.demo.DemoNetwork;
import dev.starling.testbed.live.PeersNetwork;
import dev.starling.testbed.overlay.OverlayNetwork;
import dev.starling.testbed.run.Run;
import java.util.Optional;

/** The part of the page's API that depends on the kind of protocol. A panel belongs to one run, and is thread-safe. */
interface Panel extends AutoCloseable {
    /** Creates the panel of a run that has started. It is for the thread that drives the run. */
    static Panel of(Run run, int runNumber) {
        run.watch();
        return switch (run.network()) {
            case PeersNetwork peers -> new PeersPanel(run, peers, runNumber);
            case OverlayNetwork overlay -> OverlayPanel.of(run, overlay, runNumber);
            case DemoNetwork demo -> DemoPanel.of(run, demo, runNumber);
            default ->
                throw new IllegalStateException(
                        "there is no panel for " + run.setup().protocol().label());
        };
    }

    /** Sends the present state to a client, and then each change. */
    void join(EventStream reader);

    /** Responds to a GET request for a route of this panel. */
    default Optional<WebAnswer> read(WebRequest request) {
        return Optional.empty();
    }

    /** Stops sending. The clients' streams stay open for the next run. */
    @Override
    void close();
}
