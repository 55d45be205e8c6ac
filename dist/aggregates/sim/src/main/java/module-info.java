/** An aggregate of the simulator and everything that runs in it. It contains no code. */
module dev.starling.sim {
    requires static transitive org.jspecify;
    requires transitive dev.starling.simulator;
    requires transitive dev.starling.peer;
}
