package dev.starling.compute;

import static dev.starling.internal.programs.wasm.Modules.bytes;
import static dev.starling.internal.programs.wasm.Modules.joined;
import static dev.starling.internal.programs.wasm.Modules.part;
import static dev.starling.internal.programs.wasm.Modules.program;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.compute.Outcome.Kind;
import dev.starling.internal.programs.wasm.EngineMain;
import dev.starling.internal.programs.wasm.ModuleValidator;
import dev.starling.internal.programs.wasm.Modules;
import dev.starling.testing.Eventually;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The process of a program, whose end nobody has to wait for. */
@Timeout(300) // Worker processes run at low priority, so other load slows them severely.
class WorkerTest {
    private static final byte[] FOR_EVER = program(0x03, 0x40, 0x0c, 0, 0x0b);
    private static final Limits ENDLESS = new Limits(Long.MAX_VALUE, 1 << 20, 100, Duration.ofDays(1));

    @Test
    void one_result_after_another_comes_from_the_same_process() {
        try (Worker worker = Worker.of(program(0x01), ENDLESS)) {
            Outcome first = worker.run(new byte[0]);
            assertThat(first.isDone()).as(first.message()).isTrue();
            assertThat(worker.run(new byte[9]).fuel()).isEqualTo(first.fuel());
        }
    }

    @Test
    @Tag("system")
    void whoever_takes_too_long_is_killed_and_the_next_run_has_another_process() {
        Limits second = new Limits(Long.MAX_VALUE, 1 << 20, 100, Duration.ofSeconds(1));
        try (Worker worker = Worker.of(FOR_EVER, second)) {
            assertThat(worker.run(new byte[0]).kind()).isEqualTo(Kind.LATE);
            assertThat(worker.run(new byte[0]).message()).isEqualTo("it took longer than 1 s");
        }
    }

    @Test
    @Tag("system")
    void what_is_not_compiled_in_time_is_not_waited_for() {
        try (Worker worker = Worker.of(program(0x01), ENDLESS, Duration.ofMillis(1))) {
            assertThat(worker.run(new byte[0]).kind()).isEqualTo(Kind.LATE);
        }
    }

    @Test
    @Tag("system")
    void closing_ends_what_runs_and_nothing_begins_afterwards() throws InterruptedException {
        Worker worker = Worker.of(FOR_EVER, ENDLESS);
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        List<ProcessHandle> before = ProcessHandle.current().children().toList();
        Thread runs = Thread.ofVirtual().start(() -> outcome.set(worker.run(new byte[0])));
        Eventually.holds(
                Duration.ofSeconds(90),
                () -> ProcessHandle.current()
                        .children()
                        .filter(child -> !before.contains(child))
                        .flatMap(child -> child.info().totalCpuDuration().stream())
                        .anyMatch(used -> used.toMillis() >= 500));
        worker.close();
        assertThat(runs.join(Duration.ofSeconds(30))).isTrue();
        assertThat(outcome.get().kind()).isEqualTo(Kind.GONE);
        assertThat(worker.run(new byte[0]).message()).isEqualTo("its process was stopped before it ran");
    }

    @Test
    @Tag("system")
    void a_process_ends_in_the_middle_of_a_run_when_whoever_began_it_is_gone()
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        EngineMain.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (DataOutputStream to = new DataOutputStream(process.getOutputStream());
                DataInputStream from = new DataInputStream(process.getInputStream())) {
            byte[] passed = ModuleValidator.instrument(FOR_EVER, 1);
            to.writeInt(passed.length);
            to.write(passed);
            to.flush();
            assertThat(from.readUTF()).isEmpty();
            to.writeLong(Long.MAX_VALUE);
            to.writeInt(0);
            to.writeInt(0);
            to.flush();
            assertThat(process.waitFor(1, TimeUnit.SECONDS)).as("it runs").isFalse();
            process.getOutputStream().close();
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Tag("system")
    void a_program_gets_all_the_memory_that_it_may_have_and_no_more() {
        // Grows by 1 page until it is refused, and ends.
        byte[] greedy = program(0x03, 0x40, 0x41, 1, 0x40, 0, 0x41, 0, 0x4e, 0x0d, 0, 0x0b);
        Limits much = new Limits(1L << 40, 64 << 20, 16 << 20, Duration.ofMinutes(1));
        try (Worker worker = Worker.of(greedy, much)) {
            Outcome all = worker.run(new byte[0]);
            assertThat(all.kind()).as(all.message()).isEqualTo(Kind.ENDED);
            // Growing costs 20,000 steps a time, and 1023 times there is a page more.
            assertThat(all.fuel()).isBetween(1024 * 20_000L, 1025 * 20_000L);
        }
    }

    @Test
    @Tag("system")
    void a_process_without_enough_memory_gives_no_answer_and_the_next_run_has_another() {
        try (Worker worker = Worker.of(program(0x01), ENDLESS)) {
            Outcome none = worker.run(new byte[200 << 20]);
            assertThat(none.kind()).isEqualTo(Kind.GONE);
            assertThat(none.message()).isEqualTo("its process had too little memory");
            assertThat(worker.run(new byte[0]).isDone()).isTrue();
        }
    }

    private static byte[] many(int count, byte[] body) {
        byte[][] bodies = new byte[count + 1][];
        bodies[0] = Modules.number(count);
        Arrays.fill(bodies, 1, count + 1, part(body));
        return new Modules()
                .functions(joined(Modules.number(count), new byte[count]), joined(bodies))
                .toBytes();
    }

    @Test
    @Tag("large")
    void as_many_functions_as_the_gate_lets_through_end_in_time_whatever_becomes_of_them() {
        byte[] variables = joined(bytes(1), Modules.number(1000), bytes(0x7e, 0x0b));
        for (byte[] body : new byte[][] {bytes(0, 0x0b), variables}) {
            try (Worker worker = Worker.of(many(20_000, body), ENDLESS, Duration.ofSeconds(40))) {
                assertThat(worker.run(new byte[0]).kind()).isIn(Kind.ENDED, Kind.LATE, Kind.GONE);
            }
        }
    }

    @Test
    @Tag("system")
    void a_function_that_java_cannot_have_is_interpreted_and_takes_its_fuel() {
        byte[] nothing = new byte[200_000];
        // i32.const 0, drop
        for (int i = 0; i < nothing.length - 2; i += 3) {
            nothing[i] = 0x41;
            nothing[i + 2] = 0x1a;
        }
        Arrays.fill(nothing, nothing.length - 2, nothing.length, (byte) 0x01);
        try (Worker worker = Worker.of(many(1, joined(bytes(0), nothing, bytes(0x0b))), ENDLESS)) {
            Outcome slow = worker.run(new byte[0]);
            assertThat(slow.isDone()).as(slow.message()).isTrue();
            assertThat(slow.fuel()).isEqualTo(2 * 66_666 + 3);
        }
    }

    @Test
    @Tag("system")
    void a_program_whose_data_lies_outside_its_memory_is_refused() {
        byte[] outside = new Modules()
                .main(bytes(0))
                .data(bytes(1, 0, 0x41, 0x80, 0x80, 4, 0x0b, 1, 7))
                .toBytes();
        try (Worker worker = Worker.of(outside, ENDLESS)) {
            Outcome refused = worker.run(new byte[0]);
            assertThat(refused.kind()).as(refused.message()).isEqualTo(Kind.REFUSED);
            assertThat(worker.run(new byte[0]).message()).as("the same reason").isEqualTo(refused.message());
        }
    }
}
