package dev.starling.junit.agent;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A thread-safe set that neither keeps its elements alive nor calls their methods, so it can hold an object that is still under construction. */
final class WeakIdentitySet {
    private final Set<Reference<?>> keys = ConcurrentHashMap.newKeySet();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    void add(Object element) {
        for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
            keys.remove(key);
        }
        keys.add(new Key(element, collected));
    }

    void remove(Object element) {
        keys.remove(new Key(element, null));
    }

    boolean contains(Object element) {
        return keys.contains(new Key(element, null));
    }

    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object element, @Nullable ReferenceQueue<Object> queue) {
            super(element, queue);
            hash = System.identityHashCode(element);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object element = get();
            return this == other || (element != null && other instanceof Key key && key.refersTo(element));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
