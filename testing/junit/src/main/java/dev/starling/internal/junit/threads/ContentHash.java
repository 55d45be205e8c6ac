package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.Caller;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A hash of the state that an object holds in arrays, in the JDK's collections and atomic variables, and in the project's own classes.
 * Other objects count by their identity, because libraries keep harmless caches in loggers, parsers and the like.
 */
final class ContentHash {
    private static final int OBJECTS_MAX = 10_000;

    private final Deque<Object> pending = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private long hash;

    private ContentHash() {}

    static long of(Object root) {
        ContentHash content = new ContentHash();
        content.add(root);
        try {
            while (!content.pending.isEmpty()) {
                content.expand(content.pending.remove());
            }
            return content.hash;
        } catch (ConcurrentModificationException changedByParallelRun) {
            return System.identityHashCode(changedByParallelRun);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a field of " + root.getClass() + " cannot be read", e);
        }
    }

    private void add(@Nullable Object value) {
        if (value == null) {
            mix(0);
        } else if (isJdk(value) && isValue(value)) {
            mix(value.toString().hashCode());
        } else {
            mix(System.identityHashCode(value));
            if (seen.size() < OBJECTS_MAX && seen.add(value)) {
                pending.add(value);
            }
        }
    }

    private static boolean isJdk(Object value) {
        return Caller.isJdk(value.getClass().getModule());
    }

    /** The atomic numbers are instances of {@code Number}. */
    private static boolean isValue(Object value) {
        return value instanceof Number
                || value instanceof CharSequence
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof AtomicBoolean;
    }

    private void mix(long value) {
        hash = (hash + value) * 0x9e3779b97f4a7c15L + 1;
    }

    private void expand(Object object) throws IllegalAccessException {
        if (object.getClass().isArray()) {
            for (int i = 0; i < Math.min(Array.getLength(object), OBJECTS_MAX); i++) {
                add(Array.get(object, i));
            }
        } else if (!isJdk(object)) {
            addFields(object);
        } else if (object instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                add(key);
                add(value);
            });
        } else if (object instanceof Collection<?> collection) {
            // The entries of a map's view may be new objects each time.
            collection.forEach(element -> add(element instanceof Map.Entry<?, ?> entry ? entry.getValue() : element));
        } else if (object instanceof AtomicReference<?> reference) {
            add(reference.get());
        }
    }

    private void addFields(Object object) throws IllegalAccessException {
        for (Class<?> type = object.getClass(); type != null && Caller.isInFolder(type); type = type.getSuperclass()) {
            if (type.getName().startsWith("dev.starling.")) {
                return;
            }
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    add(field.get(object));
                }
            }
        }
    }
}
