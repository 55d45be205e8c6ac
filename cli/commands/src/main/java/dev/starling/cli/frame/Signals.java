package dev.starling.cli.frame;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/**
 * Handles SIGINT, SIGTERM and SIGHUP: the first signal shuts the command down in order, and the second halts the
 * process. If the command is waiting for its work in progress, the second only ends that wait. A signal that was ignored at startup, as under {@code nohup} or a shell's {@code &}, stays ignored. A server
 * with a configuration file uses SIGHUP to reload it instead.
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
        IntConsumer ending = number -> signals.received(number, System.nanoTime());
        for (String name : ENDING) {
            register(name, ending);
        }
    }

    /** Makes SIGHUP run {@code reload} instead of ending the process. Returns false if the signal cannot be handled. */
    static boolean onHangup(Runnable reload) {
        return register("HUP", _ -> reload.run());
    }

    /** Passes the number of each such signal to {@code action}, and returns whether the signal will arrive. */
    private static boolean register(String name, IntConsumer action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Method number = signal.getMethod("getNumber");
            Object forwarding = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.accept((int) number.invoke(arguments[0]));
                        }
                        return null;
                    });
            Object before = signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), forwarding);
            return !handler.getField("SIG_IGN").get(null).equals(before);
        } catch (ReflectiveOperationException unavailable) {
            // Windows has no SIGHUP, -Xrs leaves all signals to the operating system, and a JDK may lack the class. The
            // default remains: the signal ends the process.
            return false;
        }
    }

    /** Handles one signal. Each arrives on its own thread. */
    synchronized void received(int number, long nowNs) {
        int exitCode = ExitCode.SIGNAL + number;
        if (stop.with(exitCode)) {
            firstNs = OptionalLong.of(nowNs);
        } else if (firstNs.isEmpty() || nowNs - firstNs.getAsLong() >= ECHO_NS) {
            if (stop.endWait()) {
                firstNs = OptionalLong.of(nowNs);
            } else {
                halt.accept(exitCode);
            }
        }
    }
}
