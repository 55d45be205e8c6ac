package dev.starling.testbed.web;

import dev.starling.testbed.live.LiveTestbed;

/** The testbed that the web UI shows, with its data sources. It is replaced when a run is replayed. */
public record Shown(LiveTestbed testbed, RunInfo info, SnapshotSource snapshots, TraceSource traces, Runs runs) {}
