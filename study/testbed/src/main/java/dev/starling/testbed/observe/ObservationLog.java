package dev.starling.testbed.observe;

import dev.starling.internal.inspector.recording.Log;

/** The log of a run. It is thread-safe. */
public final class ObservationLog extends Log<Observation> implements Watch {
    private final Totals.Builder totals = new Totals.Builder();

    /** @param capacity the number of observations retained; with 0, the peers are not observed at all */
    public ObservationLog(int capacity) {
        super(capacity);
        follow(totals::add);
    }

    @Override
    public void saw(Observation observation) {
        add(observation);
    }

    @Override
    public boolean on() {
        return capacity() > 0;
    }

    public synchronized Totals totals() {
        return totals.build();
    }
}
