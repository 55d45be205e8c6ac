package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.testbed.demo.DemoNetwork;
import dev.starling.testbed.run.Run;

/** Sends the frames of a demonstration's latest command to the page. */
final class DemoPanel implements Panel {
    private final LatestEvent events = new LatestEvent();
    private long version;

    private DemoPanel() {}

    static DemoPanel of(Run run, DemoNetwork demo, int runNumber) {
        DemoPanel panel = new DemoPanel();
        demo.show(frames -> panel.events.send(JsonBytes.object(json -> {
            json.writeStringProperty("type", "demo");
            json.writeStringProperty("demo", run.setup().protocol().label());
            json.writeNumberProperty("run", runNumber);
            json.writeNumberProperty("version", ++panel.version);
            DemoJson.legend(json, demo.legend());
            DemoJson.frames(json, frames);
        })));
        return panel;
    }

    @Override
    public void join(EventStream reader) {
        events.join(reader);
    }

    @Override
    public void close() {
        events.detachReaders();
    }
}
