/** The deterministic network simulator: virtual time, links, NATs, churn and faults, all derived from one seed. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.simulator {
    requires static transitive org.jspecify;
    requires transitive dev.starling.groups;

    exports dev.starling.sim;
    // ImmutableSettings in core reads the accessors of NatConfig.
    exports dev.starling.internal.simulator to
            dev.starling.core,
            dev.starling.inspector,
            dev.starling.junit;
    exports dev.starling.internal.simulator.handler to
            dev.starling.junit;
    exports dev.starling.internal.simulator.step to
            dev.starling.junit;
    exports dev.starling.internal.simulator.time to
            dev.starling.junit;
}
