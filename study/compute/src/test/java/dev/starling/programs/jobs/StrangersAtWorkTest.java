package dev.starling.programs.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.internal.programs.work.WorkMessage;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a volunteer or a submitter may say that no honest one does, and what becomes of it. */
@Timeout(60)
class StrangersAtWorkTest {
    private static final byte[] PROGRAM = {1, 2, 3};
    private static final Duration LONG = Duration.ofHours(1);

    private final World world = SimulatedWorld.seeded(5);
    private final AtomicInteger open = new AtomicInteger();

    @AfterEach
    void close() {
        world.close();
    }

    /** Says what it was given, after a second. */
    private final class Echo implements Programs {
        @Override
        public Running open(byte[] program, Limits limits) {
            assertThat(program).isEqualTo(PROGRAM);
            open.incrementAndGet();
            return new Running() {
                private boolean closed;

                @Override
                public Outcome run(byte[] input) {
                    world.sleep(Duration.ofSeconds(1));
                    if (closed) {
                        return new Outcome(Outcome.Kind.GONE, -1, 0, new byte[0], "it was ended");
                    }
                    return new Outcome(Outcome.Kind.ENDED, 0, limits.fuel(), input, "");
                }

                @Override
                public Running duplicate() {
                    return open(program, limits);
                }

                @Override
                public void close() {
                    if (!closed) {
                        closed = true;
                        open.decrementAndGet();
                    }
                }
            };
        }
    }

    private record Numbers(int count, String version, Map<Integer, String> results) implements JobUnits {
        @Override
        public byte[] input(int unit) {
            return Bytes.utf8(version + unit).toArray();
        }

        @Override
        public void settled(SettledUnit unit) {
            results.put(unit.unit(), Bytes.wrap(unit.outcome().output()).text());
        }

        @Override
        public void reopened(int unit) {
            results.remove(unit);
        }

        @Override
        public void abandoned(int unit, String reason) {
            results.put(unit, reason);
        }
    }

    private Peer peer(Peer... known) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/0");
            for (Peer other : known) {
                options.bootstrap(other.addresses().getFirst().toString());
            }
        });
    }

    private static void say(Stream stream, WorkFrame frame) {
        byte[] bytes = WorkCodec.encode(frame);
        stream.write(ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array());
    }

    private static WorkFrame read(Stream stream) {
        return WorkCodec.decode(
                stream.readExactly(ByteBuffer.wrap(stream.readExactly(4)).getInt()));
    }

    private static Outcome outcome(String text) {
        return new Outcome(Outcome.Kind.ENDED, 0, 1, Bytes.utf8(text).toArray(), "");
    }

    private Stream toJob(Peer boss) {
        Peer stranger = peer(boss);
        Stream stream =
                stranger.open(stranger.connect(boss.addresses().getFirst()).remote(), Jobs.PROTOCOL);
        assertThat(read(stream)).isInstanceOf(WorkFrame.Begin.class);
        return stream;
    }

    @Test
    void who_wants_the_program_again_and_again_or_has_units_that_do_not_exist_is_sent_away() {
        Peer boss = peer();
        Numbers numbers = new Numbers(1000, "", new ConcurrentHashMap<>());
        try (Jobs jobs = Jobs.on(boss, JobAccess.OPEN, new Echo())) {
            Job job = jobs.submit(PROGRAM, numbers, JobOptions.of("echo").cores(1));
            Stream greedy = toJob(boss);
            say(greedy, new WorkFrame.ProgramRequest());
            assertThat(read(greedy)).isEqualTo(new WorkFrame.Program(Bytes.of(PROGRAM)));
            say(greedy, new WorkFrame.ProgramRequest());
            assertThatThrownBy(() -> read(greedy)).isInstanceOf(PeerException.class);
            Stream inventive = toJob(boss);
            say(inventive, new WorkFrame.Result(1000, outcome("much")));
            assertThatThrownBy(() -> read(inventive)).isInstanceOf(PeerException.class);
            Stream unasked = toJob(boss);
            say(unasked, new WorkFrame.Result(999, outcome("lie")));
            assertThat(read(unasked)).isEqualTo(new WorkFrame.Control(new WorkMessage.Thanks(999, 0)));
            assertThat(job.status().workers()).noneMatch(JobStatus.WorkerStatus::banned);
            assertThat(numbers.results).doesNotContainValue("lie");
        }
    }

    @Test
    void a_job_that_wants_more_than_is_lent_is_refused_and_said_once() {
        Peer boss = peer();
        List<VolunteerJob> news = new CopyOnWriteArrayList<>();
        boss.handle(Jobs.PROTOCOL, stream -> {
            say(
                    stream,
                    new WorkFrame.Begin(
                            "greedy",
                            Job.digest(PROGRAM),
                            1,
                            new Limits(Long.MAX_VALUE, 1 << 20, Integer.MAX_VALUE, LONG),
                            ""));
            stream.readAll(1000);
        });
        try (Volunteer volunteer = Volunteer.on(
                peer(boss),
                JobAccess.OPEN,
                new Echo(),
                VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30).time(LONG),
                news::add)) {
            world.sleep(Duration.ofMinutes(2));
            assertThat(volunteer.runningUnits()).isZero();
            assertThat(news).hasSize(1);
            assertThat(news.getFirst().refused())
                    .isEqualTo("it needs results of up to 2047 MiB, but at most 16 MiB can be sent");
        }
    }

    @Test
    @Tag("slow")
    void inputs_without_end_are_given_back_and_not_kept() {
        Peer boss = peer();
        List<WorkMessage> heard = new CopyOnWriteArrayList<>();
        int large = 4 << 20;
        boss.handle(Jobs.PROTOCOL, stream -> {
            say(stream, new WorkFrame.Begin("echo", Job.digest(PROGRAM), 100, Limits.DEFAULT, ""));
            assertThat(read(stream)).isInstanceOf(WorkFrame.ProgramRequest.class);
            say(stream, new WorkFrame.Program(Bytes.of(PROGRAM)));
            for (int unit = 0; unit < 30; unit++) {
                say(stream, new WorkFrame.Lease(unit, Bytes.wrap(new byte[large])));
            }
            while (true) {
                if (read(stream) instanceof WorkFrame.Control said) {
                    heard.add(said.message());
                }
            }
        });
        try (Volunteer volunteer = Volunteer.on(
                peer(boss),
                JobAccess.OPEN,
                new Echo(),
                VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30).time(LONG),
                news -> {})) {
            world.sleep(Duration.ofSeconds(30));
            assertThat(volunteer.jobs()).hasSize(1);
            assertThat(heard.stream().filter(WorkMessage.Return.class::isInstance))
                    .as("64 MiB wait, and those that are begun make room")
                    .hasSizeBetween(1, 30 - 16)
                    .allMatch(back -> ((WorkMessage.Return) back).why() == WorkMessage.Why.BUSY);
        }
    }

    @Test
    void after_a_job_no_process_of_it_is_left_and_the_next_one_is_not_taken_for_it() {
        Peer boss = peer();
        List<VolunteerJob> news = new ArrayList<>();
        Volunteer volunteer = Volunteer.on(
                peer(boss),
                JobAccess.OPEN,
                new Echo(),
                VolunteerOptions.DEFAULT.cores(2).memoryBytes(1 << 30).time(LONG),
                news::add);
        try (Jobs jobs = Jobs.on(boss, JobAccess.OPEN, new Echo())) {
            for (String edition : List.of("first ", "second ")) {
                Numbers numbers = new Numbers(20, edition, new ConcurrentHashMap<>());
                Limits limits = new Limits(edition.length(), 1 << 20, 1000, LONG);
                try (Job job = jobs.submit(
                        PROGRAM, numbers, JobOptions.of("echo").limits(limits).cores(1))) {
                    assertThat(job.await(LONG)).isTrue();
                    assertThat(numbers.results)
                            .hasSize(20)
                            .allSatisfy((unit, result) -> assertThat(result).isEqualTo(edition + unit));
                    assertThat(job.status().workers()).hasSize(2).noneMatch(JobStatus.WorkerStatus::banned);
                }
                world.sleep(Duration.ofSeconds(10));
                assertThat(open).as("places where programs run").hasValue(0);
            }
        }
        assertThat(volunteer.jobs()).hasSize(2).allMatch(one -> one.done() > 0);
        volunteer.close();
    }
}
