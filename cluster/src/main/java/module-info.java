/** The laboratory's runs on several machines of one owner. */
@SuppressWarnings("requires-automatic") // Hazelcast has no module descriptor yet.
module dev.starling.cluster {
    requires static transitive org.jspecify;
    requires com.hazelcast.core;
    requires transitive dev.starling.core;
    requires transitive dev.starling.lab;

    exports dev.starling.cluster;
}
