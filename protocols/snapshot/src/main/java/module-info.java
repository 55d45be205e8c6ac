/** Consistent global snapshots (Chandy-Lamport and Lai-Yang) as state machines. */
module dev.starling.snapshot {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;

    exports dev.starling.snapshot;
}
