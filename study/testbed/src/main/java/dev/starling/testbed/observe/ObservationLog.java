package dev.starling.testbed.observe;

import dev.starling.internal.inspector.recording.Log;
import java.util.List;

/** The log of a run. It is thread-safe. */
public final class ObservationLog extends Log<Observation> implements Watch {
    private final BootstrapNodeTracker seeds = new BootstrapNodeTracker();

    /** @param capacity the number of observations retained; with 0, the peers are not observed at all */
    public ObservationLog(int capacity) {
        super(capacity);
        follow(seeds::saw);
    }

    @Override
    public void saw(Observation observation) {
        add(observation);
    }

    @Override
    public boolean on() {
        return capacity() > 0;
    }

    /**
     * Returns the start events of the running bootstrap nodes and then of their links, however old they are. The table
     * of peers does not include bootstrap nodes.
     */
    public synchronized List<Observation> seeds() {
        return seeds.all();
    }
}
