package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.scope.Escapes;
import dev.starling.internal.junit.scope.FreshClassLoader;
import dev.starling.internal.junit.scope.OwnPackages;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.junit.threads.Monitors;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.internal.simulator.handler.SimHandler;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entry point for {@code -javaagent}. */
public final class Agent {
    private Agent() {}

    /**
     * Installs the hooks.
     *
     * @throws IllegalStateException if this JDK lacks a method that the agent must intercept
     */
    @SuppressWarnings("exports") // Only java.instrument sees this package.
    public static void premain(@Nullable String options, Instrumentation instrumentation)
            throws IOException, ReflectiveOperationException, UnmodifiableClassException {
        if (options != null && !options.isEmpty()) {
            throw new IllegalArgumentException(
                    "Starling's agent has no options; remove \"=" + options + "\" from -javaagent");
        }
        if (Escapes.areDetectable()) {
            return;
        }
        HookTable hooks = new HookTable(Stream.of(
                        ThreadHooks.all(),
                        LockHooks.all(),
                        StepHooks.all(),
                        PoolHooks.all(),
                        CoroutineHooks.all(),
                        ProcessHooks.all(),
                        FileNameHooks.all(),
                        FileStreamHooks.all(),
                        List.of(SynchronizedMethods.forSerialization()),
                        ClockHooks.all(),
                        RandomHooks.all(),
                        WaitHooks.all(),
                        FutureHooks.all(),
                        EscapeHooks.all(),
                        Slf4jHooks.all())
                .flatMap(List::stream)
                .toList());
        // Loading a class reads a file and takes monitors, which calls hooks, so the classes on that path must be
        // loaded first.
        for (Class<?> type : List.of(
                Call.class,
                Escape.class,
                RunScope.class,
                ThreadScope.class,
                Monitors.class,
                SimHandler.class,
                FreshClassLoader.class,
                OwnPackages.class,
                ClassKind.class)) {
            Class.forName(type.getName());
        }
        var unused = Caller.find();

        Bridge.define(instrumentation, hooks::handler);
        Transformer transformer = new Transformer(hooks);
        Class<?>[] jdkClasses = transformer.loadJdkClasses();
        transformer.warmUp();
        instrumentation.addTransformer(transformer, true);
        instrumentation.retransformClasses(jdkClasses);
        instrumentation.retransformClasses(transformer.otherLoadedClasses(instrumentation));
        transformer.requireHooksIn(jdkClasses);
        Escapes.markDetectable();
    }
}
