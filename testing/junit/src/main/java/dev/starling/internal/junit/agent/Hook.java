package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.junit.threads.ThreadScope;
import java.lang.reflect.InvocationHandler;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Code that runs at the start of a method, or at the end of a constructor.
 *
 * @param owner the internal name of the class
 * @param method the name and the beginning of the descriptor, such as {@code sleep(} for all overloads
 * @param handler returns null if the hook does not apply to the calling thread; the handler's result is that of an {@link Action}
 * @param forThreads whether the hook is off until a test simulates threads
 */
record Hook(String owner, String method, Supplier<@Nullable InvocationHandler> handler, boolean forThreads) {
    Hook(String owner, String method, Supplier<@Nullable InvocationHandler> handler) {
        this(owner, method, handler, /* forThreads= */ false);
    }

    /** The result of an action that has replaced a void method. */
    static final Object DONE = new Object();

    @FunctionalInterface
    interface Action {
        /** Returns the result of the intercepted method, or null to let that method run. */
        @Nullable
        Object apply(Call call) throws Throwable;
    }

    /** Like {@link Action}, in a run that simulates threads. */
    @FunctionalInterface
    interface ThreadAction {
        @Nullable
        Object apply(ThreadScope threads, Call call) throws Throwable;
    }

    /** Returns a hook for a method, which applies only to the threads of a run that simulates them. */
    static Hook withThreads(String owner, String method, ThreadAction action) {
        return withThreads(owner, method, ThreadScope::current, action);
    }

    /** Like {@link #withThreads}, but also for static initializers. */
    static Hook alsoInInitializers(String owner, String method, ThreadAction action) {
        return withThreads(owner, method, ThreadScope::includingInitializers, action);
    }

    private static Hook withThreads(
            String owner, String method, Supplier<@Nullable ThreadScope> scope, ThreadAction action) {
        InvocationHandler handler = (receiver, unused, arguments) -> {
            ThreadScope threads = scope.get();
            return threads == null ? null : action.apply(threads, new Call(threads.scope(), receiver, arguments));
        };
        return new Hook(owner, method, () -> handler, /* forThreads= */ true);
    }

    /** Returns a hook for a method, which applies only to the threads of a run. */
    static Hook inRuns(String owner, String method, Action action) {
        InvocationHandler handler = (receiver, unused, arguments) -> {
            // A task that is waking the event loop can lose its turn at any moment.
            RunScope scope = RunScope.current();
            return scope == null ? null : action.apply(new Call(scope, receiver, arguments));
        };
        return new Hook(owner, method, () -> RunScope.current() == null ? null : handler);
    }

    /** Returns a hook that observes the receiver and the arguments of a method or constructor on every thread. */
    static Hook everywhere(String owner, String method, BiConsumer<Object, Object[]> observer) {
        InvocationHandler handler = (receiver, unused, arguments) -> {
            observer.accept(receiver, arguments);
            return null;
        };
        return new Hook(owner, method, () -> handler);
    }
}
