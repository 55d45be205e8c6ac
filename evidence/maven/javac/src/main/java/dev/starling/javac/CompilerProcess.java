package dev.starling.javac;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** A child process that runs {@link CompilerServer}. Several threads can compile at once. The process ends when this JVM does. */
final class CompilerProcess {
    private final Process process;
    private final ObjectOutputStream requests;
    private final Map<Integer, CompletableFuture<CompilerServer.Response>> pending = new ConcurrentHashMap<>();
    private final CompletableFuture<CompilerServer.Response> failure = new CompletableFuture<>();
    private int nextId;

    private CompilerProcess(Process process) throws IOException {
        this.process = process;
        requests = new ObjectOutputStream(process.getOutputStream());
    }

    static CompilerProcess start(String java) throws IOException {
        URI classes = URI.create(CompilerServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString());
        // A build ends before the optimizing compiler pays off. The standard output carries the responses, so the JVM
        // must not log there.
        ProcessBuilder builder = new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xlog:disable",
                "-XX:+DisplayVMOutputToStderr",
                "-cp",
                Path.of(classes).toString(),
                CompilerServer.class.getName());
        CompilerProcess compiler = new CompilerProcess(
                builder.redirectError(ProcessBuilder.Redirect.INHERIT).start());
        Thread reader = new Thread(compiler::readResponses, "javac responses");
        reader.setDaemon(true);
        reader.start();
        return compiler;
    }

    CompilerServer.Response compile(String[] arguments) throws IOException {
        CompletableFuture<CompilerServer.Response> response = new CompletableFuture<>();
        synchronized (requests) {
            pending.put(nextId, response);
            requests.writeObject(new CompilerServer.Request(nextId++, arguments));
            requests.flush();
        }
        try {
            return response.applyToEither(failure, received -> received).join();
        } catch (CompletionException e) {
            throw new IOException("the process ended without a response", e);
        }
    }

    private void readResponses() {
        try (ObjectInputStream responses = new ObjectInputStream(process.getInputStream())) {
            while (true) {
                CompilerServer.Response response = (CompilerServer.Response) responses.readObject();
                CompletableFuture<CompilerServer.Response> caller = pending.remove(response.id());
                if (caller != null) {
                    caller.complete(response);
                }
            }
        } catch (IOException | ClassNotFoundException e) {
            failure.completeExceptionally(e);
        }
    }
}
