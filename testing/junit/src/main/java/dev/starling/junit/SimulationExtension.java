package dev.starling.junit;

import dev.starling.internal.junit.logging.LogLines;
import dev.starling.internal.junit.scope.Escapes;
import java.io.Closeable;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExecutableInvoker;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ModifierSupport;
import org.opentest4j.TestAbortedException;

/** Replaces JUnit's single invocation of a {@link SimulationTest} with a campaign, or with one replay. */
final class SimulationExtension implements InvocationInterceptor, ParameterResolver {
    private static final ThreadLocal<@Nullable Simulation> CURRENT = new ThreadLocal<>();

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getDeclaringExecutable() instanceof Method
                && parameter.getParameter().getType() == Simulation.class;
    }

    /** Returns null for JUnit's own invocations, which are skipped. */
    @Override
    public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return CURRENT.get();
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation,
            ReflectiveInvocationContext<Method> method,
            ExtensionContext context) {
        invocation.skip();
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<@Nullable Void> invocation,
            ReflectiveInvocationContext<Method> method,
            ExtensionContext context) {
        invocation.skip();
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        if (AnnotationSupport.findAnnotatedMethods(
                        context.getRequiredTestClass(), BeforeAll.class, HierarchyTraversalMode.TOP_DOWN)
                .stream()
                .anyMatch(ModifierSupport::isNotStatic)) {
            throw new ExtensionConfigurationException(
                    "each run of a @SimulationTest has its own instance, which a @BeforeAll method cannot prepare; make that method static, or use @BeforeEach");
        }
        Method test = method.getExecutable();
        Settings settings = new Settings(
                AnnotationSupport.findAnnotation(test, SimulationTest.class).orElseThrow(),
                context::getConfigurationParameter);
        checkAgent(settings);
        LogLines.install();
        Escapes escapes = new Escapes();
        Runner runner = new Runner(
                simulation -> invoke(simulation, context, settings, escapes), settings.kinds, settings.simulateThreads);
        Consumer<String> output = text ->
                System.out.println(context.getRequiredTestClass().getSimpleName() + "." + test.getName() + ": " + text);
        settings.notices().forEach(output);
        FailureReporter reporter =
                new FailureReporter(context.getRequiredTestClass(), test.getName(), settings, runner, output);
        // All runs use these threads, so that this one can respond to JUnit's timeout.
        ExecutorService workers = Executors.newFixedThreadPool(
                settings.threads,
                Thread.ofPlatform().daemon().name("simulation-", 1).factory());
        List<AssertionError> errors = new ArrayList<>();
        try {
            if (settings.replay.isPresent()) {
                workers.submit(() -> reporter.replay(settings.replay.orElseThrow()))
                        .get()
                        .ifPresent(errors::add);
            } else {
                Campaign campaign = new Campaign(settings, runner, ConditionSites.of(test), output);
                for (RunResult failed : campaign.run(workers)) {
                    errors.add(workers.submit(() -> reporter.report(failed)).get());
                }
                campaign.missedCoverage().ifPresent(errors::add);
            }
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        } finally {
            runner.cancel();
            workers.shutdown();
        }
        escapes.describe().ifPresent(text -> reportEscapes(text, errors, settings, output));
        throwAll(errors);
    }

    private static void checkAgent(Settings settings) {
        if (settings.needsAgent && !Escapes.areDetectable()) {
            throw new ExtensionConfigurationException((settings.simulateThreads
                            ? "a simulation test needs Starling's agent, unless it sets simulateThreads = false. "
                            : "starling.escapes is \"fail\", which needs Starling's agent. ")
                    + Escapes.howToLoadAgent());
        }
        Escapes.takeNotice().ifPresent(System.out::println);
    }

    /** An escape may be the cause of a failure, so it becomes part of the report if there is one. */
    private static void reportEscapes(
            String text, List<AssertionError> errors, Settings settings, Consumer<String> output) {
        if (!errors.isEmpty()) {
            AssertionError last = errors.removeLast();
            AssertionError extended = new AssertionError(last.getMessage() + "\n" + text, last.getCause());
            extended.setStackTrace(last.getStackTrace());
            errors.add(extended);
        } else if (settings.failOnEscapes) {
            errors.add(new AssertionError(text));
        } else {
            output.accept(text);
        }
    }

    private static void throwAll(List<AssertionError> errors) {
        if (errors.size() == 1) {
            throw errors.getFirst();
        }
        Assertions.assertAll(errors.stream().map(error -> () -> {
            throw error;
        }));
    }

    /** Runs the test method on new instances of its class and of the enclosing classes, between their lifecycle methods. */
    private static void invoke(Simulation simulation, ExtensionContext context, Settings settings, Escapes escapes)
            throws IOException {
        ExecutableInvoker invoker = context.getExecutableInvoker();
        CURRENT.set(simulation);
        simulation.log.scope.captureLogs(settings.captureLogs);
        simulation.log.scope.enter();
        List<Object> instances = new ArrayList<>();
        Closeable afterEach = () -> instances
                .reversed()
                .forEach(instance -> invokeAll(invoker, instance, AfterEach.class, HierarchyTraversalMode.BOTTOM_UP));
        try (afterEach) {
            for (Object original : context.getRequiredTestInstances().getAllInstances()) {
                Constructor<?> constructor = Arrays.stream(original.getClass().getDeclaredConstructors())
                        .filter(one -> !one.isSynthetic())
                        .findFirst()
                        .orElseThrow();
                instances.add(invoker.invoke(constructor, instances.isEmpty() ? null : instances.getLast()));
            }
            instances.forEach(
                    instance -> invokeAll(invoker, instance, BeforeEach.class, HierarchyTraversalMode.TOP_DOWN));
            try {
                invoker.invoke(context.getRequiredTestMethod(), instances.getLast());
            } catch (TestAbortedException assumption) {
                simulation.endChecks();
                throw assumption;
            }
            simulation.endChecks();
            simulation.requireFaults();
        } finally {
            simulation.threads.ifPresent(threads -> threads.statics().report());
            CURRENT.remove();
            simulation.log.scope.leave();
            escapes.addAll(simulation.log.scope.escapes());
        }
    }

    private static void invokeAll(
            ExecutableInvoker invoker,
            Object instance,
            Class<? extends Annotation> annotation,
            HierarchyTraversalMode order) {
        AnnotationSupport.findAnnotatedMethods(instance.getClass(), annotation, order)
                .forEach(method -> invoker.invoke(method, instance));
    }
}
