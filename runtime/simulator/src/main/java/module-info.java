/** The deterministic network simulator: virtual time, links, NATs, churn and faults, all derived from one seed. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.simulator {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;

    exports dev.starling.sim;
    exports dev.starling.sim.crowd;
    exports dev.starling.sim.step to
            dev.starling.junit;
    exports dev.starling.sim.handler to
            dev.starling.junit;
    exports dev.starling.sim.time to
            dev.starling.junit;
}
