package dev.starling.internal.programs.wasm;

import static dev.starling.internal.programs.wasm.Modules.bytes;
import static dev.starling.internal.programs.wasm.Modules.joined;
import static dev.starling.internal.programs.wasm.Modules.number;
import static dev.starling.internal.programs.wasm.Modules.part;
import static dev.starling.internal.programs.wasm.Modules.program;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.starling.compute.ProgramRefused;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What no program may be, told before anything reads it that could be harmed. */
class ModuleValidatorTest {
    private static final int PAGES = 256;
    private static final int NOP = 0x01;
    private static final int I32 = 0x41;

    private static Modules with() {
        return new Modules().main(bytes(0), NOP);
    }

    private static byte[] many(int count, int... each) {
        byte[] all = new byte[count * each.length];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) each[i % each.length];
        }
        return all;
    }

    private static byte[] body(byte[] locals, byte[] instructions) {
        return joined(number(1), part(joined(locals, instructions, bytes(Instructions.END))));
    }

    private static byte[] program(byte[] locals, byte[] instructions) {
        return with().functions(bytes(1, 0), body(locals, instructions)).toBytes();
    }

    static Stream<Arguments> refused() {
        byte[] whole = Modules.program(NOP);
        return Stream.of(
                arguments("no module", bytes('M', 'Z', 0, 0, 0, 0, 0, 0), "not a WebAssembly module"),
                arguments("a component", bytes(0, 'a', 's', 'm', 0x0d, 0, 1, 0), "component"),
                arguments(
                        "more initial memory than allowed",
                        with().memory(joined(bytes(1, 0), number(32_000))).toBytes(),
                        "--memory 2000MiB"),
                arguments("nothing", bytes(), "not a WebAssembly module"),
                arguments("cut off", Arrays.copyOf(whole, whole.length - 4), "cut off"),
                arguments(
                        "data of 2 GB in 26 bytes",
                        with().data(joined(bytes(1, 1), number(0x7fff_ffff))).toBytes(),
                        "cut off"),
                arguments(
                        "a thousand million variables",
                        program(joined(bytes(1), number(1_000_000_000), bytes(0x7f)), bytes(NOP)),
                        "more than 1000 local variables"),
                arguments("a million blocks", program(bytes(0), many(1_000_000, 0x02, 0x40)), "nested blocks"),
                arguments(
                        "a jump to a million places",
                        program(bytes(0), joined(bytes(0x41, 0, 0x0e), number(1_000_000), many(1_000_001, 0))),
                        "targets in one br_table instruction"),
                arguments(
                        "a hundred thousand functions",
                        with().functions(
                                        joined(number(100_000), many(100_000, 0)),
                                        joined(number(100_000), many(100_000, 2, 0, 0x0b)))
                                .toBytes(),
                        "functions, more than the limit of 20000"),
                arguments(
                        "all memory at once",
                        with().memory(joined(bytes(1, 0), number(65_536))).toBytes(),
                        "pages of memory"),
                arguments(
                        "two memories",
                        with().memory(bytes(2, 0, 1, 0, 1)).toBytes(),
                        "memories, more than the limit of 1"),
                arguments("memory for threads", with().memory(bytes(1, 3, 1, 1)).toBytes(), "threads"),
                arguments(
                        "20 large tables",
                        with().table(joined(bytes(20), many(20, 0x70, 0, 1))).toBytes(),
                        "tables, more than the limit of 1"),
                arguments(
                        "a large table",
                        with().table(joined(bytes(1, 0x70, 0), number(10_000_000)))
                                .toBytes(),
                        "entries in its table"),
                arguments("something before the program", with().start(bytes(1)).toBytes(), "before its main function"),
                arguments("objects", with().types(bytes(1, 0x5f, 0)).toBytes(), "types other than functions"),
                arguments("vectors", Modules.program(0xfd, 0x0c), "vectors"),
                arguments("threads", Modules.program(0xfe, 0x03, 0), "threads"),
                arguments("exceptions", Modules.program(0x06, 0x40), "exceptions"),
                arguments("tail calls", Modules.program(0x12, 0), "tail calls"),
                arguments(
                        "more fuel for itself", Modules.program(0x42, 0, 0x24, 0), "variable that it does not declare"),
                arguments(
                        "more calls for itself", Modules.program(I32, 0, 0x24, 1), "variable that it does not declare"),
                arguments("a look at its fuel", Modules.program(0x20, 1, 0x1a), "variable that it does not declare"),
                arguments(
                        "a wrong count",
                        with().functions(bytes(2, 0, 0), body(bytes(0), bytes(NOP)))
                                .toBytes(),
                        "cut off"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void refused(String what, byte[] module, String why) {
        assertThatThrownBy(() -> ModuleValidator.instrument(module, PAGES))
                .isInstanceOf(ProgramRefused.class)
                .hasMessageContaining(why);
    }

    @Test
    void a_library_is_no_program() {
        byte[] library = Modules.program(NOP);
        int name = new String(library, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("_start");
        library[name] = 'x';
        assertThatThrownBy(() -> ModuleValidator.instrument(library, PAGES)).hasMessageContaining("no main function");
    }

    @Test
    void what_a_program_wants_from_elsewhere_is_named() {
        byte[] page = Modules.program(NOP);
        int name = new String(page, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("wasi_snap");
        page[name] = 'x';
        assertThatThrownBy(() -> ModuleValidator.instrument(page, PAGES))
                .hasMessageContaining("\"fd_write\" from \"xasi_snapshot_preview1\"");
    }

    @Test
    void memory_never_grows_beyond_the_limit() {
        byte[] passed = ModuleValidator.instrument(Modules.program(NOP), PAGES);
        assertThat(passed).containsSequence(bytes(5, 5, 1, 1, 1, 0x80, 2));
    }

    @Test
    void the_same_program_is_written_the_same() {
        byte[] program = Modules.program(0x03, 0x40, NOP, 0x0b);
        assertThat(ModuleValidator.instrument(program, PAGES)).isEqualTo(ModuleValidator.instrument(program, PAGES));
    }

    @Test
    void as_many_pieces_of_data_as_go_makes_pass() {
        byte[] data = joined(number(100_000), many(100_000, 1, 0));
        assertThat(ModuleValidator.instrument(with().data(data).toBytes(), PAGES))
                .endsWith(data);
    }
}
