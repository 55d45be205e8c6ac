/** Offers a peer's counters to Micrometer. This module is optional: the library does not depend on it. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // Micrometer has no module descriptor.
module dev.starling.micrometer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires transitive micrometer.core;

    exports dev.starling.micrometer;
}
