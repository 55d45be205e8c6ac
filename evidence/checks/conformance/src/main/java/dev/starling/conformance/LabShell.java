package dev.starling.conformance;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs commands of {@code lab.sh} side by side, from one shell that starts before any socket is open. A new child process
 * would briefly hold a copy of every socket of this JVM, and a restarting server would then find its port in use.
 */
final class LabShell {
    private static final String SERVER = """
            while read -r number && read -r -d '' commands; do
              { bash -ec ". \\"\\$0\\"; $commands" "$0" >&2; echo "$number $?"; } &
            done
            """;

    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<String, CompletableFuture<String>> exitCodes = new ConcurrentHashMap<>();
    private final BufferedWriter requests;

    LabShell(String labScript) throws IOException {
        Process shell = new ProcessBuilder("bash", "-c", SERVER, labScript)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = shell.outputWriter();
        Thread.ofPlatform()
                .daemon()
                .start(() -> shell.inputReader()
                        .lines()
                        .map(line -> line.split(" ", 2))
                        .forEach(fields -> exitCode(fields[0]).complete(fields[1])));
    }

    /** Waits for the commands, and throws if one of them fails. */
    void run(String commands) {
        String number = String.valueOf(numbers.incrementAndGet());
        send(number + "\n" + commands + "\0");
        if (!exitCode(number).orTimeout(1, TimeUnit.MINUTES).join().equals("0")) {
            throw new IllegalStateException("failed: " + commands);
        }
    }

    private synchronized void send(String request) {
        try {
            requests.write(request);
            requests.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<String> exitCode(String number) {
        return exitCodes.computeIfAbsent(number, absent -> new CompletableFuture<>());
    }
}
