package dev.starling.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Runs the cases on the kernel's network. The arguments are the path of {@code lab.sh} and a pattern for the names. */
public final class KernelRun {
    private static final Duration START_INTERVAL = Duration.ofMillis(250);
    private static final int INTERVALS_MAX = 6;

    private KernelRun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        LabShell shell = new LabShell(arguments[0]);
        for (Transport transport : Transport.values()) {
            // This loads the classes and native libraries outside the timed cases.
            run(transport.test("warm-up", "ok", pair -> Case.outcome(pair::openEcho)), shell);
        }
        Pattern pattern = Pattern.compile(arguments[1]);
        List<Case> cases = Case.all().stream()
                .filter(one -> pattern.matcher(one.name()).find())
                .toList();
        AtomicInteger passed = new AtomicInteger();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Case one : cases) {
                threads.execute(() -> {
                    String outcome = run(one, shell);
                    if (outcome.equals(one.expected())) {
                        passed.incrementAndGet();
                        System.out.println("pass  " + one);
                    } else {
                        System.out.println("FAIL  " + one + ": expected " + one.expected() + ", but got " + outcome);
                    }
                });
                awaitFreeCore();
            }
        }
        int failed = cases.size() - passed.get();
        System.out.println(passed + " passed, " + failed + " failed, 0 skipped");
        System.exit(failed > 0 || cases.isEmpty() ? 1 : 0);
    }

    /** The cases mostly wait, so they overlap. Their starts are spread out, so that handshakes do not compete for the CPU. */
    private static void awaitFreeCore() throws IOException, InterruptedException {
        for (int i = 0; i < INTERVALS_MAX; i++) {
            Thread.sleep(START_INTERVAL);
            int runnableThreads =
                    Integer.parseInt(Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3]);
            if (runnableThreads <= Runtime.getRuntime().availableProcessors()) {
                return;
            }
        }
    }

    private static String run(Case one, LabShell shell) {
        try (Network network = new KernelNetwork(shell)) {
            return one.program().apply(network);
        } catch (RuntimeException e) {
            return e.toString();
        }
    }
}
