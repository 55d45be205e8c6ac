package dev.starling.testing.accounts;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A sum of paths that begin at the owner of an account, such as {@code table[!outbound].window.size + pending}.
 *
 * <ul>
 *   <li>{@code name} reads a field, and {@code name()} calls a method that changes nothing. On a collection, an array or a map, they apply
 *       to each element or value. The exception is {@code keySet()}.
 *   <li>{@code *} takes the elements or values themselves, and a number replaces each of them.
 *   <li>{@code NAME} keeps the enum constants with that name.
 *   <li>{@code halves()} adds the two counts that are packed into a {@code long}.
 *   <li>{@code [path]} keeps the elements for which the path is not zero, and {@code [!path]} keeps the others.
 *   <li>{@code Class<paths>} finds all reachable objects of that class from which the paths lead to this object. Write {@code
 *       package/Class} if the name is ambiguous.
 * </ul>
 *
 * <p>At the end of a path, a number counts as itself, an int array as its sum, a collection or a byte array as its size, null and false as 0, and anything else as
 * 1.
 */
final class Expression {
    private static final Pattern STEP = Pattern.compile(
            "(?<plus> \\+ )|\\[(?<not>!?)(?<filter>[^]]+)]|\\.?(?<name>[\\w$/]+(?:\\(\\))?|\\*)(?:<(?<reference>[^>]+)>)?");

    private interface Step {
        void apply(Object value, Heap heap, List<Object> results);
    }

    private final String text;
    private final List<List<Step>> paths = new ArrayList<>();

    Expression(String text) {
        this.text = text;
        paths.add(new ArrayList<>());
        Matcher matcher = STEP.matcher(text);
        for (int at = 0; at < text.length(); at = matcher.end()) {
            if (!matcher.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("the expression \"" + text + "\" is invalid at position " + at);
            }
            if (matcher.group("plus") != null) {
                paths.add(new ArrayList<>());
            } else {
                paths.getLast().add(parse(matcher));
            }
        }
    }

    /** Counts the entries of a field, unless it holds an immutable value. A sparse table replaces one immutable map with another. */
    static Expression mutableEntries(Field field) {
        boolean sparse = field.getType() == Map.class && !Modifier.isFinal(field.getModifiers());
        Getter getter = Getter.of(field);
        Expression entries = new Expression("");
        entries.paths.getLast().add((owner, heap, results) -> {
            Object value = getter.get(owner);
            if (value != null && amountOf(value) > 0 && (sparse || !isImmutable(value))) {
                results.add(value);
            }
        });
        return entries;
    }

    private static boolean isImmutable(Object collection) {
        String type = collection.getClass().getName();
        return type.startsWith("java.util.ImmutableCollections")
                || type.startsWith("java.util.Collections$Unmodifiable");
    }

    private static Step parse(Matcher step) {
        if (step.group("filter") != null) {
            Expression filter = new Expression(step.group("filter"));
            boolean negated = !step.group("not").isEmpty();
            return onElements((value, heap, results) -> {
                if ((filter.sum(value, heap) == 0) == negated) {
                    results.add(value);
                }
            });
        }
        String name = step.group("name");
        if (step.group("reference") != null) {
            Expression reference = new Expression(step.group("reference"));
            String suffix = "." + name.replace('/', '.');
            return onElements((value, heap, results) -> results.addAll(heap.referrers(suffix, reference, value)));
        }
        if (Character.isDigit(name.charAt(0))) {
            Long constant = Long.valueOf(name);
            return onElements((value, heap, results) -> results.add(constant));
        }
        if (Character.isUpperCase(name.charAt(0))) {
            return onElements((value, heap, results) -> {
                if (((Enum<?>) value).name().equals(name)) {
                    results.add(value);
                }
            });
        }
        return switch (name) {
            case "halves()" -> (value, heap, results) -> results.add((amountOf(value) >> 32) + (int) amountOf(value));
            case "*" -> onElements((value, heap, results) -> results.add(value));
            case "keySet()" -> (value, heap, results) -> results.add(((Map<?, ?>) value).keySet());
            default -> onElements(member(name));
        };
    }

    private static Step member(String name) {
        Function<Class<?>, Getter> lookup = type -> Getter.find(type, name);
        Map<Class<?>, Getter> members = new ConcurrentHashMap<>();
        return (value, heap, results) -> {
            Object result = members.computeIfAbsent(value.getClass(), lookup).get(value);
            if (result != null) {
                results.add(result);
            }
        };
    }

    private static Step onElements(Step step) {
        return (value, heap, results) -> applyToElements(step, value, heap, results);
    }

    private static void applyToElements(Step step, @Nullable Object value, Heap heap, List<Object> results) {
        if (value != null && Heap.isContainer(value.getClass())) {
            Heap.elementsOf(value).forEach(element -> applyToElements(step, element, heap, results));
        } else if (value != null) {
            step.apply(value, heap, results);
        }
    }

    /** Returns the objects at the ends of the paths, with the elements of containers in their place. */
    List<Object> values(Object owner, Heap heap) {
        List<Object> values = new ArrayList<>();
        for (List<Step> path : paths) {
            applyToElements((value, same, results) -> results.add(value), follow(path, owner, heap), heap, values);
        }
        return values;
    }

    /** Returns the identity hashes of the entries at the ends of the paths. All numbers count as the same entry. */
    Set<Integer> entries(Object owner, Heap heap) {
        Set<Integer> entries = new HashSet<>();
        for (List<Step> path : paths) {
            for (Object end : follow(path, owner, heap)) {
                switch (end) {
                    case Map<?, ?> map ->
                        map.forEach((key, value) -> entries.add(31 * System.identityHashCode(key) + identityOf(value)));
                    case Collection<?> collection ->
                        collection.forEach(element -> entries.add(System.identityHashCode(element)));
                    default -> entries.add(identityOf(end));
                }
            }
        }
        return entries;
    }

    private static int identityOf(@Nullable Object value) {
        return value instanceof Number || value instanceof Boolean ? 0 : System.identityHashCode(value);
    }

    boolean searchesHeap() {
        return text.contains("<");
    }

    long sum(Object owner, Heap heap) {
        long sum = 0;
        for (List<Step> path : paths) {
            for (Object value : follow(path, owner, heap)) {
                sum += amountOf(value);
            }
        }
        return sum;
    }

    private static List<Object> follow(List<Step> path, Object owner, Heap heap) {
        List<Object> values = List.of(owner);
        for (Step step : path) {
            List<Object> next = new ArrayList<>();
            for (Object value : values) {
                step.apply(value, heap, next);
            }
            values = next;
        }
        return values;
    }

    private static long amountOf(Object value) {
        return switch (value) {
            case Number number -> number.longValue();
            case Boolean flag -> flag ? 1 : 0;
            case byte[] bytes -> bytes.length;
            case int[] counts -> Arrays.stream(counts).sum();
            case Collection<?> collection -> collection.size();
            case Map<?, ?> map -> map.size();
            default -> 1;
        };
    }

    @Override
    public String toString() {
        return text;
    }
}
