package dev.starling.one;

/** Each type changes in a way that breaks a program. */
public interface Broken {
    class Method {}

    class Descriptor { public void take(long a) {} }

    class Generic { public java.util.List<Integer> names; }

    class Bound<T extends Number> {}

    class Supertype {}

    interface Argument extends Iterable<Integer> {}

    final class Final {}

    abstract class Abstract {}

    class FinalMethod { protected final void hook() {} }

    class Static { public static void run() {} }

    class Narrowed { protected int count; }

    class Varargs { public void all(int[] a) {} }

    class Checked { public void run() throws Exception {} }

    class Constant { public static final int MAX = 2; }

    interface NewAbstract { void run(); }

    interface InheritedAbstract extends Runnable {}

    interface LostDefault { void run(); }

    enum Color { RED, BLUE }

    sealed interface Shape { record Dot() implements Shape {} record Line() implements Shape {} }

    record Pair(int right, int left) {}
}
