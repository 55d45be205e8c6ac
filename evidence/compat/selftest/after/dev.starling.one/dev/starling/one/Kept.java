package dev.starling.one;

/** Each type changes in a way that breaks no program. */
public interface Kept {
    class Base { public void run() {} }

    class PulledUp extends Base {}

    class Grown implements Comparable<Grown> { public int compareTo(Grown other) { return 0; } }

    interface NewDefault { default void run() {} }

    class Opened { public void run() throws IllegalStateException {} }

    sealed interface Closed { int size(); record Only() implements Closed { public int size() { return 0; } } }

    class Internal {}
}
