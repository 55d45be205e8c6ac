package dev.starling.internal.core.util;

import java.util.function.Consumer;

/** Calls lists of listeners, so that one that throws does not skip the others. */
public final class Callbacks {
    private Callbacks() {}

    /** Applies an action to every listener, and then throws the first exception, with the later ones as suppressed exceptions. */
    public static <T> void forEach(Iterable<? extends T> listeners, Consumer<? super T> action) {
        RuntimeException first = null;
        for (T listener : listeners) {
            try {
                action.accept(listener);
            } catch (RuntimeException thrown) {
                if (first == null) {
                    first = thrown;
                } else if (!first.equals(thrown)) {
                    first.addSuppressed(thrown);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
