/** Distributes the runs of lab experiments over several trusted machines. */
@SuppressWarnings("requires-automatic") // Hazelcast has no module descriptor yet.
module dev.starling.cluster {
    requires static transitive org.jspecify;
    requires com.hazelcast.core;
    requires transitive dev.starling.core;
    requires transitive dev.starling.lab;

    exports dev.starling.cluster;
}
