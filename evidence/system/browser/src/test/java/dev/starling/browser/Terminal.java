package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** {@code ./starling} in a process of its own: what is typed into it, and what it prints for people. */
final class Terminal implements AutoCloseable {
    private static final String LAUNCHER = Environment.variable("STARLING");
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String END = "\0";

    private final Process process;
    private final Writer keys;
    private final BlockingQueue<String> printed = new LinkedBlockingQueue<>();

    private Terminal(Process process) {
        this.process = process;
        keys = process.outputWriter(UTF_8);
        Thread.ofPlatform().daemon().name("terminal").start(this::read);
    }

    static Terminal start(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(LAUNCHER));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // The script that runs these tests has built it.
        builder.environment().put("STARLING_NO_BUILD", "yes");
        // Not where the developer's own testbed has left its address.
        builder.environment()
                .put("XDG_RUNTIME_DIR", Environment.temporary("runtime").toString());
        try {
            return new Terminal(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All that a command prints that ends by itself, and well. */
    static List<String> output(String... arguments) {
        try (Terminal terminal = start(List.of(arguments))) {
            List<String> lines = terminal.until(END);
            assertThat(terminal.process.onExit().join().exitValue())
                    .as("%s", lines)
                    .isZero();
            return lines.subList(0, lines.size() - 1);
        }
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            lines.lines().forEach(printed::add);
        } catch (IOException | UncheckedIOException ended) {
            // Whoever waits is told so.
        } finally {
            printed.add(END);
        }
    }

    /** What is printed from now on, up to a line that has this in it. */
    List<String> until(String text) {
        List<String> lines = new ArrayList<>();
        long endNs = System.nanoTime() + PATIENCE.toNanos();
        try {
            while (lines.isEmpty() || !lines.getLast().contains(text)) {
                String line = printed.poll(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (line == null || (line.equals(END) && !text.equals(END))) {
                    throw new AssertionError("no \"" + text + "\" was printed; the last lines: "
                            + lines.subList(Math.max(0, lines.size() - 20), lines.size()));
                }
                lines.add(line);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
        return lines;
    }

    /** The address of a testbed's page, when it has been printed. */
    String page() {
        return until("page: http").getLast().replaceFirst(".*page: ", "");
    }

    /** Types a line, and reads up to the one that has this in it. */
    List<String> type(String line, String last) {
        try {
            keys.write(line + "\n");
            keys.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return until(last);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
