package dev.starling.internal.junit.agent;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A thread-safe map that neither keeps its keys alive nor calls their methods, so it can hold an object that is still under construction. */
final class WeakIdentityMap<V> {
    private final Map<Reference<?>, V> values = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    void put(Object element, V value) {
        for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
            values.remove(key);
        }
        values.put(new Key(element, collected), value);
    }

    void remove(Object element) {
        values.remove(new Key(element, null));
    }

    @Nullable
    V get(Object element) {
        return values.get(new Key(element, null));
    }

    boolean contains(Object element) {
        return get(element) != null;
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
