package dev.starling.junit.agent;

import dev.starling.junit.scope.Caller;
import dev.starling.junit.scope.Escape;
import dev.starling.junit.scope.Escapes;
import dev.starling.junit.scope.RunScope;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.invoke.MethodHandles;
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
            throws ReflectiveOperationException, UnmodifiableClassException {
        if (options != null && !options.isEmpty()) {
            throw new IllegalArgumentException(
                    "Starling's agent has no options; remove \"=" + options + "\" from -javaagent");
        }
        if (Escapes.areDetectable()) {
            return;
        }
        List<Hook> hooks = Stream.of(
                        ClockHooks.all(),
                        RandomHooks.all(),
                        WaitHooks.all(),
                        FutureHooks.all(),
                        EscapeHooks.all(),
                        Slf4jHooks.all())
                .flatMap(List::stream)
                .toList();
        // Loading a class reads a file, which calls a hook, so the classes on that path must be loaded first.
        for (Class<?> type : List.of(Call.class, Escape.class, RunScope.class)) {
            MethodHandles.lookup().ensureInitialized(type);
        }
        var unused = Caller.find();

        Bridge.define(instrumentation, index -> hooks.get(index).handler().get());
        Transformer transformer = new Transformer(hooks);
        Class<?>[] jdkClasses = transformer.loadJdkClasses();
        instrumentation.addTransformer(transformer, true);
        instrumentation.retransformClasses(jdkClasses);
        transformer.requireHooksIn(jdkClasses);
        Escapes.markDetectable();
    }
}
