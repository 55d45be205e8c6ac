package dev.starling.internal.programs.wasm;

import dev.starling.compute.ProgramRefused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates and instruments a WebAssembly module before the runtime sees it. It rejects modules that are too large or
 * use nondeterministic features, and adds fuel metering, a call depth limit and NaN canonicalization (see
 * {@link FunctionInstrumenter}).
 */
public final class ModuleValidator {
    /** The size limit of a module without its custom sections. */
    private static final int BYTES_MAX = 16 << 20;

    private static final int FILE_BYTES_MAX = 256 << 20;

    /** The call depth limit. */
    static final int DEPTH_MAX = 10_000;

    /** The export name of the fuel global. */
    static final String FUEL = "starling.fuel";

    /** The export name of the global with the remaining call depth. */
    static final String DEPTH = "starling.depth";

    /** The only module from which a program may import. */
    static final String SYSTEM = "wasi_snapshot_preview1";

    private static final long MAGIC = 0x0061_736d_0100_0000L;
    /** The last two bytes of the preamble, which are zero in a core module. */
    private static final int COMPONENT_LAYER = 0x0100;

    private static final int PAGES_PER_MIB = 16;
    private static final int TYPES_MAX = 10_000;
    private static final int FUNCTIONS_MAX = 20_000;
    private static final int GLOBALS_MAX = 10_000;
    /** The limit of browsers. Go's linker emits up to this many segments. */
    private static final int SEGMENTS_MAX = 100_000;

    private static final int ENTRIES_MAX = 100_000;
    private static final int VALUES_MAX = 100;
    private static final int FUNCTION = 0x60;
    private static final int FUNCREF = 0x70;
    private static final int NOTHING = -64;

    private static final int TYPE = 1;
    private static final int IMPORT = 2;
    private static final int FUNC = 3;
    private static final int TABLE = 4;
    private static final int MEMORY = 5;
    private static final int GLOBAL = 6;
    private static final int EXPORT = 7;
    private static final int START = 8;
    private static final int ELEMENT = 9;
    private static final int CODE = 10;
    private static final int DATA = 11;
    private static final int DATA_COUNT = 12;
    private static final int[] ORDER = {
        TYPE, IMPORT, FUNC, TABLE, MEMORY, GLOBAL, EXPORT, START, ELEMENT, DATA_COUNT, CODE, DATA
    };

    private record Type(int parameters, byte[] results) {}

    private final byte[] module;
    private final int pagesMax;
    private final @Nullable WasmReader[] sections = new WasmReader[ORDER.length + 1];
    private final List<Type> types = new ArrayList<>();
    private final WasmWriter moreTypes = new WasmWriter();
    private int typesAdded;
    private final List<Integer> functions = new ArrayList<>();
    private int globals;

    private ModuleValidator(byte[] module, int pagesMax) {
        this.module = module;
        this.pagesMax = pagesMax;
    }

    /**
     * Returns the instrumented module.
     *
     * @param pagesMax the memory limit in pages of 64 KiB
     * @throws ProgramRefused with the reason
     */
    public static byte[] instrument(byte[] module, int pagesMax) {
        if (module.length > FILE_BYTES_MAX) {
            throw new ProgramRefused("it has " + module.length + " bytes, more than " + FILE_BYTES_MAX
                    + ": build it without debug information");
        }
        return new ModuleValidator(module, pagesMax).instrument();
    }

    private byte[] instrument() {
        WasmReader all = new WasmReader(module, 0, module.length);
        long magic = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            magic = (magic << 8) | (all.more() ? all.u8() : 0);
        }
        if (magic >>> Integer.SIZE == MAGIC >>> Integer.SIZE && (magic & 0xffff) == COMPONENT_LAYER) {
            throw new ProgramRefused(
                    "it is a WebAssembly component, as the target wasm32-wasip2 produces, and only core modules"
                            + " run here: build it for wasm32-wasip1");
        }
        if (magic != MAGIC) {
            throw new ProgramRefused(
                    "it is not a WebAssembly module: build it for wasm32-wasip1 (wasm32-wasi in older compilers)");
        }
        long size = 0;
        while (all.more()) {
            int id = all.u8();
            WasmReader section = all.part();
            if (id >= sections.length) {
                throw new ProgramRefused("it has a section with the unknown id " + id
                        + ": build it for wasm32-wasip1 with default features");
            }
            if (id != 0 && sections[id] != null) {
                throw new ProgramRefused("it is malformed: it has two sections with the id " + id + "; build it again");
            }
            sections[id] = section;
            size += id == 0 ? 0 : section.left();
            if (size > BYTES_MAX) {
                throw new ProgramRefused("it has more than " + BYTES_MAX
                        + " bytes of code and data: optimize it for size, and pass large data as input");
            }
        }
        if (sections[START] != null) {
            throw new ProgramRefused("it has a start section, which runs code before its main"
                    + " function: build it for wasm32-wasip1, as a program");
        }
        if (sections[CODE] == null || sections[MEMORY] == null || sections[EXPORT] == null) {
            throw new ProgramRefused("it has no main function or no memory: it is a library,"
                    + " not a program; build it as an executable for wasm32-wasip1");
        }
        return written();
    }

    private byte[] written() {
        byte @Nullable [][] parts = new byte[sections.length][];
        types();
        parts[IMPORT] = imports();
        functions();
        parts[TABLE] = tables();
        parts[MEMORY] = memory();
        parts[GLOBAL] = globals();
        parts[EXPORT] = exports();
        elements();
        parts[CODE] = code();
        data();
        // The types come last, because functions with several results have added some.
        parts[TYPE] = withMoreTypes();
        WasmWriter out = new WasmWriter().all(0, 'a', 's', 'm', 1, 0, 0, 0);
        for (int id : ORDER) {
            WasmReader section = sections[id];
            byte[] part = parts[id];
            if (part == null && section != null) {
                part = module(section);
            }
            if (part != null) {
                out.u8(id).u32(part.length).all(part);
            }
        }
        return out.toArray();
    }

    /** Returns a section unchanged. */
    private byte[] module(WasmReader section) {
        return section.copy(section.at(), section.at() + section.left());
    }

    /** Returns a reader at the start of a section, or of an empty vector if it is absent. */
    private WasmReader read(int id) {
        WasmReader section = sections[id];
        return section == null
                ? new WasmReader(new byte[1], 0, 1)
                : new WasmReader(module, section.at(), section.at() + section.left());
    }

    private static void ends(WasmReader in) {
        if (in.more()) {
            throw WasmReader.truncated();
        }
    }

    private void types() {
        WasmReader in = read(TYPE);
        int count = in.count(TYPES_MAX, "types");
        for (int i = 0; i < count; i++) {
            if (in.u8() != FUNCTION) {
                throw new ProgramRefused(
                        "it uses types other than functions: build it for wasm32-wasip1 with default features");
            }
            int parameters = in.count(VALUES_MAX, "parameters of one function");
            in.skip(parameters);
            int results = in.count(VALUES_MAX, "results of one function");
            int from = in.at();
            in.skip(results);
            types.add(new Type(parameters, in.copy(from, in.at())));
        }
        ends(in);
    }

    private byte[] withMoreTypes() {
        WasmReader in = read(TYPE);
        int count = in.count(TYPES_MAX, "types");
        return new WasmWriter()
                .u32(count + (long) typesAdded)
                .all(in.copy(in.at(), in.at() + in.left()))
                .all(moreTypes.toArray())
                .toArray();
    }

    private byte @Nullable [] imports() {
        if (sections[IMPORT] == null) {
            return null;
        }
        WasmReader in = read(IMPORT);
        int count = in.count(VALUES_MAX, "imports");
        for (int i = 0; i < count; i++) {
            String from = in.name();
            String name = in.name();
            if (in.u8() != 0 || !from.equals(SYSTEM)) {
                throw new ProgramRefused("it imports \"" + name + "\" from \"" + from
                        + "\", but only WASI functions are available: build it for wasm32-wasi, as a program");
            }
            type(in);
        }
        ends(in);
        return module(read(IMPORT));
    }

    private int type(WasmReader in) {
        long index = in.u32();
        if (index >= types.size()) {
            throw WasmReader.truncated();
        }
        return (int) index;
    }

    private void functions() {
        WasmReader in = read(FUNC);
        int count = in.count(FUNCTIONS_MAX, "functions");
        for (int i = 0; i < count; i++) {
            functions.add(type(in));
        }
        ends(in);
    }

    private byte @Nullable [] tables() {
        if (sections[TABLE] == null) {
            return null;
        }
        WasmReader in = read(TABLE);
        WasmWriter out = new WasmWriter();
        int count = in.count(1, "tables");
        out.u32(count);
        for (int i = 0; i < count; i++) {
            if (in.u8() != FUNCREF) {
                throw new ProgramRefused("it has a table of references other than functions:"
                        + " build it for wasm32-wasip1 with default features");
            }
            out.u8(FUNCREF);
            limits(in, out, ENTRIES_MAX, "entries in its table");
        }
        ends(in);
        return out.toArray();
    }

    /** Rewrites the limits of a table or memory so that it cannot grow beyond the maximum. */
    private static void limits(WasmReader in, WasmWriter out, int most, String what) {
        int flags = in.u8();
        if (flags > 1) {
            throw new ProgramRefused("its memory is shared between threads or has 64-bit"
                    + " addresses: build it for wasm32-wasip1, without -pthread");
        }
        int first = in.count(most, what);
        long last = flags == 1 ? in.u32() : most;
        out.u8(1).u32(first).u32(Math.max(first, Math.min(last, most)));
    }

    private byte[] memory() {
        WasmReader in = read(MEMORY);
        if (in.count(1, "memories") != 1) {
            throw new ProgramRefused("it has no memory: build it as an executable for wasm32-wasip1");
        }
        WasmWriter out = new WasmWriter().u8(1);
        WasmReader ahead = new WasmReader(module, in.at(), in.at() + in.left());
        long initialPages = ahead.u8() <= 1 ? ahead.u32() : 0;
        if (initialPages > pagesMax) {
            throw new ProgramRefused("it starts with " + initialPages
                    + " pages of memory (of 64 KiB each), more than the limit of " + pagesMax
                    + ": allow it with --memory " + Math.ceilDiv(initialPages, PAGES_PER_MIB) + "MiB");
        }
        limits(in, out, pagesMax, "pages of memory (of 64 KiB each)");
        ends(in);
        return out.toArray();
    }

    /** Returns the global section with two additions: the fuel, which is set before each run, and the call depth. */
    private byte[] globals() {
        WasmReader in = read(GLOBAL);
        globals = in.count(GLOBALS_MAX, "global variables");
        int from = in.at();
        for (int i = 0; i < globals; i++) {
            in.skip(2);
            expression(in);
        }
        ends(in);
        return new WasmWriter()
                .u32(globals + 2L)
                .all(in.copy(from, in.at()))
                .all(0x7e, 1, Instructions.I64_CONST, 0, Instructions.END)
                .all(0x7f, 1, Instructions.I32_CONST)
                .signed(DEPTH_MAX)
                .u8(Instructions.END)
                .toArray();
    }

    /** Skips a constant expression. */
    private static void expression(WasmReader in) {
        for (int opcode = in.u8(); opcode != Instructions.END; opcode = in.u8()) {
            Instructions.operands(opcode, in);
        }
    }

    private byte[] exports() {
        WasmReader in = read(EXPORT);
        int count = in.count(FUNCTIONS_MAX, "exports");
        int from = in.at();
        boolean begins = false;
        for (int i = 0; i < count; i++) {
            String name = in.name();
            int kind = in.u8();
            in.u32();
            begins |= kind == 0 && name.equals("_start");
            if (name.startsWith("starling.")) {
                throw new ProgramRefused(
                        "it exports \"" + name + "\", a name that the sandbox reserves: rename that export");
            }
        }
        ends(in);
        if (!begins) {
            throw new ProgramRefused("it has no main function (_start): it is a library, not"
                    + " a program; build it as an executable for wasm32-wasip1");
        }
        return new WasmWriter()
                .u32(count + 2L)
                .all(in.copy(from, in.at()))
                .name(FUEL)
                .u8(3)
                .u32(globals)
                .name(DEPTH)
                .u8(3)
                .u32(globals + 1L)
                .toArray();
    }

    private void elements() {
        WasmReader in = read(ELEMENT);
        int count = in.count(SEGMENTS_MAX, "element segments");
        for (int i = 0; i < count; i++) {
            int kind = in.count(7, "as the kind of an element segment");
            if ((kind & 1) == 0) {
                if ((kind & 2) != 0) {
                    in.u32();
                }
                expression(in);
            }
            if ((kind & 3) != 0) {
                in.u8();
            }
            int entries = in.count(ENTRIES_MAX, "functions in one element segment");
            for (int j = 0; j < entries; j++) {
                if ((kind & 4) == 0) {
                    in.u32();
                } else {
                    expression(in);
                }
            }
        }
        ends(in);
    }

    private byte[] code() {
        WasmReader in = read(CODE);
        int count = in.count(FUNCTIONS_MAX, "functions");
        if (count != functions.size()) {
            throw WasmReader.truncated();
        }
        WasmWriter out = new WasmWriter().u32(count);
        for (int type : functions) {
            Type own = types.get(type);
            byte[] body = FunctionInstrumenter.rewritten(
                    module,
                    in.part(),
                    new FunctionInstrumenter.Frame(globals, globals + 1, own.parameters, blockType(own.results)));
            out.u32(body.length).all(body);
        }
        ends(in);
        return out.toArray();
    }

    /** Returns the block type for a list of results: empty, one value type, or a newly added function type. */
    private long blockType(byte[] results) {
        if (results.length == 0) {
            return NOTHING;
        }
        if (results.length == 1) {
            return results[0] | ~0x7fL;
        }
        moreTypes.all(FUNCTION, 0).u32(results.length).all(results);
        typesAdded++;
        return types.size() + typesAdded - 1L;
    }

    private void data() {
        WasmReader in = read(DATA);
        int count = in.count(SEGMENTS_MAX, "data segments");
        for (int i = 0; i < count; i++) {
            int kind = in.count(2, "as the kind of a data segment");
            if (kind == 2 && in.u32() != 0) {
                throw new ProgramRefused(
                        "it uses more than one memory: build it for wasm32-wasip1 with default features");
            }
            if (kind != 1) {
                expression(in);
            }
            in.part();
        }
        ends(in);
    }
}
