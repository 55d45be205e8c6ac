package dev.starling.testing.accounts;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The product's objects that are reachable from some roots at one moment. */
final class Heap {
    private static final ClassValue<Boolean> CONTAINERS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hasElements(type);
        }
    };

    private final Ledger ledger;
    private final IdentityHashMap<Class<?>, Instances> byClass = new IdentityHashMap<>(1024);
    private final Map<Expression, IdentityHashMap<Object, List<Object>>> referrers = new HashMap<>();
    private final IdentityHashMap<Object, Object> parents;
    private final Deque<Object> waiting = new ArrayDeque<>();

    private record Instances(Ledger.Layout layout, boolean container, List<Object> objects) {}

    Heap(Ledger ledger, List<Object> roots) {
        this.ledger = ledger;
        parents = new IdentityHashMap<>(Math.min(roots.size() << 10, 1 << 13));
        roots.forEach(root -> add(root, this));
        while (!waiting.isEmpty()) {
            visit(waiting.removeFirst());
        }
    }

    private void add(@Nullable Object object, Object parent) {
        if (object != null) {
            Instances instances = instancesOf(object.getClass());
            if (!(instances.container ? isEmpty(object) : instances.layout.isEmpty())
                    && parents.putIfAbsent(object, parent) == null) {
                waiting.add(object);
            }
        }
    }

    private static boolean isEmpty(Object container) {
        return container instanceof Map<?, ?> map
                ? map.isEmpty()
                : elementsOf(container).isEmpty();
    }

    boolean contains(Object object) {
        Expression skip = instancesOf(object.getClass()).layout.skip();
        return parents.containsKey(object) && (skip == null || skip.sum(object, this) == 0);
    }

    private Instances instancesOf(Class<?> type) {
        Instances known = byClass.get(type);
        if (known == null) {
            known = new Instances(ledger.layoutOf(type), isContainer(type), new ArrayList<>());
            byClass.put(type, known);
        }
        return known;
    }

    private void visit(Object object) {
        Instances instances = instancesOf(object.getClass());
        if (instances.container) {
            if (object instanceof Map<?, ?> map) {
                map.keySet().forEach(key -> add(key, object));
            }
            elementsOf(object).forEach(element -> add(element, object));
            return;
        }
        Expression skip = instances.layout.skip();
        if (skip == null || skip.sum(object, this) == 0) {
            instances.objects.add(object);
            for (Getter field : instances.layout.references()) {
                add(field.get(object), object);
            }
        }
    }

    static boolean isContainer(Class<?> type) {
        return CONTAINERS.get(type);
    }

    private static boolean hasElements(Class<?> type) {
        // The methods of the simulator's queues can switch tasks, so their fields are read instead.
        return (Collection.class.isAssignableFrom(type) && !Ledger.isOfSimulator(Ledger.nameOf(type)))
                || Map.class.isAssignableFrom(type)
                || Object[].class.isAssignableFrom(type)
                || type == Optional.class
                || type == AtomicReference.class;
    }

    /** Returns the elements of a container, which may include null. Those of a map are its values. */
    static Collection<?> elementsOf(Object container) {
        return switch (container) {
            case Map<?, ?> map -> map.values();
            case Object[] array -> Arrays.asList(array);
            case Optional<?> optional -> optional.isPresent() ? List.of(optional.get()) : List.of();
            case AtomicReference<?> reference -> Collections.singleton(reference.get());
            default -> (Collection<?>) container;
        };
    }

    /** Names the classes on the shortest path from an object back to a root. */
    List<String> holdersOf(Object object) {
        List<String> names = new ArrayList<>();
        for (Object at = parents.get(object); at != null && !(at instanceof Heap); at = parents.get(at)) {
            if (!isContainer(at.getClass())) {
                names.add(at.getClass().getName().replaceAll(".*\\.|/.*", ""));
            }
        }
        return names;
    }

    void forEachRule(Predicate<Ledger.Rule> wanted, BiConsumer<Object, Ledger.Rule> action) {
        for (Instances instances : byClass.values()) {
            for (Ledger.Rule rule : instances.layout.rules()) {
                if (wanted.test(rule)) {
                    instances.objects.forEach(owner -> action.accept(owner, rule));
                }
            }
        }
    }

    /** Returns the objects, of a class with this suffix, whose {@code reference} leads to the target, once for each time that it does. */
    List<Object> referrers(String suffix, Expression reference, Object target) {
        return referrers
                .computeIfAbsent(reference, first -> index(suffix, reference))
                .getOrDefault(target, List.of());
    }

    private IdentityHashMap<Object, List<Object>> index(String suffix, Expression reference) {
        IdentityHashMap<Object, List<Object>> byTarget = new IdentityHashMap<>();
        byClass.forEach((type, instances) -> {
            if (type.getName().endsWith(suffix)) {
                for (Object holder : instances.objects) {
                    for (Object target : reference.values(holder, this)) {
                        byTarget.computeIfAbsent(target, first -> new ArrayList<>())
                                .add(holder);
                    }
                }
            }
        });
        return byTarget;
    }
}
