package dev.starling.internal.programs.wasm;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Programs made byte by byte, since no assembler would write some of them. */
public final class Modules {
    /** Types: 0 is () → (), 1 is (i32) → i32, 2 is the one of {@code fd_write}. */
    private static final byte[] TYPES =
            bytes(3, 0x60, 0, 0, 0x60, 1, 0x7f, 1, 0x7f, 0x60, 4, 0x7f, 0x7f, 0x7f, 0x7f, 1, 0x7f);

    private byte[] types = TYPES;
    private byte[] memory = bytes(1, 0, 1);
    private byte[] data = bytes(0);
    private byte[] table;
    private byte[] globals = bytes(0);
    private byte[] start;
    private byte[] functions = bytes(1, 0);
    private byte[] code;
    private String imported = "fd_write";

    public static byte[] bytes(int... values) {
        byte[] all = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            all[i] = (byte) values[i];
        }
        return all;
    }

    public static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    public static byte[] number(long value) {
        WasmWriter out = new WasmWriter();
        out.u32(value);
        return out.toArray();
    }

    /** A part with its length before it. */
    public static byte[] part(byte[] content) {
        return joined(number(content.length), content);
    }

    /** One function of type 0, which is the program; {@code locals} come before its instructions. */
    static byte[] program(byte[] locals, int... instructions) {
        return new Modules().main(locals, instructions).toBytes();
    }

    public static byte[] program(int... instructions) {
        return program(bytes(0), instructions);
    }

    public Modules main(byte[] locals, int... instructions) {
        code = joined(number(1), part(joined(locals, bytes(instructions), bytes(Instructions.END))));
        return this;
    }

    /** Function 0 is this one of WASI, with four parameters. */
    Modules imports(String name) {
        imported = name;
        return this;
    }

    Modules types(byte[] all) {
        types = all;
        return this;
    }

    Modules memory(byte[] all) {
        memory = all;
        return this;
    }

    public Modules data(byte[] all) {
        data = all;
        return this;
    }

    Modules table(byte[] all) {
        table = all;
        return this;
    }

    Modules globals(byte[] all) {
        globals = all;
        return this;
    }

    Modules start(byte[] all) {
        start = all;
        return this;
    }

    /** Functions with their types and bodies, each a part. */
    public Modules functions(byte[] typesOf, byte[] bodies) {
        functions = typesOf;
        code = bodies;
        return this;
    }

    public byte[] toBytes() {
        byte[] wasi = text("wasi_snapshot_preview1");
        byte[] imports = joined(number(1), wasi, text(imported), bytes(0, 2));
        // The imported function is number 0.
        byte[] exports = joined(number(1), text("_start"), bytes(0, 1));
        return joined(
                bytes(0, 'a', 's', 'm', 1, 0, 0, 0),
                section(1, types),
                section(2, imports),
                section(3, functions),
                table == null ? bytes() : section(4, table),
                section(5, memory),
                section(6, globals),
                section(7, exports),
                start == null ? bytes() : section(8, start),
                section(10, code),
                section(11, data));
    }

    private static byte[] text(String name) {
        return part(name.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] section(int id, byte[] content) {
        return joined(bytes(id), part(content));
    }
}
