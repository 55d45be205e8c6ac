package dev.starling.internal.junit.agent;

import java.lang.reflect.InvocationHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The hooks by their numbers, which rewritten code passes to the bridge. Those of one method run in order. This class is thread-safe. */
final class HookTable {
    /** The number of the hook with which every {@code run} method of a thread begins. */
    static final int THREAD_ENTRY = 0;

    private final List<Hook> hooks;
    private final Map<String, List<Integer>> byOwner = new HashMap<>();
    private final AtomicIntegerArray inserted;

    HookTable(List<Hook> hooks) {
        this.hooks = hooks;
        inserted = new AtomicIntegerArray(hooks.size());
        for (int i = 0; i < hooks.size(); i++) {
            byOwner.computeIfAbsent(hooks.get(i).owner(), owner -> new ArrayList<>())
                    .add(i);
        }
    }

    @Nullable
    InvocationHandler handler(int index) {
        return hooks.get(index).handler().get();
    }

    /** Returns the field of the bridge through which a hook finds its handler. */
    String field(int index) {
        return hooks.get(index).forThreads() ? Bridge.THREAD_HANDLERS : Bridge.HANDLERS;
    }

    Set<String> owners() {
        return byOwner.keySet();
    }

    /** Returns the numbers of the hooks for a method, given by its name and descriptor, and notes that they have found it. */
    List<Integer> take(String owner, String method) {
        List<Integer> found = new ArrayList<>(0);
        for (int index : byOwner.getOrDefault(owner, List.of())) {
            if (method.startsWith(hooks.get(index).method())) {
                found.add(index);
                inserted.set(index, 1);
            }
        }
        return found;
    }

    /** Returns the hooks for the given classes that have found no method. */
    List<String> missing(List<String> owners) {
        return IntStream.range(0, hooks.size())
                .filter(index -> inserted.get(index) == 0)
                .mapToObj(hooks::get)
                .filter(hook -> owners.contains(hook.owner()))
                .map(hook -> hook.owner() + "." + hook.method())
                .toList();
    }
}
