package dev.starling.testbed.web;

import dev.starling.testbed.live.LiveTestbed;

/** The testbed that the web UI shows, with its data sources. It is replaced when a run is replayed. */
public record Shown(LiveTestbed testbed, RunInfo info, SnapshotSource snapshots, TraceSource traces, Runs runs) {
    /** Wraps a testbed that has no snapshots or traces and cannot be restarted. */
    public static Shown of(LiveTestbed testbed, RunInfo info) {
        return new Shown(testbed, info, SnapshotSource.NONE, TraceSource.NONE, Runs.NONE);
    }
}
