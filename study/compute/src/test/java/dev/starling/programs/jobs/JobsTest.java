package dev.starling.programs.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.internal.programs.jobs.JobSnapshot;
import dev.starling.internal.programs.work.JobMachine.Stage;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Peers that compute for one of them, in both worlds; what they run is made up. */
@Timeout(120)
class JobsTest {
    private static final byte[] PROGRAM = {1, 2, 3};

    /** Squares the number that it is given, or does something else. */
    private record Squares(World world, Duration takes, IntUnaryOperator answer) implements Programs {
        @Override
        public Running open(byte[] program, Limits limits) {
            assertThat(program).isEqualTo(PROGRAM);
            return new Running() {
                @Override
                public Outcome run(byte[] input) {
                    world.sleep(takes);
                    int number = Integer.parseInt(Bytes.wrap(input).text());
                    byte[] output = Bytes.utf8(String.valueOf(answer.applyAsInt(number)))
                            .toArray();
                    return new Outcome(Outcome.Kind.ENDED, 0, number, output, "");
                }

                @Override
                public Running duplicate() {
                    return this;
                }

                @Override
                public void close() {}
            };
        }
    }

    /** Numbers from 0 on, and what they came to. */
    private static final class Numbers implements JobUnits {
        private final int count;
        final Map<Integer, String> results = new ConcurrentSkipListMap<>();
        final Map<Integer, List<String>> by = new ConcurrentHashMap<>();
        final List<String> caught = new ArrayList<>();
        final List<Map.Entry<Integer, String>> notes = new ArrayList<>();

        Numbers(int count) {
            this.count = count;
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public String version() {
            return "";
        }

        @Override
        public byte[] input(int unit) throws IOException {
            if (unit == 13) {
                throw new IOException("thirteen is missing");
            }
            return Bytes.utf8(String.valueOf(unit)).toArray();
        }

        @Override
        public void settled(SettledUnit unit) {
            results.put(unit.unit(), Bytes.wrap(unit.outcome().output()).text());
            by.put(unit.unit(), unit.workers());
        }

        @Override
        public void unsettled(int unit, String note) {
            notes.add(Map.entry(unit, note));
        }

        @Override
        public void reopened(int unit) {
            results.remove(unit);
        }

        @Override
        public void abandoned(int unit, String reason) {
            results.put(unit, reason);
        }

        @Override
        public void banned(String worker) {
            caught.add(worker);
        }

        void areRight() {
            assertThat(results).hasSize(count);
            results.forEach((unit, result) ->
                    assertThat(result).isEqualTo(unit == 13 ? "thirteen is missing" : String.valueOf(unit * unit)));
        }
    }

    private static Peer peer(World world, List<Peer> known) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/" + (world instanceof RealWorld ? "127.0.0.1" : "0.0.0.0") + "/tcp/0");
            known.forEach(
                    other -> options.bootstrap(other.addresses().getFirst().toString()));
        });
    }

    private static void seen(Job job) {
        JobSnapshot picture = job.snapshot(30).orElseThrow();
        assertThat(picture.each()).isEqualTo(10);
        assertThat(picture.stages()).hasSize(30).containsOnly(Stage.DONE, Stage.GIVEN_UP);
        assertThat(picture.stages().get(1)).as("thirteen is among these").isEqualTo(Stage.GIVEN_UP);
        assertThat(picture.held()).isEmpty();
        assertThat(picture.incidents())
                .contains(new JobSnapshot.Incident(JobSnapshot.IncidentKind.GIVEN_UP, 13, ""))
                .anyMatch(one -> one.what() == JobSnapshot.IncidentKind.CAUGHT);
        assertThat(job.unitDetails(13).orElseThrow().problem()).isEqualTo("thirteen is missing");
        assertThat(job.unitDetails(14).orElseThrow().answers())
                .anyMatch(said -> said.accepted().orElse(false));
    }

    /**
     * Holds back every result until all five workers have a unit, so that the job cannot end before a slow worker has joined. The wait is
     * limited, so that a worker without a unit fails an assertion instead of blocking the job.
     */
    private record StartingLine(World world, Set<String> started, Duration opensAt) {
        Squares worker(String name, Duration takes, IntUnaryOperator answer) {
            return new Squares(world, takes, number -> {
                started.add(name);
                while (started.size() < 5 && world.elapsed().compareTo(opensAt) < 0) {
                    world.sleep(Duration.ofMillis(5));
                }
                return answer.applyAsInt(number);
            });
        }

        Squares honest(String name) {
            return worker(name, Duration.ofMillis(20), number -> number * number);
        }
    }

    private static void helped(World world) {
        Peer boss = peer(world, List.of());
        Duration opensAt = world.elapsed().plusSeconds(10);
        StartingLine line = new StartingLine(world, ConcurrentHashMap.newKeySet(), opensAt);
        // Who asked before the job had begun would pause for longer than it takes.
        List<Peer> lent = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            lent.add(peer(world, List.of(boss)));
            lent.getLast().connect(boss.addresses(), Duration.ofSeconds(20));
        }
        Numbers numbers = new Numbers(300);
        Jobs jobs = Jobs.on(boss, JobAccess.withSecret("nest"), line.honest("owner"));
        Job job = jobs.submit(PROGRAM, numbers, JobOptions.of("squares").cores(1));
        List<Volunteer> volunteers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Squares honest = line.honest("volunteer " + i);
            volunteers.add(Volunteer.on(
                    lent.get(i),
                    JobAccess.withSecret("nest"),
                    honest,
                    VolunteerOptions.DEFAULT.cores(2).memoryBytes(1 << 30),
                    news -> {}));
        }
        Volunteer liar = Volunteer.on(
                lent.getLast(),
                JobAccess.withSecret("nest"),
                line.worker("liar", Duration.ofMillis(5), number -> 7),
                VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30),
                news -> {});
        assertThat(job.await(Duration.ofSeconds(90))).as("%s", job.status()).isTrue();
        numbers.areRight();
        seen(job);
        assertThat(numbers.caught).hasSize(1);
        assertThat(job.status().workers()).hasSize(5);
        assertThat(volunteers)
                .allSatisfy(one -> assertThat(one.jobs().getFirst().done()).isPositive());
        assertThat(liar.jobs().getFirst().credit()).isZero();
        jobs.close();
        volunteers.forEach(Volunteer::close);
        liar.close();
    }

    @Test
    void a_volunteer_finds_a_job_that_began_after_the_two_peers_connected() {
        try (World world = SimulatedWorld.seeded(3)) {
            Peer submitter = peer(world, List.of());
            Peer worker = peer(world, List.of(submitter));
            worker.connect(submitter.addresses(), Duration.ofSeconds(20));
            world.sleep(Duration.ofSeconds(5));
            Squares squares = new Squares(world, Duration.ofMillis(20), number -> number * number);
            try (Jobs jobs = Jobs.on(submitter, JobAccess.withSecret("nest"), squares)) {
                Numbers numbers = new Numbers(5);
                Job job = jobs.submit(
                        PROGRAM, numbers, JobOptions.of("squares").cores(0).quorum(1));
                // The identify push that announces the job protocol arrives before the volunteer exists.
                world.sleep(Duration.ofSeconds(5));
                VolunteerOptions options = VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30);
                try (Volunteer _ = Volunteer.on(worker, JobAccess.withSecret("nest"), squares, options, news -> {})) {
                    assertThat(job.await(Duration.ofSeconds(10))).isTrue();
                }
                numbers.areRight();
            }
        }
    }

    @Test
    @Tag("system")
    void volunteers_compute_and_who_lies_is_caught() {
        try (World world = RealWorld.open()) {
            helped(world);
        }
    }

    @Test
    void the_same_in_the_simulated_world() {
        try (World world = SimulatedWorld.seeded(3)) {
            helped(world);
        }
    }

    @Test
    @Tag("system")
    void alone_it_is_done_as_well() {
        try (World world = RealWorld.open()) {
            Numbers numbers = new Numbers(50);
            Squares squares = new Squares(world, Duration.ZERO, number -> number * number);
            try (Jobs jobs = Jobs.on(peer(world, List.of()), JobAccess.withSecret("nest"), squares)) {
                Job job =
                        jobs.prepare(PROGRAM, numbers, JobOptions.of("squares").cores(2));
                job.restoreSettled(4, "", List.of(Job.OWN));
                numbers.results.put(4, "16");
                job.begin();
                assertThat(job.await(Duration.ofSeconds(20)))
                        .as("%s", job.status())
                        .isTrue();
                assertThat(job.status().computations()).isEqualTo(48);
            }
            numbers.areRight();
        }
    }

    @Test
    void what_volunteers_finish_while_a_job_is_suspended_is_not_computed_again() {
        try (World world = SimulatedWorld.seeded(3)) {
            Peer boss = peer(world, List.of());
            AtomicInteger runs = new AtomicInteger();
            try (Jobs jobs = Jobs.on(boss, JobAccess.withSecret("nest"), counted(world, runs));
                    Volunteer one = volunteer(world, boss, runs);
                    Volunteer other = volunteer(world, boss, runs)) {
                JobOptions options = JobOptions.of("squares").cores(0);
                Numbers numbers = new Numbers(2);
                Job first = jobs.submit(PROGRAM, numbers, options);
                assertThat(first.await(Duration.ofSeconds(30))).isFalse();
                first.suspend();
                world.sleep(Duration.ofMinutes(10));
                finish(jobs, numbers, options);
                assertThat(runs).hasValue(4);
                assertThat(List.of(one, other))
                        .as("both have credit, whoever answered first")
                        .allMatch(each -> each.jobs().getFirst().credit() == 1);
            }
        }
    }

    @Test
    void answers_that_wait_for_a_second_opinion_outlast_a_restart() {
        assertThat(runsAfterRestart(JobOptions.of("squares"), 1)).isEqualTo(3);
    }

    @Test
    void answers_from_before_do_not_count_with_other_limits() {
        Limits other = new Limits(1_000, 1 << 20, 1 << 20, Duration.ofHours(1));
        assertThat(runsAfterRestart(JobOptions.of("squares").limits(other), 1)).isEqualTo(6);
    }

    @Test
    void one_volunteer_finishes_a_job_that_goes_on_with_one_copy() {
        assertThat(runsAfterRestart(JobOptions.of("squares").quorum(1), 0)).isEqualTo(3);
    }

    /** One volunteer has answered all three units before the restart. */
    private static int runsAfterRestart(JobOptions then, int newcomers) {
        try (World world = SimulatedWorld.seeded(3)) {
            Peer boss = peer(world, List.of());
            AtomicInteger runs = new AtomicInteger();
            try (Jobs jobs = Jobs.on(boss, JobAccess.withSecret("nest"), counted(world, runs));
                    Volunteer _ = volunteer(world, boss, runs)) {
                Numbers numbers = new Numbers(3);
                Job first =
                        jobs.submit(PROGRAM, numbers, JobOptions.of("squares").cores(0));
                assertThat(first.await(Duration.ofSeconds(90))).isFalse();
                assertThat(first.snapshot(1).orElseThrow().needsConfirmingWorkers())
                        .isFalse();
                assertThat(first.await(Duration.ofMinutes(5))).isFalse();
                assertThat(first.snapshot(1).orElseThrow().needsConfirmingWorkers())
                        .isTrue();
                first.suspend();
                runs.set(0);
                try (Volunteer _ = newcomers == 0 ? null : volunteer(world, boss, runs)) {
                    finish(jobs, numbers, then.cores(0));
                }
                return runs.get();
            }
        }
    }

    private static Squares counted(World world, AtomicInteger runs) {
        return new Squares(world, Duration.ofMinutes(1), number -> {
            runs.incrementAndGet();
            return number * number;
        });
    }

    private static Volunteer volunteer(World world, Peer boss, AtomicInteger runs) {
        VolunteerOptions lent = VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30);
        return Volunteer.on(
                peer(world, List.of(boss)), JobAccess.withSecret("nest"), counted(world, runs), lent, news -> {});
    }

    private static void finish(Jobs jobs, Numbers numbers, JobOptions options) {
        Job job = jobs.prepare(PROGRAM, numbers, options);
        numbers.notes.forEach(note -> job.restoreUnsettled(note.getKey(), note.getValue()));
        job.begin();
        assertThat(job.await(Duration.ofMinutes(20))).isTrue();
        numbers.areRight();
    }

    @Test
    void volunteers_go_on_to_the_next_job_when_one_is_done_or_closed() {
        try (World world = SimulatedWorld.seeded(3)) {
            Peer boss = peer(world, List.of());
            Squares squares = new Squares(world, Duration.ofMillis(20), number -> number * number);
            JobOptions options = JobOptions.of("squares").cores(0).quorum(1);
            VolunteerOptions lent = VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30);
            try (Jobs jobs = Jobs.on(boss, JobAccess.withSecret("nest"), squares);
                    Volunteer _ = Volunteer.on(
                            peer(world, List.of(boss)), JobAccess.withSecret("nest"), squares, lent, news -> {})) {
                jobs.submit(PROGRAM, new Numbers(5), options).close();
                for (int i = 0; i < 2; i++) {
                    Numbers numbers = new Numbers(5);
                    assertThat(jobs.submit(PROGRAM, numbers, options).await(Duration.ofMinutes(1)))
                            .isTrue();
                    numbers.areRight();
                }
            }
        }
    }

    @Test
    void a_job_and_a_volunteer_meet_only_with_the_same_access() {
        try (World world = SimulatedWorld.seeded(3).strict()) {
            Peer submitter = peer(world, List.of());
            Squares squares = new Squares(world, Duration.ofMillis(20), number -> number * number);
            VolunteerOptions options = VolunteerOptions.DEFAULT.cores(1).memoryBytes(1 << 30);
            try (Jobs jobs = Jobs.on(submitter, JobAccess.withSecret("nest"), squares)) {
                Job job = jobs.submit(
                        PROGRAM,
                        new Numbers(5),
                        JobOptions.of("squares").cores(0).quorum(1));
                for (JobAccess other : List.of(JobAccess.OPEN, JobAccess.withSecret("guess"))) {
                    Peer worker = peer(world, List.of(submitter));
                    try (Volunteer stranger = Volunteer.on(worker, other, squares, options, news -> {})) {
                        assertThat(job.await(Duration.ofMinutes(1))).isFalse();
                        assertThat(stranger.jobs()).isEmpty();
                        assertThat(worker.status().counters().containsKey("host.work-wrong-secret"))
                                .isEqualTo(!other.isSame(JobAccess.OPEN));
                    }
                }
                Peer invited = peer(world, List.of(submitter));
                try (Volunteer _ = Volunteer.on(invited, JobAccess.withSecret("nest"), squares, options, news -> {})) {
                    assertThat(job.await(Duration.ofMinutes(1))).isTrue();
                }
            }
        }
    }
}
