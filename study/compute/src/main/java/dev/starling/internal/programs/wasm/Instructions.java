package dev.starling.internal.programs.wasm;

import dev.starling.compute.ProgramRefused;

/** The opcodes that programs may use, and the decoding of their immediate operands. */
final class Instructions {
    static final int UNREACHABLE = 0x00;
    static final int BLOCK = 0x02;
    static final int LOOP = 0x03;
    static final int IF = 0x04;
    static final int ELSE = 0x05;
    static final int END = 0x0b;
    static final int BR = 0x0c;
    static final int BR_IF = 0x0d;
    static final int BR_TABLE = 0x0e;
    static final int RETURN = 0x0f;
    static final int CALL = 0x10;
    static final int CALL_INDIRECT = 0x11;
    static final int SELECT = 0x1b;
    static final int LOCAL_GET = 0x20;
    static final int LOCAL_TEE = 0x22;
    static final int GLOBAL_GET = 0x23;
    static final int GLOBAL_SET = 0x24;
    static final int MEMORY_GROW = 0x40;
    static final int I32_CONST = 0x41;
    static final int I64_CONST = 0x42;
    static final int F32_CONST = 0x43;
    static final int F64_CONST = 0x44;
    static final int I32_LT_S = 0x48;
    static final int I64_LT_S = 0x53;
    static final int F32_EQ = 0x5b;
    static final int F64_EQ = 0x61;
    static final int I32_ADD = 0x6a;
    static final int I32_SUB = 0x6b;
    static final int I64_SUB = 0x7d;
    static final int I64_SHR_U = 0x88;
    static final int I64_EXTEND_I32_U = 0xad;
    static final int F32_DEMOTE = 0xb6;
    static final int F64_PROMOTE = 0xbb;
    static final int PREFIX_FC = 0xfc;

    /** The sub-opcode of memory.init after the prefix {@link #PREFIX_FC}. */
    static final int MEMORY_INIT = 8;

    private static final int TARGETS_MAX = 10_000;
    private static final int NUMBER_32 = 5;
    private static final int NUMBER_64 = 10;

    private Instructions() {}

    /** Tests whether a float operation may produce a NaN whose bits differ between machines. */
    static boolean makesNan32(int opcode) {
        return (opcode >= 0x8d && opcode <= 0x97) || opcode == F32_DEMOTE;
    }

    static boolean makesNan64(int opcode) {
        return (opcode >= 0x9b && opcode <= 0xa5) || opcode == F64_PROMOTE;
    }

    /** Skips an instruction's operands. It does not handle blocks or instructions with the prefix {@link #PREFIX_FC}. */
    static void operands(int opcode, WasmReader in) {
        switch (opcode) {
            case BR, BR_IF, CALL, LOCAL_GET, 0x21, LOCAL_TEE, GLOBAL_GET, GLOBAL_SET, 0x25, 0x26, 0xd2 -> in.u32();
            case BR_TABLE -> {
                int targets = in.count(TARGETS_MAX, "targets in one br_table instruction");
                for (int i = 0; i <= targets; i++) {
                    in.u32();
                }
            }
            case CALL_INDIRECT -> {
                in.u32();
                in.u32();
            }
            case 0x1c -> in.skip(in.count(1, "types in one select instruction"));
            case 0x3f, MEMORY_GROW -> onlyMemory(in);
            case I32_CONST -> in.signed(NUMBER_32);
            case I64_CONST -> in.signed(NUMBER_64);
            case F32_CONST -> in.skip(Float.BYTES);
            case F64_CONST -> in.skip(Double.BYTES);
            case 0xd0 -> in.u8();
            default -> {
                if (opcode >= 0x28 && opcode <= 0x3e) {
                    // A memory access has an alignment and an offset.
                    if (in.u32() > 4) {
                        throw new ProgramRefused("it uses more than one memory, or 64-bit addresses:"
                                + " build it for wasm32-wasip1 with default features");
                    }
                    in.u32();
                } else if (!isPlain(opcode)) {
                    throw new ProgramRefused(unknown(opcode));
                }
            }
        }
    }

    private static void onlyMemory(WasmReader in) {
        if (in.u8() != 0) {
            throw new ProgramRefused("it uses more than one memory: build it for wasm32-wasip1 with default features");
        }
    }

    private static boolean isPlain(int opcode) {
        return opcode <= 0x01
                || opcode == RETURN
                || opcode == 0x1a
                || opcode == SELECT
                || (opcode >= 0x45 && opcode <= 0xc4)
                || opcode == 0xd1;
    }

    private static String unknown(int opcode) {
        return switch (opcode) {
            case 0x06, 0x07, 0x08, 0x09, 0x0a, 0x18, 0x19, 0x1f -> "it uses exceptions: build it with -fno-exceptions";
            case 0x12, 0x13, 0x14, 0x15 ->
                "it uses tail calls or typed references: build it without these features, such as -mtail-call";
            case 0xfb ->
                "it uses WebAssembly's garbage collection (WasmGC),"
                        + " which is not supported: use a compiler for wasm32-wasip1";
            case 0xfd -> "it uses vectors (SIMD), whose results may differ: build it without -msimd128";
            case 0xfe -> "it uses threads: build it without -pthread";
            default ->
                "it has an unknown instruction, 0x" + Integer.toHexString(opcode)
                        + ": build it for wasm32-wasip1 with default features";
        };
    }

    /**
     * Skips an instruction after the prefix {@link #PREFIX_FC}.
     *
     * @return its sub-opcode
     */
    static int skipPrefixed(WasmReader in) {
        int number = in.count(Integer.MAX_VALUE, "as an instruction");
        switch (number) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> {}
            case MEMORY_INIT -> {
                in.u32();
                onlyMemory(in);
            }
            case 9, 13, 15, 16, 17 -> in.u32();
            case 10 -> {
                onlyMemory(in);
                onlyMemory(in);
            }
            case 11 -> onlyMemory(in);
            case 12, 14 -> {
                in.u32();
                in.u32();
            }
            default ->
                throw new ProgramRefused("it has an unknown instruction, 0xfc " + number
                        + ": build it for wasm32-wasip1 with default features");
        }
        return number;
    }

    /** Tests for a bulk operation, whose element count is on top of the stack. */
    static boolean isBulk(int number) {
        return number == MEMORY_INIT || number == 10 || number == 11 || number == 12 || number == 14 || number == 17;
    }
}
