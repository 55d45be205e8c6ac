package dev.starling.compute;

import dev.starling.compute.Outcome.Kind;
import dev.starling.internal.programs.wasm.EngineMain;
import dev.starling.internal.programs.wasm.ModuleValidator;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program on successive inputs in a child JVM with a small heap, an empty environment and no access to this
 * process's memory. The child can always be killed, and the next run starts a new one. Only {@link #close} is
 * thread-safe.
 */
public final class Worker implements AutoCloseable {
    /** Volunteers send this text to the owner of a job, so it is part of the protocol. */
    private static final String OUT_OF_MEMORY = "its process had too little memory";

    /** The heap that the child needs besides the program's memory. */
    private static final long HEAP_BYTES = 96L << 20;

    /** Chicory retains about 30 bytes per byte of a module, and needs more while compiling. */
    private static final long HEAP_FOR_EACH_BYTE = 64;

    private static final long CODE_HEAP_MAX = 1L << 30;

    private static final long YOUNG_BYTES = 32L << 20;
    /** The compilation timeout. A valid module compiles much faster, even on a slow and busy machine. */
    private static final Duration COMPILE_TIMEOUT = Duration.ofMinutes(5);

    private static final int REFUSAL_MAX = 3_000;
    private static final int STDERR_BYTES_MAX = 1 << 20;

    private final byte[] program;
    private final Limits limits;
    private final Duration ready;
    private String refusal = "";

    /** Guards the fields below. */
    private final Object lock = new Object();

    private @Nullable Running running;
    private boolean closed;

    private record Running(Process process, DataInputStream from, DataOutputStream to) {}

    /** Kills a process after a timeout. */
    private static final class Watchdog implements AutoCloseable {
        private final CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        private volatile boolean late;

        Watchdog(Process process, Duration time) {
            inTime.orTimeout(time.toMillis(), TimeUnit.MILLISECONDS).exceptionally(timeout -> {
                late = true;
                process.destroyForcibly();
                return false;
            });
        }

        @Override
        public void close() {
            inTime.complete(true);
        }
    }

    private Worker(byte[] program, Limits limits, Duration ready) {
        this.program = program;
        this.limits = limits;
        this.ready = ready;
    }

    /**
     * Validates a program without running it.
     *
     * @param module a WebAssembly module for {@code wasm32-wasi} with a main function
     * @throws ProgramRefused with the reason
     */
    public static Worker of(byte[] module, Limits limits) {
        return of(module, limits, COMPILE_TIMEOUT);
    }

    /** Validates a program and sets its compilation timeout. */
    static Worker of(byte[] module, Limits limits, Duration ready) {
        return new Worker(ModuleValidator.instrument(module, limits.pages()), limits, ready);
    }

    /** Returns another worker for the same program. */
    public Worker duplicate() {
        return new Worker(program, limits, ready);
    }

    /** Runs the program once and blocks until it ends. */
    public Outcome run(byte[] input) {
        if (!refusal.isEmpty()) {
            return none(Kind.REFUSED, refusal);
        }
        Running child;
        synchronized (lock) {
            child = running;
        }
        try {
            if (child == null) {
                child = startChild();
                if (child == null) {
                    return none(Kind.GONE, "its process was stopped before it ran");
                }
                Watchdog watchdog = new Watchdog(child.process, ready);
                try (watchdog) {
                    refusal = compile(child);
                } catch (IOException gone) {
                    return watchdog.late
                            ? over(child, Kind.LATE, "it was not compiled within " + ready.toSeconds() + " s")
                            : over(child, Kind.GONE, "while it was compiled, " + reason(child));
                }
                if (!refusal.isEmpty()) {
                    return over(child, Kind.REFUSED, refusal);
                }
            }
            return run(child, input);
        } catch (IOException noProcess) {
            return none(Kind.GONE, "cannot start a process: " + noProcess.getMessage());
        }
    }

    private Outcome run(Running child, byte[] input) {
        Watchdog watchdog = new Watchdog(child.process, limits.time());
        try (watchdog) {
            child.to.writeLong(limits.fuel());
            child.to.writeInt(limits.outputBytes());
            child.to.writeInt(input.length);
            child.to.write(input);
            child.to.flush();
            return answer(child.from);
        } catch (IOException gone) {
            return watchdog.late
                    ? over(
                            child,
                            Kind.LATE,
                            "it took longer than " + limits.time().toSeconds() + " s")
                    : over(child, Kind.GONE, reason(child));
        }
    }

    private static Outcome answer(DataInputStream from) throws IOException {
        int ended = from.readUnsignedByte();
        if (ended >= Kind.values().length) {
            throw new IOException("the sandbox process sent an invalid response");
        }
        Kind kind = Kind.values()[ended];
        int code = from.readInt();
        long fuel = from.readLong();
        byte[] output = from.readNBytes(from.readInt());
        byte[] stderr = from.readNBytes(Math.min(STDERR_BYTES_MAX, from.readInt()));
        return new Outcome(kind, code, fuel, output, new String(stderr, StandardCharsets.UTF_8));
    }

    private Outcome over(Running child, Kind kind, String why) {
        synchronized (lock) {
            running = null;
        }
        child.process.destroyForcibly();
        return none(kind, why);
    }

    /** Returns whether the reason for a lost unit, which may come from another peer, is that the worker ran out of memory. */
    public static boolean isOutOfMemory(String reason) {
        return reason.endsWith(OUT_OF_MEMORY);
    }

    /** Returns the reason why a child has exited. */
    private static String reason(Running child) {
        int exit = -1;
        try {
            exit = child.process.waitFor(5, TimeUnit.SECONDS) ? child.process.exitValue() : -1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Exit code 3 comes from -XX:+ExitOnOutOfMemoryError.
        return exit == 3 ? OUT_OF_MEMORY : "its process was killed";
    }

    private static Outcome none(Kind kind, String why) {
        return new Outcome(kind, -1, 0, new byte[0], why);
    }

    /** Starts a child. Returns null if this worker is closed. */
    private @Nullable Running startChild() throws IOException {
        synchronized (lock) {
            if (closed) {
                return null;
            }
            Process process = start();
            running = new Running(
                    process,
                    new DataInputStream(new BufferedInputStream(process.getInputStream())),
                    new DataOutputStream(new BufferedOutputStream(process.getOutputStream())));
            return running;
        }
    }

    /** Sends the module to the child. Returns the reason why it cannot be compiled, or the empty string. */
    private String compile(Running child) throws IOException {
        child.to.writeInt(program.length);
        child.to.write(program);
        child.to.flush();
        String why = child.from.readUTF();
        return why.substring(0, Math.min(why.length(), REFUSAL_MAX));
    }

    private Process start() throws IOException {
        // A growing memory briefly exists twice, and the output up to four times.
        long heap = HEAP_BYTES + 2 * limits.memoryBytes() + 4L * limits.outputBytes();
        heap += Math.min(CODE_HEAP_MAX, HEAP_FOR_EACH_BYTE * program.length);
        // Interactive use of the machine has priority.
        List<String> command = new ArrayList<>(List.of("nice", "-n", "10"));
        command.addAll(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx" + (heap >> 20) + "m",
                "-XX:+UseSerialGC",
                // The rest of the heap is for the linear memory, which is one array.
                "-XX:MaxNewSize=" + (YOUNG_BYTES >> 20) + "m",
                "-XX:MaxMetaspaceSize=128m",
                "-XX:ReservedCodeCacheSize=64m",
                "-XX:+ExitOnOutOfMemoryError",
                // The JVM's own messages must not enter the response stream.
                "-XX:+DisplayVMOutputToStderr",
                // Its warnings would also go to stdout.
                "-Xlog:disable",
                // A killed JVM would leave its perf data file behind.
                "-XX:-UsePerfData",
                // Programs have long functions, which the JIT would otherwise never compile.
                "-XX:-DontCompileHugeMethods"));
        String modules = System.getProperty("jdk.module.path", "");
        String classes = System.getProperty("java.class.path", "");
        if (classes.isEmpty()) {
            command.addAll(List.of("-p", modules, "-m", "dev.starling.programs/" + EngineMain.class.getName()));
        } else {
            command.addAll(List.of(
                    "-cp",
                    modules.isEmpty() ? classes : classes + System.getProperty("path.separator") + modules,
                    EngineMain.class.getName()));
        }
        try {
            return start(command);
        } catch (IOException noSuchProgram) {
            return start(command.subList(3, command.size()));
        }
    }

    private static Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        return builder.start();
    }

    /** Kills the child and prevents new ones. Any thread may call this. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            if (running != null) {
                running.process.destroyForcibly();
                running = null;
            }
        }
    }
}
