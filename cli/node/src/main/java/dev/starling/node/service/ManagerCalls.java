package dev.starling.node.service;

import dev.starling.internal.host.platform.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the programs of a service manager without a shell, and waits for their effects. Each call and each wait has the same time limit. */
public record ManagerCalls(Map<String, String> environment, Duration timeout) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Finds a file in the absolute folders of the {@code PATH}. */
    public static Optional<Path> onPath(Map<String, String> environment, String name) {
        return Stream.of(environment
                        .getOrDefault("PATH", environment.getOrDefault("Path", ""))
                        .split(File.pathSeparator))
                .map(folder -> new File(folder))
                .filter(File::isAbsolute)
                .map(folder -> new File(folder, name))
                .filter(candidate -> candidate.isFile() && candidate.canExecute())
                .map(File::toPath)
                .findFirst();
    }

    /** Returns the output of a command, or throws with the reason of its failure. */
    String run(String... command) throws IOException {
        String quoted = "'" + String.join(" ", command) + "'";
        List<String> words = new ArrayList<>(List.of(command));
        words.set(
                0,
                onPath(environment, Platform.current().executable(command[0]))
                        .orElseThrow(() -> new IOException("the program " + command[0] + " is not on the PATH"))
                        .toString());
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            FutureTask<String> output = new FutureTask<>(() -> {
                String text = process.inputReader()
                        .lines()
                        .collect(Collectors.joining(" "))
                        .strip();
                process.waitFor();
                return text;
            });
            Thread.startVirtualThread(output);
            String text = output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (process.exitValue() != 0) {
                throw new IOException(quoted + " failed: " + text);
            }
            return text;
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(quoted + " has not finished in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(quoted + " was interrupted", e);
        } finally {
            process.destroy();
        }
    }

    boolean succeeds(String... command) {
        try {
            run(command);
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    /** Waits for a condition, and returns false at the time limit. */
    boolean await(BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNs > timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }
}
