package dev.starling.internal.programs.wasm;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.MachineFactoryCompiler;
import com.dylibso.chicory.runtime.ImportValues;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.wasm.ChicoryException;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.ExportSection;
import dev.starling.compute.Outcome;
import dev.starling.compute.Outcome.Kind;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/** Compiles a program once and runs it on successive inputs, each in a fresh instance. */
final class WasmEngine {
    private final WasmModule module;
    private final Function<Instance, Machine> compiled;
    private final int fuel;
    private final int depth;

    /**
     * Compiles a program.
     *
     * @param passed the validated and instrumented module
     * @throws ChicoryException if it is invalid
     */
    WasmEngine(byte[] passed) {
        module = Parser.parse(passed);
        compiled = MachineFactoryCompiler.builder(module)
                // This handles functions that exceed the JVM's method size, such as the table initializers of Go.
                .withInterpreterFallback(InterpreterFallback.SILENT)
                .compile();
        fuel = global(ModuleValidator.FUEL);
        depth = global(ModuleValidator.DEPTH);
        // Only instantiation detects a segment outside its memory or table.
        instance(new WasiCalls(new byte[0], 0, fuel));
    }

    private int global(String name) {
        ExportSection exports = module.exportSection();
        for (int i = 0; i < exports.exportCount(); i++) {
            if (exports.getExport(i).name().equals(name)) {
                return exports.getExport(i).index();
            }
        }
        throw new IllegalStateException("the gate has written no " + name);
    }

    private Instance instance(WasiCalls calls) {
        return Instance.builder(module)
                .withMachineFactory(compiled)
                .withMemoryFactory(ArrayMemory::new)
                .withImportValues(ImportValues.builder()
                        .withFunctions(calls.functions(module))
                        .build())
                .withStart(false)
                .build();
    }

    Outcome run(byte[] input, long fuelMax, int outputMax) {
        WasiCalls calls = new WasiCalls(input, outputMax, fuel);
        Instance instance = instance(calls);
        instance.global(fuel).setValue(fuelMax);
        Kind kind = Kind.ENDED;
        int code = 0;
        String why = "";
        try {
            instance.export("_start").apply();
        } catch (WasiCalls.Exit exit) {
            code = exit.code;
        } catch (WasiCalls.TooLong tooLong) {
            kind = Kind.TOO_LONG;
        } catch (ChicoryException | ArithmeticException | StackOverflowError fault) {
            if (fault instanceof StackOverflowError || fault.getCause() instanceof StackOverflowError) {
                // The stack limit depends on the machine, so this outcome is not a comparable result.
                return new Outcome(Kind.GONE, -1, 0, new byte[0], "its nested calls overflowed the stack");
            }
            kind = Kind.FAULT;
            why = String.valueOf(fault.getMessage());
        }
        long left = instance.global(fuel).getValue();
        if (left < 0) {
            kind = Kind.OUT_OF_FUEL;
        } else if (kind == Kind.FAULT && (int) instance.global(depth).getValue() < 0) {
            kind = Kind.TOO_DEEP;
        }
        String stderr = new String(calls.errors(), StandardCharsets.UTF_8);
        return new Outcome(
                kind,
                code,
                Math.min(fuelMax, fuelMax - left),
                kind == Kind.ENDED ? calls.output() : new byte[0],
                kind == Kind.FAULT && stderr.isEmpty() ? why : stderr);
    }
}
