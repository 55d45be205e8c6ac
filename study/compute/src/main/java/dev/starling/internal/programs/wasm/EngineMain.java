package dev.starling.internal.programs.wasm;

import com.dylibso.chicory.wasm.ChicoryException;
import dev.starling.compute.Outcome;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The main class of the child process that runs a program. It reads the module and then successive inputs from its
 * {@code Worker}. It halts as soon as its standard input closes, even during a run.
 */
public final class EngineMain {
    /** A stack size that suffices for the validator's call depth limit, however the JVM compiles the program. */
    private static final long STACK_BYTES = 64L << 20;

    private record Run(byte[] input, long fuel, int outputMax) {}

    private EngineMain() {}

    /** Serves runs until the parent closes standard input. */
    public static void main(String[] arguments) throws InterruptedException {
        PrintStream answers = System.out;
        // Libraries must not print into the response stream.
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        BlockingQueue<Run> runs = new LinkedBlockingQueue<>();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(System.in))) {
            byte[] program = in.readNBytes(in.readInt());
            new Thread(null, () -> serve(program, runs, answers), "program", STACK_BYTES).start();
            while (true) {
                long fuel = in.readLong();
                int outputMax = in.readInt();
                runs.put(new Run(in.readNBytes(in.readInt()), fuel, outputMax));
            }
        } catch (IOException gone) {
            Runtime.getRuntime().halt(0);
        }
    }

    private static void serve(byte[] program, BlockingQueue<Run> runs, PrintStream answers) {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(answers))) {
            WasmEngine engine;
            try {
                engine = new WasmEngine(program);
                out.writeUTF("");
                out.flush();
            } catch (ChicoryException | IllegalArgumentException | IllegalStateException e) {
                out.writeUTF(brief(String.valueOf(e.getMessage())));
                return;
            }
            while (true) {
                Run next = runs.take();
                answer(engine.run(next.input, next.fuel, next.outputMax), out);
            }
        } catch (IOException | InterruptedException gone) {
            // The parent has gone.
        }
    }

    private static String brief(String text) {
        return text.isEmpty() ? "it is invalid" : text.substring(0, Math.min(text.length(), 1_000));
    }

    private static void answer(Outcome outcome, DataOutputStream out) throws IOException {
        out.writeByte(outcome.kind().ordinal());
        out.writeInt(outcome.code());
        out.writeLong(outcome.fuel());
        out.writeInt(outcome.output().length);
        out.write(outcome.output());
        byte[] message = outcome.message().getBytes(StandardCharsets.UTF_8);
        out.writeInt(message.length);
        out.write(message);
        out.flush();
    }
}
