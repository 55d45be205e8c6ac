package dev.starling.cli.frame;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/**
 * Handles SIGINT, SIGTERM and SIGHUP: the first signal shuts the command down in order, and the second halts the
 * process. A signal that was ignored at startup, as under {@code nohup} or a shell's {@code &}, stays ignored.
 *
 * <p>Only {@code sun.misc.Signal} can detect the second signal, because a running shutdown hook blocks further ones. It
 * is called by reflection, because its compiler warning cannot be suppressed and the build treats warnings as errors.
 */
final class Signals {
    private static final String[] ENDING = {"INT", "TERM", "HUP"};

    /**
     * Signals within this time count as one, because {@code timeout} signals its command and then the whole process
     * group.
     */
    private static final long ECHO_NS = 250_000_000L;

    private final StopSignal stop;
    private final IntConsumer halt;
    private OptionalLong firstNs = OptionalLong.empty();

    /**
     * Creates a handler.
     *
     * @param halt ends the process with an exit code
     */
    Signals(StopSignal stop, IntConsumer halt) {
        this.stop = stop;
        this.halt = halt;
    }

    /** Installs handlers that forward signals to {@code stop}. */
    static void install(StopSignal stop) {
        Signals signals = new Signals(stop, Runtime.getRuntime()::halt);
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Constructor<?> named = signal.getConstructor(String.class);
            Method number = signal.getMethod("getNumber");
            Method handle = signal.getMethod("handle", signal, handler);
            Object ending = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            signals.received((int) number.invoke(arguments[0]), System.nanoTime());
                        }
                        return null;
                    });
            for (String name : ENDING) {
                register(name, named, handle, ending);
            }
        } catch (ReflectiveOperationException noSuchJdk) {
            // The JVM's default remains: signals end the process after its shutdown hooks.
        }
    }

    private static void register(String name, Constructor<?> named, Method handle, Object ending)
            throws ReflectiveOperationException {
        try {
            handle.invoke(null, named.newInstance(name), ending);
        } catch (InvocationTargetException unknownHere) {
            // Windows has no SIGHUP, and -Xrs leaves all signals to the operating system.
        }
    }

    /** Handles one signal. Each arrives on its own thread. */
    synchronized void received(int number, long nowNs) {
        int exitCode = ExitCode.SIGNAL + number;
        if (stop.with(exitCode)) {
            firstNs = OptionalLong.of(nowNs);
        } else if (firstNs.isEmpty() || nowNs - firstNs.getAsLong() >= ECHO_NS) {
            halt.accept(exitCode);
        }
    }
}
