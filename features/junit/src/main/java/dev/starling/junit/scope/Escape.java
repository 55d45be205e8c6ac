package dev.starling.junit.scope;

/** A kind of call that the simulation does not control. */
public enum Escape {
    TIMER("a JDK timer", "use World.newScheduledExecutor"),
    THREAD("a real thread", "use World.spawn or World.newScheduledExecutor"),
    WAIT("a wait in real time", "wait in a task, with World.sleep, World.pending, World.newLock or World.newQueue"),
    FILE("a real file", "use a Path below Node.folder"),
    SOCKET("a real socket", "use the streams of a Peer"),
    PROCESS("a real process", "replace it with a fake in this test");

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
