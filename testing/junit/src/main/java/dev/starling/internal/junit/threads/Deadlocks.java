package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.Caller;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Fails the run as soon as a wait without a timeout closes a cycle of tasks that wait for each other. */
final class Deadlocks {
    private final Tasks tasks;
    private final ThreadScope.Nodes nodes;

    Deadlocks(Tasks tasks, ThreadScope.Nodes nodes) {
        this.tasks = tasks;
        this.nodes = nodes;
    }

    /** Notes that a task cannot continue without a resource. The task clears {@link Task#needed} when it does continue. */
    void waitsFor(Task task, Task.Resource resource) {
        if (task.monitors != null && task.thread.equals(Thread.currentThread())) {
            // The task may have left monitors during this turn.
            task.monitors.publish();
        }
        task.needed = resource;
        List<Task> cycle = new ArrayList<>();
        Task next = task;
        while (next != null && !cycle.contains(next)) {
            cycle.add(next);
            next = blocker(next);
        }
        if (task.equals(next)) {
            report(cycle);
        }
    }

    private @Nullable Task blocker(Task task) {
        boolean leaving =
                task.isAbandoned() || (task.state == Thread.State.WAITING && tasks.isInterruptPending(task.thread));
        return task.needed == null || leaving
                ? null
                : tasks.of(task.needed.holder().get());
    }

    private void report(List<Task> cycle) {
        List<String> lines = new ArrayList<>();
        for (Task task : cycle) {
            lines.add(tasks.describe(task.handler) + " waits at " + Caller.location(task.thread.getStackTrace())
                    + " for " + Objects.requireNonNull(task.needed).description());
        }
        // The text identifies the failure during shrinking, so it must not depend on which task was the last to wait.
        Collections.rotate(lines, -lines.indexOf(Collections.min(lines)));
        nodes.fail(
                "deadlock; each of these waits for the next, and the last for the first:\n  "
                        + String.join("\n  ", lines),
                null);
    }
}
