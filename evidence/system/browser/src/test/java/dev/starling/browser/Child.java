package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Eventually;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A child process. Each line of its output that is a JSON object is a report, whose kind is in the field "report" or "event". */
final class Child implements AutoCloseable {
    static final JsonMapper JSON = new JsonMapper();

    private final String name;
    private final Process process;
    private final StringBuffer output = new StringBuffer();
    private final StringBuffer errors = new StringBuffer();
    private final List<Thread> readers;
    private final List<JsonNode> reports = new ArrayList<>();
    private int parsedChars;

    Child(ProcessBuilder command) {
        name = String.join(" ", command.command());
        try {
            process = command.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        readers = List.of(collect(process.inputReader(UTF_8), output), collect(process.errorReader(UTF_8), errors));
    }

    /** Runs a command, which must succeed, and returns its output. */
    static String output(ProcessBuilder command) {
        try (Child child = new Child(command)) {
            child.process.getOutputStream().close();
            child.awaitExit();
            assertThat(child.process.exitValue())
                    .as("the exit code of %s", child)
                    .isZero();
            return child.printed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Thread collect(Reader reader, StringBuffer text) {
        return Thread.ofPlatform().daemon().start(() -> {
            char[] buffer = new char[8192];
            try (reader) {
                for (int count = reader.read(buffer); count >= 0; count = reader.read(buffer)) {
                    text.append(buffer, 0, count);
                    if (System.getenv("EVIDENCE_VERBOSE") != null) {
                        System.err.print(new String(buffer, 0, count));
                    }
                }
            } catch (IOException ended) {
                // A caller that waits for a report fails when the process has ended.
            }
        });
    }

    long pid() {
        return process.pid();
    }

    String printed() {
        return output.toString();
    }

    String errors() {
        return errors.toString();
    }

    void type(String text) {
        try {
            process.outputWriter(UTF_8).append(text).flush();
        } catch (IOException e) {
            throw new UncheckedIOException(toString(), e);
        }
    }

    /** Sends a command as a line of JSON. */
    void send(String command, Map<String, ?> fields) {
        ObjectNode line = JSON.valueToTree(fields);
        type(line.put("command", command) + "\n");
    }

    /** Sends a command, and waits for the first later report of a kind. */
    JsonNode request(String command, Map<String, ?> fields, String kind) {
        int earlier = reports().size();
        send(command, fields);
        return report(kind, report -> true, earlier);
    }

    JsonNode report(String kind) {
        return report(kind, report -> true);
    }

    JsonNode report(String kind, String field, Object value) {
        return report(kind, report -> report.path(field).asString("").equals(value.toString()));
    }

    /** Returns the first matching report, which may be a past one. */
    JsonNode report(String kind, Predicate<JsonNode> matches) {
        return report(kind, matches, 0);
    }

    private JsonNode report(String kind, Predicate<JsonNode> matches, int skipped) {
        Supplier<Optional<JsonNode>> first = () -> reports().stream()
                .skip(skipped)
                .filter(report -> report.path(report.has("report") ? "report" : "event")
                        .asString("")
                        .equals(kind))
                .filter(matches)
                .findFirst();
        try {
            Eventually.holds(
                    Environment.TIMEOUT, () -> hasEnded() || first.get().isPresent());
        } catch (AssertionError timeout) {
            throw new AssertionError("no matching report \"" + kind + "\" from " + this, timeout);
        }
        return first.get()
                .orElseThrow(() -> new AssertionError("no report \"" + kind + "\" before the end of " + this));
    }

    private List<JsonNode> reports() {
        int end = output.lastIndexOf("\n") + 1;
        output.substring(parsedChars, end)
                .lines()
                .filter(line -> line.startsWith("{"))
                .forEach(line -> reports.add(JSON.readTree(line)));
        parsedChars = end;
        return reports;
    }

    private boolean hasEnded() {
        return !process.isAlive() && readers.stream().noneMatch(Thread::isAlive);
    }

    private void awaitExit() {
        eventually(() -> assertThat(hasEnded()).as("the end of %s", name).isTrue());
    }

    /** Sends a signal such as STOP. */
    void signal(String signal) {
        Host.LOCAL.run("bash", "-c", "kill -" + signal + " " + pid());
    }

    /** Sends SIGTERM and waits for the exit. */
    void terminate() {
        process.toHandle().destroy();
        awaitExit();
    }

    /** Sends SIGKILL and waits for the exit. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public String toString() {
        return name + "\nIts last output: " + tail(output) + "\nIts last errors: " + tail(errors);
    }

    private static String tail(StringBuffer text) {
        return text.substring(Math.max(0, text.length() - 1000));
    }
}
