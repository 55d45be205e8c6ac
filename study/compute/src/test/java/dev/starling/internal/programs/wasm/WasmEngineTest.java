package dev.starling.internal.programs.wasm;

import static dev.starling.internal.programs.wasm.Modules.bytes;
import static dev.starling.internal.programs.wasm.Modules.joined;
import static dev.starling.internal.programs.wasm.Modules.part;
import static dev.starling.internal.programs.wasm.Modules.program;
import static org.assertj.core.api.Assertions.assertThat;

import com.dylibso.chicory.wasm.types.MemoryLimits;
import dev.starling.compute.Outcome;
import dev.starling.compute.Outcome.Kind;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What programs do, and what becomes of those that mean harm. */
@Timeout(60)
class WasmEngineTest {
    private static final int FUEL = 20_000_000;
    private static final int LOOP = 0x03;
    private static final int NONE = 0x40;
    private static final int BR = 0x0c;
    private static final int END = 0x0b;
    private static final int CALL = 0x10;
    private static final int I32 = 0x41;
    private static final int DROP = 0x1a;

    /** Writes 8 bytes of the memory, from 16 on: the vector stands at 0. */
    private static final int[] WRITE_8 = {
        I32, 0, I32, 16, 0x36, 2, 0, I32, 4, I32, 8, 0x36, 2, 0, I32, 1, I32, 0, I32, 1, I32, 12, CALL, 0, DROP
    };

    /** On a stack as large as the one that programs have. */
    private static Outcome run(byte[] module) {
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        Thread program = new Thread(
                null,
                () -> outcome.set(
                        new WasmEngine(ModuleValidator.instrument(module, 256)).run(new byte[0], FUEL, 1_000)),
                "program",
                64L << 20);
        program.start();
        try {
            program.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return outcome.get();
    }

    private static int[] then(int[] first, int... second) {
        int[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        return all;
    }

    @Test
    void a_loop_without_end_runs_out_of_fuel_each_time_at_the_same_step() {
        WasmEngine engine = new WasmEngine(ModuleValidator.instrument(program(LOOP, NONE, BR, 0, END), 1));
        Outcome first = engine.run(new byte[0], FUEL, 0);
        assertThat(first.kind()).isEqualTo(Kind.OUT_OF_FUEL);
        assertThat(engine.run(new byte[0], FUEL, 0).fuel()).isEqualTo(first.fuel());
    }

    @Test
    void functions_that_each_call_the_next_twice_run_out_of_fuel() {
        int count = 60;
        byte[] types = new byte[count];
        byte[][] bodies = new byte[count + 1][];
        bodies[0] = bytes(count);
        for (int i = 0; i < count; i++) {
            // Function i has the number i + 1, since one is imported.
            int next = i + 2;
            bodies[i + 1] = part(i < count - 1 ? bytes(0, CALL, next, CALL, next, END) : bytes(0, END));
        }
        assertThat(run(new Modules()
                                .functions(joined(bytes(count), types), joined(bodies))
                                .toBytes())
                        .kind())
                .isEqualTo(Kind.OUT_OF_FUEL);
    }

    @Test
    void filling_memory_costs_as_much_as_there_is_to_fill() {
        // 65,536 bytes each time, one instruction.
        Outcome filled = run(program(LOOP, NONE, I32, 0, I32, 7, I32, 0x80, 0x80, 4, 0xfc, 11, 0, BR, 0, END));
        assertThat(filled.kind()).isEqualTo(Kind.OUT_OF_FUEL);
    }

    @Test
    void calls_within_calls_end_at_the_same_depth_everywhere() {
        Outcome deep = run(program(CALL, 1));
        assertThat(deep.kind()).isEqualTo(Kind.TOO_DEEP);
        assertThat(run(program(CALL, 1)).fuel()).isEqualTo(deep.fuel());
    }

    @Test
    void each_nan_is_the_same_whatever_it_came_from() {
        // At 16: NaN with a payload + 1.
        Outcome nan = run(program(then(
                then(
                        new int[] {I32, 16, 0x44},
                        0x39,
                        0x30,
                        0,
                        0,
                        0,
                        0,
                        0xf4,
                        0xff,
                        0x44,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0xf0,
                        0x3f,
                        0xa0,
                        0x39,
                        3,
                        0),
                WRITE_8)));
        assertThat(nan.output()).isEqualTo(bytes(0, 0, 0, 0, 0, 0, 0xf8, 0x7f));
    }

    @Test
    void a_number_stays_what_it_is() {
        Outcome half = run(program(then(
                then(
                        new int[] {I32, 16, 0x44},
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0xf0,
                        0x3f,
                        0x44,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0x40,
                        0xa3,
                        0x39,
                        3,
                        0),
                WRITE_8)));
        assertThat(half.output()).isEqualTo(bytes(0, 0, 0, 0, 0, 0, 0xe0, 0x3f));
    }

    @Test
    void memory_beyond_the_limit_is_not_there() {
        // Grows by 256 pages, which would be 257: writes −1.
        Outcome refused = run(program(then(new int[] {I32, 16, I32, 0x80, 2, 0x40, 0, 0x36, 2, 0}, WRITE_8)));
        assertThat(refused.output()).startsWith(0xff, 0xff, 0xff, 0xff);
        assertThat(run(program(I32, 0, 0x28, 2, 0x80, 0x80, 4, DROP)).kind()).isEqualTo(Kind.FAULT);
    }

    @Test
    void who_writes_without_end_is_stopped() {
        int[] loop = then(new int[] {LOOP, NONE}, then(WRITE_8, BR, 0, END));
        assertThat(run(program(loop)).kind()).isEqualTo(Kind.TOO_LONG);
    }

    @Test
    void a_function_returns_what_it_returned_before() {
        // Function 2 gives 7 out of two blocks, and calls function 3, so that its calls are counted.
        byte[] seven = part(bytes(0, CALL, 3, 0x02, NONE, LOOP, NONE, I32, 7, 0x0f, END, END, I32, 9, END));
        byte[] main = part(joined(bytes(0, I32, 16, I32, 5, CALL, 2, 0x36, 2, 0), bytes(WRITE_8), bytes(END)));
        Outcome returned = run(new Modules()
                .functions(bytes(3, 0, 1, 0), joined(bytes(3), main, seven, part(bytes(0, END))))
                .toBytes());
        assertThat(returned.output()).startsWith(7, 0, 0, 0);
    }

    @Test
    void whoever_says_less_than_nothing_gains_no_steps() {
        // fd_write to stderr of −8 bytes, for ever.
        int[] less = {
            I32, 0, I32, 16, 0x36, 2, 0, I32, 4, I32, 0x78, 0x36, 2, 0, I32, 2, I32, 0, I32, 1, I32, 12, CALL, 0, DROP
        };
        Outcome said = run(program(then(new int[] {LOOP, NONE}, then(less, BR, 0, END))));
        assertThat(said.kind()).isNotEqualTo(Kind.ENDED);
        assertThat(said.fuel()).isBetween(1L, (long) FUEL);
    }

    @Test
    void of_what_a_program_says_the_end_is_kept() {
        // 30,000 times 8 bytes, then 8 others.
        int[] counted = {0x20, 0, I32, 1, 0x6a, 0x22, 0, I32, 0xb0, 0xea, 1, 0x48, 0x0d, 0, END};
        int[] eight = WRITE_8.clone();
        eight[15] = 2;
        int[] last = {I32, 16, I32, 0xe1, 0, 0x36, 2, 0};
        Outcome said = run(program(
                bytes(1, 1, 0x7f), then(then(new int[] {LOOP, NONE}, then(eight, counted)), then(last, eight))));
        assertThat(said.kind()).isEqualTo(Kind.ENDED);
        assertThat(said.message()).hasSize(64 << 10).endsWith("a\0\0\0\0\0\0\0");
    }

    @Test
    void calls_that_take_all_the_stack_have_no_result_that_others_could_be_compared_with() {
        // 1,000 variables, all needed after the call: how deep they fit depends on what is compiled by then.
        byte[] variables = joined(bytes(1), Modules.number(1000), bytes(0x7e));
        WasmWriter instructions = new WasmWriter();
        instructions.all(CALL, 1);
        for (int i = 0; i < 1000; i++) {
            instructions.u8(0x20).u32(i).all(DROP);
        }
        byte[] body = part(joined(variables, instructions.toArray(), bytes(END)));
        Outcome deep =
                run(new Modules().functions(bytes(1, 0), joined(bytes(1), body)).toBytes());
        assertThat(deep.kind()).isIn(Kind.TOO_DEEP, Kind.GONE);
    }

    @Test
    @Tag("slow")
    void a_table_never_has_more_entries_than_the_limit() {
        // Grows by 100,000 entries at once, which is one too many: −1; then by 1, again and again.
        byte[] table = bytes(1, 0x70, 0, 1);
        int[] grow = {I32, 16, 0xd0, 0x70, I32, 0xa0, 0x8d, 6, 0xfc, 15, 0, 0x36, 2, 0};
        Outcome refused = run(
                new Modules().main(bytes(0), then(grow, WRITE_8)).table(table).toBytes());
        assertThat(refused.output()).startsWith(0xff, 0xff, 0xff, 0xff);
        int[] more = {LOOP, NONE, 0xd0, 0x70, I32, 1, 0xfc, 15, 0, DROP, BR, 0, END};
        assertThat(run(new Modules().main(bytes(0), more).table(table).toBytes())
                        .kind())
                .isEqualTo(Kind.OUT_OF_FUEL);
    }

    @Test
    void room_for_later_growth_is_not_memory_yet() {
        int[] threePages = {I32, 1, 0x40, 0, DROP, I32, 1, 0x40, 0, DROP};
        // The last four bytes, then one byte further.
        assertThat(run(program(then(threePages, I32, 0, 0x28, 2, 0xfc, 0xff, 11, DROP)))
                        .kind())
                .isEqualTo(Kind.ENDED);
        assertThat(run(program(then(threePages, I32, 1, 0x28, 2, 0xfc, 0xff, 11, DROP)))
                        .kind())
                .isEqualTo(Kind.FAULT);
    }

    @Test
    void input_and_output_can_be_waited_for_and_looked_at_and_are_no_terminals() {
        for (String name : new String[] {"poll_oneoff", "fd_filestat_get", "fd_fdstat_get"}) {
            // Has a fault unless the answer and the first byte that was written are 0.
            int[] ask = {I32, 0, I32, 56, I32, 1, I32, 48, CALL, 0, I32, 56, 0x2d, 0, 0, 0x72, 0x04, NONE, 0, END};
            assertThat(run(new Modules().imports(name).main(bytes(0), ask).toBytes())
                            .kind())
                    .as(name)
                    .isEqualTo(Kind.ENDED);
        }
    }

    @Test
    void sleeping_moves_the_clock_to_the_first_alarm() {
        ProgramClock clock = new ProgramClock();
        long before = clock.nowNs();
        ArrayMemory memory = new ArrayMemory(new MemoryLimits(1, 1));
        // One in 900 ns, and one with the mark 7 at a fixed time.
        memory.writeLong(24, 900);
        memory.writeLong(48, 7);
        memory.writeLong(48 + 24, before + 500);
        memory.writeByte(48 + 40, (byte) 1);
        assertThat(clock.poll(memory, 0, 200, 2)).isOne();
        assertThat(memory.readLong(200)).isEqualTo(7);
        assertThat(clock.poll(memory, 0, 200, 1)).isOne();
        assertThat(clock.nowNs() - before).isEqualTo(1_400);
    }
}
