/** The JUnit extension that runs a test in the simulator under random fault schedules. */
module dev.starling.junit {
    requires static transitive org.jspecify;
    requires transitive dev.starling.seed;
    requires transitive dev.starling.simulator;
    requires transitive org.junit.jupiter.api;
    requires dev.starling.inspector;
    requires java.instrument;
    requires java.logging;
    requires org.objectweb.asm;

    exports dev.starling.junit;
    exports dev.starling.junit.agent to
            java.instrument;

    opens dev.starling.junit to
            org.junit.platform.commons;
}
