package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.time.SimProcess;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reports a static field that changes during a run in which two nodes, or two starts of one node, use it. */
public final class SharedStatics {
    private static final class Use {
        final Set<SimProcess> processes = new LinkedHashSet<>();

        @Nullable
        SimProcess latest;

        /** The first object that was read from the field, and its content at that time. */
        @Nullable
        Object value;

        long content;
        boolean changed;
    }

    private final RunScope scope;
    private final Map<String, Use> uses = new HashMap<>();

    SharedStatics(RunScope scope) {
        this.scope = scope;
    }

    /**
     * Notes an access by the project's own code.
     *
     * @param value what was read, or null for a primitive value and for a write
     */
    public void use(String field, @Nullable Object value, boolean writes) {
        SimProcess process = scope.context().process();
        if (process == null) {
            return;
        }
        Use use = uses.computeIfAbsent(field, absent -> new Use());
        use.changed |= writes;
        if (use.value == null && value != null) {
            use.value = value;
            use.content = ContentHash.of(value);
        }
        if (!process.equals(use.latest)) {
            use.latest = process;
            if (use.processes.add(process) && use.processes.size() > 1) {
                compare(use);
            }
        }
    }

    /** Forgets a field whose value each process has its own copy of. */
    public void ignore(String field) {
        uses.remove(field);
    }

    private static void compare(Use use) {
        use.changed = use.changed || (use.value != null && ContentHash.of(use.value) != use.content);
    }

    /** Called at the end of the run. */
    public void report() {
        uses.forEach((field, use) -> {
            if (use.processes.size() > 1) {
                compare(use);
                if (use.changed) {
                    scope.report(Escape.STATIC_FIELD, field);
                }
            }
        });
    }
}
