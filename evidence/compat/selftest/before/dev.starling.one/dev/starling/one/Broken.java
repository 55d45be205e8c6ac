package dev.starling.one;

/** Each type changes in a way that breaks a program. */
public interface Broken {
    class Removed {}

    class Method { public void gone() {} }

    class Descriptor { public void take(int a) {} }

    class Generic { public java.util.List<String> names; }

    class Bound<T> {}

    class Supertype implements Cloneable {}

    interface Argument extends Iterable<String> {}

    class Final {}

    class Abstract {}

    class FinalMethod { protected void hook() {} }

    class Static { public void run() {} }

    class Narrowed { public int count; }

    class Varargs { public void all(int... a) {} }

    class Checked { public void run() {} }

    class Constant { public static final int MAX = 1; }

    interface NewAbstract {}

    interface InheritedAbstract {}

    interface LostDefault { default void run() {} }

    enum Color { RED, GREEN }

    sealed interface Shape { record Dot() implements Shape {} }

    record Pair(int left, int right) {}
}
