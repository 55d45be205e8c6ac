package dev.starling.internal.programs.wasm;

import com.dylibso.chicory.runtime.HostFunction;
import com.dylibso.chicory.runtime.ImportFunction;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.FunctionImport;
import com.dylibso.chicory.wasm.types.FunctionType;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deterministic subset of WASI: standard input and output, a virtual clock, and random numbers that are derived
 * from the input. All other calls return "not supported".
 */
final class WasiCalls {
    /** Unwinds a program that calls proc_exit. */
    static final class Exit extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final int code;

        Exit(int code) {
            super("exit", null, false, false);
            this.code = code;
        }
    }

    /** Unwinds a program that exceeds the output limit. */
    static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooLong() {
            super("too long", null, false, false);
        }
    }

    private static final int DONE = 0;
    static final int BAD_FILE = 8;
    private static final int INVALID = 28;
    private static final int NOT_SUPPORTED = 52;
    private static final int NO_SEEK = 70;
    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;

    private static final int FDSTAT_BYTES = 24;
    private static final int FILESTAT_BYTES = 64;

    private static final String PROGRAM = "program";
    private static final int CALL_FUEL = 100;
    private static final int ERRORS_MAX = 64 << 10;
    private static final int VECTORS_MAX = 1_024;

    private final byte[] input;
    private final int outputMax;
    private final int fuel;
    private final ProgramClock clock = new ProgramClock();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    /** The seed of the random numbers. */
    private byte @Nullable [] seed;

    private int read;
    private long drawn;

    /**
     * Creates the state for one run.
     *
     * @param fuel the index of the fuel global
     */
    WasiCalls(byte[] input, int outputMax, int fuel) {
        this.input = input;
        this.outputMax = outputMax;
        this.fuel = fuel;
    }

    byte[] output() {
        return output.toByteArray();
    }

    /** Returns the tail of standard error, where a failing program gives its reason. */
    byte[] errors() {
        byte[] all = errors.toByteArray();
        return all.length <= ERRORS_MAX ? all : Arrays.copyOfRange(all, all.length - ERRORS_MAX, all.length);
    }

    private void appendStderr(Memory memory, int from, int length) {
        int skipped = Math.max(0, length - ERRORS_MAX);
        errors.writeBytes(memory.readBytes(from + skipped, length - skipped));
        if (errors.size() > 4 * ERRORS_MAX) {
            byte[] last = errors();
            errors.reset();
            errors.writeBytes(last);
        }
    }

    /** Returns the host functions for the program's imports. */
    List<ImportFunction> functions(WasmModule module) {
        List<ImportFunction> functions = new ArrayList<>();
        for (int i = 0; i < module.importSection().importCount(); i++) {
            if (module.importSection().getImport(i) instanceof FunctionImport wanted) {
                FunctionType type = module.typeSection().getType(wanted.typeIndex());
                functions.add(new HostFunction(
                        ModuleValidator.SYSTEM,
                        wanted.name(),
                        type,
                        (instance, arguments) -> called(wanted.name(), type, instance, arguments)));
            }
        }
        return functions;
    }

    private long[] called(String name, FunctionType type, Instance instance, long[] arguments) {
        consumeFuel(instance, CALL_FUEL);
        int answer = dispatch(name, instance, instance.memory(), arguments);
        return type.returns().isEmpty() ? new long[0] : new long[] {answer};
    }

    /** Consumes fuel. Exhaustion is detected at the program's next check. */
    private void consumeFuel(Instance instance, long amount) {
        instance.global(fuel).setValue(instance.global(fuel).getValue() - amount);
    }

    private static int i32(long[] arguments, int index) {
        return index < arguments.length ? (int) arguments[index] : 0;
    }

    private int dispatch(String name, Instance instance, Memory memory, long[] a) {
        return switch (name) {
            case "fd_read" -> read(instance, memory, a);
            case "fd_write" -> write(instance, memory, a);
            case "fd_close" -> isOpen(i32(a, 0)) ? DONE : BAD_FILE;
            case "fd_seek", "fd_tell" -> isOpen(i32(a, 0)) ? NO_SEEK : BAD_FILE;
            case "fd_fdstat_get" -> status(memory, i32(a, 0), i32(a, 1));
            case "fd_filestat_get" -> pipe(memory, i32(a, 0), i32(a, 1), FILESTAT_BYTES);
            case "poll_oneoff" -> poll(instance, memory, a);
            case "fd_prestat_get", "fd_prestat_dir_name" -> BAD_FILE;
            case "args_sizes_get" -> sizes(memory, a, 1, PROGRAM.length() + 1);
            case "args_get" -> {
                memory.writeI32(i32(a, 0), i32(a, 1));
                memory.write(i32(a, 1), (PROGRAM + "\0").getBytes(StandardCharsets.US_ASCII));
                yield DONE;
            }
            case "environ_sizes_get" -> sizes(memory, a, 0, 0);
            case "environ_get", "sched_yield" -> DONE;
            case "clock_time_get" -> {
                memory.writeLong(i32(a, 2), clock.nowNs());
                yield DONE;
            }
            case "clock_res_get" -> {
                memory.writeLong(i32(a, 1), 1);
                yield DONE;
            }
            case "random_get" -> random(instance, memory, i32(a, 0), i32(a, 1));
            case "proc_exit" -> throw new Exit(i32(a, 0));
            default -> NOT_SUPPORTED;
        };
    }

    private static int sizes(Memory memory, long[] a, int count, int bytes) {
        memory.writeI32(i32(a, 0), count);
        memory.writeI32(i32(a, 1), bytes);
        return DONE;
    }

    static boolean isOpen(int file) {
        return file >= STDIN && file <= STDERR;
    }

    private int poll(Instance instance, Memory memory, long[] a) {
        int count = i32(a, 2);
        if (count < 1 || count > VECTORS_MAX) {
            return INVALID;
        }
        consumeFuel(instance, (long) count * CALL_FUEL);
        memory.writeI32(i32(a, 3), clock.poll(memory, i32(a, 0), i32(a, 1), count));
        return DONE;
    }

    /**
     * Describes a file of unknown type, like a pipe. Programs would take a character device for a terminal and write
     * prompts and colours.
     */
    private static int pipe(Memory memory, int file, int to, int bytes) {
        if (!isOpen(file)) {
            return BAD_FILE;
        }
        memory.fill((byte) 0, to, to + bytes);
        return DONE;
    }

    private static int status(Memory memory, int file, int to) {
        if (pipe(memory, file, to, FDSTAT_BYTES) != DONE) {
            return BAD_FILE;
        }
        // Standard input has the right to read, and the others have the right to write.
        memory.writeLong(to + Long.BYTES, file == STDIN ? 1L << 1 : 1L << 6);
        return DONE;
    }

    private int read(Instance instance, Memory memory, long[] a) {
        if (i32(a, 0) != STDIN) {
            return BAD_FILE;
        }
        int all = 0;
        for (int i = 0; i < Math.min(i32(a, 2), VECTORS_MAX); i++) {
            int to = memory.readInt(i32(a, 1) + 8 * i);
            int room = memory.readInt(i32(a, 1) + 8 * i + 4);
            int length = room < 0 ? input.length - read : Math.min(room, input.length - read);
            memory.write(to, input, read, length);
            read += length;
            all += length;
        }
        consumeFuel(instance, all / Long.BYTES);
        memory.writeI32(i32(a, 3), all);
        return DONE;
    }

    private int write(Instance instance, Memory memory, long[] a) {
        int file = i32(a, 0);
        if (file != STDOUT && file != STDERR) {
            return BAD_FILE;
        }
        int all = 0;
        for (int i = 0; i < Math.min(i32(a, 2), VECTORS_MAX); i++) {
            int from = memory.readInt(i32(a, 1) + 8 * i);
            int length = memory.readInt(i32(a, 1) + 8 * i + 4);
            if (file == STDOUT && (length < 0 || length > outputMax - output.size())) {
                throw new TooLong();
            }
            consumeFuel(instance, Integer.toUnsignedLong(length) / Long.BYTES);
            if (file == STDOUT) {
                output.writeBytes(memory.readBytes(from, length));
            } else {
                appendStderr(memory, from, length);
            }
            all += length;
        }
        memory.writeI32(i32(a, 3), all);
        return DONE;
    }

    private int random(Instance instance, Memory memory, int to, int length) {
        consumeFuel(instance, Integer.toUnsignedLong(length));
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            if (seed == null) {
                seed = sha256.digest(input);
            }
            for (int at = 0; at < length; ) {
                sha256.update(seed);
                sha256.update(Long.toString(drawn++).getBytes(StandardCharsets.US_ASCII));
                byte[] some = sha256.digest();
                int count = Math.min(some.length, length - at);
                memory.write(to + at, some, 0, count);
                at += count;
            }
            return DONE;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JVM has SHA-256", e);
        }
    }
}
