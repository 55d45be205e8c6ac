package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.overlay.LookupDetail;
import dev.starling.testbed.overlay.Onlooker;
import dev.starling.testbed.overlay.OverlayNetwork;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import java.util.List;
import java.util.Optional;

/** Sends the pictures of an overlay to the page, and retains its latest rounds for the timeline. */
final class OverlayPanel implements Panel, Onlooker {
    private final Scenario scenario;
    private final int runNumber;
    private final LatestEvent events = new LatestEvent();
    private final RoundHistory history = new RoundHistory();

    private OverlayPanel(Scenario scenario, int runNumber) {
        this.scenario = scenario;
        this.runNumber = runNumber;
    }

    static OverlayPanel of(Run run, OverlayNetwork overlay, int runNumber) {
        OverlayPanel panel = new OverlayPanel(run.scenario(), runNumber);
        overlay.show(panel);
        return panel;
    }

    @Override
    public boolean hasViewer() {
        return events.hasReaders();
    }

    @Override
    public void show(OverlayPicture picture, List<LookupDetail> lookups) {
        events.send(OverlayJson.event(scenario.commandLine(), scenario.name(), runNumber, picture, lookups));
    }

    @Override
    public void roundEnded(double beganMs, OverlayPicture picture, List<LookupDetail> lookups) {
        history.add(picture.rounds().getLast().number(), OverlayJson.round(beganMs, picture, lookups));
        show(picture, lookups);
    }

    @Override
    public void join(EventStream reader) {
        events.join(reader);
    }

    @Override
    public Optional<WebAnswer> read(WebRequest request) {
        return request.path().equals("/api/rounds")
                ? Optional.of(WebAnswer.json(history.from(request.numericParameter("from", 0, Integer.MAX_VALUE, 0))))
                : Optional.empty();
    }

    @Override
    public void close() {
        events.detachReaders();
    }
}
