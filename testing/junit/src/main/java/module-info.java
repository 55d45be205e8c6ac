/** The JUnit extension that runs a test in the simulator under random fault schedules. */
module dev.starling.junit {
    requires static transitive org.jspecify;
    requires transitive dev.starling.ipfs;
    requires transitive dev.starling.seed;
    requires transitive dev.starling.inspector;
    requires transitive org.junit.jupiter.api;
    requires java.instrument;
    requires java.logging;
    requires org.objectweb.asm;

    exports dev.starling.junit;
    exports dev.starling.internal.junit.agent to
            java.instrument;

    opens dev.starling.junit to
            org.junit.platform.commons;
}
