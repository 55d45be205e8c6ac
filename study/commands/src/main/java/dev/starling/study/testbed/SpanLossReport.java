package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.FailedEvent;
import dev.starling.testbed.JobTraces;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports once which spans the exporters lost, also if Ctrl-C or an exception ends the run. */
final class SpanLossReport implements AutoCloseable {
    private final JobTraces traces;
    private final Console console;
    private final boolean toServers;
    private boolean finished;
    private @Nullable List<String> ended;

    /**
     * Creates the report of one run.
     *
     * @param toServers whether an exporter sends spans over the network, which can delay the end of the run
     */
    SpanLossReport(JobTraces traces, boolean toServers, Console console) {
        this.toServers = toServers;
        this.traces = traces;
        this.console = console;
    }

    /** Ends the traces once, and returns their losses without printing them. */
    List<String> end() {
        if (ended == null) {
            ended = traces.finish();
        }
        return ended;
    }

    /** Ends the traces, prints their losses, and returns whether there were none. */
    boolean finish() {
        finished = true;
        List<String> losses = end();
        losses.forEach(console::note);
        if (console.json() && !losses.isEmpty()) {
            console.out().lineNow(new FailedEvent(String.join("; ", losses)));
        }
        return losses.isEmpty();
    }

    @Override
    public void close() {
        if (!finished) {
            if (toServers) {
                console.note("sending the remaining spans; they are lost if you press Ctrl-C now");
            }
            finish();
        }
    }
}
