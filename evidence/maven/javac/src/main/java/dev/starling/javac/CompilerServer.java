package dev.starling.javac;

import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintWriter;
import java.io.Serializable;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.spi.ToolProvider;

/** Runs javac on a new thread for each request on the standard input, until that input ends. */
public final class CompilerServer {
    record Request(int id, String[] arguments) implements Serializable {}

    record Response(int id, boolean succeeded, String output) implements Serializable {}

    private CompilerServer() {}

    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        ObjectOutputStream responses = new ObjectOutputStream(System.out);
        // Annotation processors may print.
        System.setOut(System.err);
        // Maven would wait forever for the response of a thread that has died.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            try {
                error.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(1);
            }
        });
        try {
            ObjectInputStream requests = new ObjectInputStream(System.in);
            while (true) {
                Request request = (Request) requests.readObject();
                new Thread(() -> send(compile(request), responses)).start();
            }
        } catch (EOFException mavenHasEnded) {
            System.exit(0);
        }
    }

    private static Response compile(Request request) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int exitCode = ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, request.arguments());
        return new Response(request.id(), exitCode == 0, output.toString().strip());
    }

    private static synchronized void send(Response response, ObjectOutputStream responses) {
        try {
            responses.writeObject(response);
            responses.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
