package dev.starling.testing.accounts;

import dev.starling.testing.accounts.Accounts.Stage;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Checks the {@link Accounts} of each simulated world that test code creates. JUnit detects it in every module that has the shared test
 * classes.
 *
 * <p>When a world is about to close, it must become idle, for which <b>virtual time may pass</b>. It is checked again after the close. A
 * world that is still open after its test is closed then. {@link StillUses} and {@link EndsBusy} declare the exceptions.
 * A world that the test closes with {@link Accounts#close} is not checked twice.
 *
 * <p>A {@code @SimulationTest} must call a check itself, because only a failure inside a run can be shrunk and replayed. It fails if it
 * calls none.
 */
public final class AccountsExtension
        implements BeforeAllCallback,
                TestInstancePreConstructCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static volatile boolean hasChecked;

    private record OpenWorld(AutoCloseable world, Thread creator) {
        /** Another thread that outlives the test closes its world itself, unless it is JUnit's thread for a test with a timeout. */
        boolean isLeftOpen() {
            return creator == Thread.currentThread()
                    || !creator.isAlive()
                    || creator.getName().startsWith("junit-");
        }
    }

    private final Queue<OpenWorld> openWorlds = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile @Nullable ExtensionContext current;
    private volatile boolean hasRunSimulationTest;

    static void noteCheck() {
        hasChecked = true;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws ReflectiveOperationException {
        current = context;
        if (getClass().getResource("/dev/starling/sim/OpenPeers.class") != null) {
            Field hook = Class.forName("dev.starling.sim.OpenPeers").getDeclaredField("closerOfWorld");
            hook.setAccessible(true);
            hook.set(null, (Function<AutoCloseable, Consumer<Runnable>>) this::closerOf);
        }
    }

    /** The earlier worlds belong to the class, so the end of a test must not close them. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        if (factory.getOuterInstance().isEmpty()) {
            openWorlds.clear();
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (context.getTestInstanceLifecycle().orElseThrow() == Lifecycle.PER_CLASS) {
            openWorlds.clear();
        }
        current = context;
        hasChecked = false;
        hasRunSimulationTest = false;
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        try {
            if (context.getExecutionException().isEmpty()) {
                for (OpenWorld open : List.copyOf(openWorlds)) {
                    if (open.isLeftOpen()) {
                        open.world.close();
                    }
                }
                if (hasRunSimulationTest && !hasChecked) {
                    throw new AssertionError("this test checks no accounts; end it with Baseline.check");
                }
            }
        } finally {
            current = context.getParent().orElseThrow();
            throwFailures(context);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        throwFailures(context);
    }

    private void throwFailures(ExtensionContext context) {
        List<Throwable> all = new ArrayList<>(failures);
        failures.clear();
        // A test that has failed has left its operations unfinished.
        if (!all.isEmpty() && context.getExecutionException().isEmpty()) {
            Throwable first = all.removeFirst();
            AssertionError error = new AssertionError(
                    first.getMessage()
                            + "\nIf the test leaves work unfinished on purpose, declare that with @StillUses or @EndsBusy.",
                    first);
            all.forEach(error::addSuppressed);
            throw error;
        }
    }

    private Consumer<Runnable> closerOf(AutoCloseable world) {
        Class<?> creator = STACK.walk(frames -> frames.dropWhile(
                                frame -> !frame.getMethodName().equals("seeded"))
                        .skip(1)
                        .findFirst())
                .orElseThrow()
                .getDeclaringClass();
        if (!Ledger.isOfTest(creator)) {
            if (creator.getPackageName().equals("dev.starling.junit")) {
                hasRunSimulationTest = true;
            }
            return Runnable::run;
        }
        openWorlds.add(new OpenWorld(world, Thread.currentThread()));
        return close -> checkAndClose(world, close);
    }

    /** Keeps the failures for the end of the test, because the caller of a close may ignore or expect an exception. */
    private void checkAndClose(AutoCloseable world, Runnable close) {
        openWorlds.removeIf(open -> open.world == world);
        ExtensionContext context = current;
        if (Accounts.isClosed(world)
                || Accounts.isDriven(world)
                || context.getExecutionException().isPresent()) {
            close.run();
            return;
        }
        boolean busy = annotations(context, EndsBusy.class).findAny().isPresent();
        List<String> inUse = annotations(context, StillUses.class)
                .flatMap(uses -> Stream.of(uses.accounts()))
                .flatMap(prefixes -> Stream.of(prefixes.split(",", -1)))
                .toList();
        try {
            Accounts.check(world, busy ? Stage.BUSY : Stage.IDLE, inUse);
        } catch (RuntimeException | AssertionError e) {
            failures.add(e);
        }
        Runnable checkClosed = Accounts.prepareClose(world);
        close.run();
        try {
            checkClosed.run();
        } catch (AssertionError e) {
            failures.add(e);
        }
    }

    /** Returns the annotations of the test method and of the classes around it. */
    private static <A extends Annotation> Stream<A> annotations(ExtensionContext context, Class<A> type) {
        return Stream.iterate(
                        context,
                        level -> level != null,
                        level -> level.getParent().orElse(null))
                .flatMap(level -> AnnotationSupport.findAnnotation(level.getElement(), type).stream());
    }
}
