package dev.starling.one;

/** Each type changes in a way that breaks no program. */
public interface Kept {
    class PulledUp { public void run() {} }

    class Grown {}

    interface NewDefault {}

    final class Opened { public final void run() {} }

    sealed interface Closed { record Only() implements Closed {} }

    class Internal { void gone() {} }
}
