package dev.starling.internal.junit.scope;

/** A kind of call that the simulation does not control. */
public enum Escape {
    TIMER("a JDK timer", "set simulateThreads in the annotation, and do not use the timer in a static initializer"),
    THREAD(
            "a real thread",
            "set simulateThreads in the annotation, and do not start the thread in a static initializer"),
    WAIT(
            "a wait in real time",
            "set simulateThreads in the annotation, and do not wait in a listener, an invariant or a static initializer"),
    FILE("a real file", "use a Path below Node.folder"),
    SOCKET("a real socket", "use the streams of a Peer"),
    PROCESS("a real process", "replace it with a fake in this test"),
    STATIC_FIELD(
            "state that several nodes or starts share",
            "keep it in an object of the node, or use Simulation.nodeWithFreshClasses");

    private final String noun;
    final String remedy;

    Escape(String noun, String remedy) {
        this.noun = noun;
        this.remedy = remedy;
    }

    String at(String location) {
        return noun + " at " + location;
    }
}
