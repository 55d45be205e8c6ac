package dev.starling.archfixture.kad;

/** One of three public types. */
public interface One {
    /** Nested types do not count. */
    interface Nested {}
}
