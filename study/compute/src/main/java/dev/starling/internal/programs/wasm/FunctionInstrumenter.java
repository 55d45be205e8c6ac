package dev.starling.internal.programs.wasm;

import static dev.starling.internal.programs.wasm.Instructions.BLOCK;
import static dev.starling.internal.programs.wasm.Instructions.BR;
import static dev.starling.internal.programs.wasm.Instructions.CALL;
import static dev.starling.internal.programs.wasm.Instructions.CALL_INDIRECT;
import static dev.starling.internal.programs.wasm.Instructions.ELSE;
import static dev.starling.internal.programs.wasm.Instructions.END;
import static dev.starling.internal.programs.wasm.Instructions.F32_CONST;
import static dev.starling.internal.programs.wasm.Instructions.F32_EQ;
import static dev.starling.internal.programs.wasm.Instructions.F64_CONST;
import static dev.starling.internal.programs.wasm.Instructions.F64_EQ;
import static dev.starling.internal.programs.wasm.Instructions.GLOBAL_GET;
import static dev.starling.internal.programs.wasm.Instructions.GLOBAL_SET;
import static dev.starling.internal.programs.wasm.Instructions.I32_ADD;
import static dev.starling.internal.programs.wasm.Instructions.I32_CONST;
import static dev.starling.internal.programs.wasm.Instructions.I32_LT_S;
import static dev.starling.internal.programs.wasm.Instructions.I32_SUB;
import static dev.starling.internal.programs.wasm.Instructions.I64_CONST;
import static dev.starling.internal.programs.wasm.Instructions.I64_EXTEND_I32_U;
import static dev.starling.internal.programs.wasm.Instructions.I64_LT_S;
import static dev.starling.internal.programs.wasm.Instructions.I64_SHR_U;
import static dev.starling.internal.programs.wasm.Instructions.I64_SUB;
import static dev.starling.internal.programs.wasm.Instructions.IF;
import static dev.starling.internal.programs.wasm.Instructions.LOCAL_GET;
import static dev.starling.internal.programs.wasm.Instructions.LOCAL_TEE;
import static dev.starling.internal.programs.wasm.Instructions.LOOP;
import static dev.starling.internal.programs.wasm.Instructions.MEMORY_GROW;
import static dev.starling.internal.programs.wasm.Instructions.PREFIX_FC;
import static dev.starling.internal.programs.wasm.Instructions.RETURN;
import static dev.starling.internal.programs.wasm.Instructions.SELECT;
import static dev.starling.internal.programs.wasm.Instructions.UNREACHABLE;

import dev.starling.compute.ProgramRefused;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Instruments one function. Each call and each loop iteration consumes fuel for its instructions, the call depth is
 * limited, and NaNs are canonicalized.
 */
final class FunctionInstrumenter {
    private static final int LOCALS_MAX = 1_000;
    private static final int BLOCKS_MAX = 5_000;
    private static final int NOTHING = 0x40;
    private static final int I32 = 0x7f;
    private static final int I64 = 0x7e;
    private static final int F32 = 0x7d;
    private static final int V128 = 0x7b;
    private static final int F64 = 0x7c;
    /** The fuel for memory.grow, which clears a page and sometimes copies the whole memory. */
    private static final int GROW_FUEL = 20_000;
    /** A bulk operation costs one unit of fuel per 2^3 bytes. */
    private static final int BULK_SHIFT = 3;

    private static final byte[] NAN_32 = {0, 0, (byte) 0xc0, 0x7f};
    private static final byte[] NAN_64 = {0, 0, 0, 0, 0, 0, (byte) 0xf8, 0x7f};

    /**
     * The context of a function.
     *
     * @param fuel the index of the fuel global
     * @param depth the index of the global with the remaining call depth
     * @param parameters the number of parameters
     * @param blockType the block type for the function's results
     */
    record Frame(int fuel, int depth, int parameters, long blockType) {}

    /** An open block. For a loop, {@code cost} is the offset of its fuel placeholder; otherwise it is −1. */
    private record Open(int cost, int counted) {}

    private final WasmReader in;
    private final WasmWriter out = new WasmWriter();
    private final Frame frame;
    private final boolean calls;
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    private int scratch;
    /** The instructions in the innermost loop so far, excluding nested loops. */
    private int counted;

    private FunctionInstrumenter(WasmReader in, Frame frame, boolean calls) {
        this.in = in;
        this.frame = frame;
        this.calls = calls;
    }

    /** Validates and instruments a function. */
    static byte[] rewritten(byte[] module, WasmReader body, Frame frame) {
        int from = body.at();
        int to = from + body.left();
        FunctionInstrumenter first = new FunctionInstrumenter(new WasmReader(module, from, to), frame, false);
        first.locals();
        boolean calls = first.code();
        if (!calls) {
            return first.out.toArray();
        }
        // A function that makes calls is rewritten a second time, with depth accounting.
        FunctionInstrumenter second = new FunctionInstrumenter(new WasmReader(module, from, to), frame, true);
        second.locals();
        second.code();
        return second.out.toArray();
    }

    private void locals() {
        List<long[]> groups = new ArrayList<>();
        long all = 0;
        int count = in.count(LOCALS_MAX, "groups of local variables in one function");
        for (int i = 0; i < count; i++) {
            long many = in.u32();
            int type = in.u8();
            all += many;
            if (all > LOCALS_MAX) {
                throw new ProgramRefused(
                        "one of its functions has more than " + LOCALS_MAX + " local variables; split that function");
            }
            if (type == V128) {
                throw new ProgramRefused(
                        "it uses vectors (SIMD), whose results may differ: build it without -msimd128");
            }
            if (type < F64 && type != 0x70) {
                throw new ProgramRefused("it uses value types other than numbers and function"
                        + " references: build it for wasm32-wasip1 with default features");
            }
            groups.add(new long[] {many, type});
        }
        scratch = frame.parameters + (int) all;
        out.u32(groups.size() + 4L);
        groups.forEach(group -> out.u32(group[0]).u8((int) group[1]));
        out.all(1, I32, 1, I64, 1, F32, 1, F64);
    }

    /** Rewrites the code, and returns whether it calls other functions. */
    private boolean code() {
        boolean found = false;
        int whole = charge();
        if (calls) {
            out.u8(GLOBAL_GET)
                    .u32(frame.depth)
                    .all(I32_CONST, 1, I32_SUB)
                    .u8(GLOBAL_SET)
                    .u32(frame.depth);
            out.u8(GLOBAL_GET).u32(frame.depth).all(I32_CONST, 0, I32_LT_S, IF, NOTHING, UNREACHABLE, END);
            out.u8(BLOCK).signed(frame.blockType);
        }
        while (true) {
            int at = in.at();
            int opcode = in.u8();
            counted++;
            if (opcode == END) {
                if (open.isEmpty()) {
                    break;
                }
                close(open.pop());
            } else {
                found |= opcode == CALL || opcode == CALL_INDIRECT;
                instruction(opcode, at);
            }
        }
        if (in.more()) {
            throw new ProgramRefused("it is malformed: a function has code after its end; build it again");
        }
        if (calls) {
            out.u8(END);
            out.u8(GLOBAL_GET)
                    .u32(frame.depth)
                    .all(I32_CONST, 1, I32_ADD)
                    .u8(GLOBAL_SET)
                    .u32(frame.depth);
        }
        out.u8(END);
        out.set(whole, counted);
        return found;
    }

    private void close(Open block) {
        out.u8(END);
        if (block.cost >= 0) {
            out.set(block.cost, counted);
            counted = block.counted;
        }
    }

    private void instruction(int opcode, int at) {
        switch (opcode) {
            case BLOCK, LOOP, IF -> {
                in.signed(5);
                copy(at);
                if (open.size() == BLOCKS_MAX) {
                    throw new ProgramRefused(
                            "one of its functions has more than " + BLOCKS_MAX + " nested blocks; split that function");
                }
                int before = counted;
                open.push(new Open(opcode == LOOP ? charge() : -1, before));
                counted = opcode == LOOP ? 1 : counted;
            }
            case ELSE -> out.u8(ELSE);
            case RETURN -> {
                if (calls) {
                    // A return becomes a branch to the outer block, after which the depth is restored.
                    out.u8(BR).u32(open.size());
                } else {
                    out.u8(RETURN);
                }
            }
            case PREFIX_FC -> {
                if (Instructions.isBulk(Instructions.skipPrefixed(in))) {
                    bulk();
                }
                copy(at);
            }
            default -> {
                if (opcode >= LOCAL_GET && opcode <= GLOBAL_SET) {
                    // The instrumentation's variables follow the program's own, and must be inaccessible to it.
                    if (in.u32() >= (opcode < GLOBAL_GET ? scratch : frame.fuel)) {
                        throw new ProgramRefused(
                                "it is malformed: it uses a local variable that it does not declare; build it again");
                    }
                } else {
                    Instructions.operands(opcode, in);
                }
                copy(at);
                counted += opcode == MEMORY_GROW ? GROW_FUEL : 0;
                if (Instructions.makesNan32(opcode)) {
                    canonicalizeNan(2, F32_CONST, NAN_32, F32_EQ);
                } else if (Instructions.makesNan64(opcode)) {
                    canonicalizeNan(3, F64_CONST, NAN_64, F64_EQ);
                }
            }
        }
    }

    private void copy(int from) {
        out.all(in.copy(from, in.at()));
    }

    /** Emits a fuel charge with a placeholder for the amount, and returns the placeholder's offset. */
    private int charge() {
        out.u8(GLOBAL_GET).u32(frame.fuel).u8(I64_CONST);
        int place = out.placeholder();
        out.u8(I64_SUB);
        orStop();
        return place;
    }

    /** Emits code that stores the remaining fuel from the stack and traps if it is negative. */
    private void orStop() {
        out.u8(LOCAL_TEE).u32(scratch + 1L).u8(GLOBAL_SET).u32(frame.fuel);
        out.u8(LOCAL_GET).u32(scratch + 1L).all(I64_CONST, 0, I64_LT_S, IF, NOTHING, UNREACHABLE, END);
    }

    /** Emits a fuel charge for the element count on top of the stack. */
    private void bulk() {
        out.u8(LOCAL_TEE).u32(scratch);
        out.u8(GLOBAL_GET).u32(frame.fuel);
        out.u8(LOCAL_GET).u32(scratch).all(I64_EXTEND_I32_U, I64_CONST, BULK_SHIFT, I64_SHR_U, I64_SUB);
        orStop();
    }

    /** Emits code that replaces a NaN on the stack with the canonical one. */
    private void canonicalizeNan(int local, int constant, byte[] nan, int equal) {
        out.u8(LOCAL_TEE).u32(scratch + (long) local).u8(constant).all(nan);
        out.u8(LOCAL_GET).u32(scratch + (long) local);
        out.u8(LOCAL_GET).u32(scratch + (long) local);
        out.all(equal, SELECT);
    }
}
