package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.internal.programs.local.DistributedUnits;
import dev.starling.internal.programs.local.FolderUnits;
import dev.starling.internal.programs.local.Journal;
import dev.starling.internal.programs.local.LineUnits;
import dev.starling.internal.programs.local.ResultFolder;
import dev.starling.internal.programs.local.ResultStore;
import dev.starling.internal.programs.local.UnitListener;
import dev.starling.internal.programs.local.WorkUnits;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobAccess;
import dev.starling.programs.jobs.JobOptions;
import dev.starling.programs.jobs.Jobs;
import dev.starling.programs.jobs.Programs;
import dev.starling.programs.jobs.Volunteer;
import dev.starling.programs.jobs.VolunteerOptions;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

@Tag("large")
class JobSimulationTest {
    private static final int UNITS = 12;

    private final List<String> problems = new ArrayList<>();
    private final Map<Node, Volunteer> volunteers = new LinkedHashMap<>();
    private int done;
    private String address = "";
    private boolean finished;

    @SimulationTest(regressions = "1,unordered-disk:owner@0,crash:owner@5732+100", seeds = 2)
    void an_interrupted_job_resumes_and_ends_with_every_result_within_ten_minutes_after_the_faults(
            Simulation simulation) throws IOException {
        run(simulation, Variety.none(simulation));
    }

    @SimulationTest(seeds = 2)
    void a_job_ends_with_any_quorum_although_volunteers_return_their_units(Simulation simulation) throws IOException {
        run(simulation, new Variety(simulation));
    }

    @EveryStep
    void a_job_with_one_volunteer_ends_with_every_result_whichever_step_fails(Simulation simulation)
            throws IOException {
        Scenario scenario = new Scenario(simulation);
        boolean lines = simulation.seed() % 2 == 0;
        Programs programs = new Doubling(simulation.world());
        Node owner = scenario.node("owner", node -> {
            if (!scenario.attempt(
                    "the job",
                    () -> compute(
                            node, programs, JobOptions.of("doubling").cores(0).quorum(1), lines))) {
                node.kill(ofSeconds(2));
            }
        });
        writeInputs(owner.folder().resolve("in"), lines);
        scenario.node("volunteer", node -> {
            Peer peer = scenario.openAlone(
                    node,
                    options -> options.bootstrap("/ip4/" + owner.host().ip() + "/tcp/4001/p2p/" + owner.peerId()));
            Volunteer volunteer = Volunteer.on(
                    peer,
                    JobAccess.withSecret("nest"),
                    programs,
                    VolunteerOptions.DEFAULT.cores(UNITS).memoryBytes(1 << 30),
                    _ -> {});
            node.cancelWith("return the units", () -> {
                volunteer.cores(0);
                scenario.work();
                volunteer.cores(UNITS);
            });
        });
        scenario.run(ofSeconds(15), ofMinutes(5), () -> assertThat(finished).isTrue());
        assertThat(results(owner.folder().resolve("out")))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, UNITS)
                        .mapToObj(unit -> "" + 2 * unit)
                        .toList());
        Baseline.check(simulation);
    }

    private void run(Simulation simulation, Variety variety) throws IOException {
        List<String> names = List.of("ann", "ben", "cat").subList(0, variety.oneOf("volunteers", List.of(2, 1, 3)));
        JobOptions usual = JobOptions.of("doubling").cores(variety.oneOf("cores of the owner", List.of(0, 0, 1)));
        JobOptions settings = names.size() == 1 || variety.chooses("fixed quorum")
                ? usual.quorum(variety.between("quorum", 1, names.size()))
                : usual;
        boolean lines = simulation.seed() % 2 == 0;
        Programs programs = new Doubling(simulation.world());
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node owner = simulation.node("owner", NatKind.OPEN, node -> {
            try {
                compute(node, programs, settings, lines);
            } catch (IOException | PeerException e) {
                // The command exits after a disk error, and its user starts it again.
                node.log(e.toString());
                node.kill(ofSeconds(5));
            }
        });
        writeInputs(owner.folder().resolve("in"), lines);
        simulation.eventually("the job has begun", ofSeconds(1), () -> !address.isEmpty());
        for (String name : names) {
            simulation.node(name, node -> volunteer(simulation, variety, node, programs));
        }
        simulation.sometimes("the owner stops halfway", () -> !owner.isRunning() && done > 0 && !finished);
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("the job has ended", ofMinutes(10), () -> finished);
        assertThat(results(owner.folder().resolve("out")))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, UNITS)
                        .mapToObj(unit -> "" + 2 * unit)
                        .toList());
        Baseline.check(
                simulation,
                () -> volunteers.forEach((node, volunteer) -> assertThat(volunteer.runningUnits())
                        .as("the running units of %s", node)
                        .isZero()));
    }

    /** A volunteer uses its disk only if its peer has a state folder. */
    private void volunteer(Simulation simulation, Variety variety, Node node, Programs programs) {
        int cores = variety.between("cores of " + node, 1, 3);
        Consumer<PeerOptions> state = variety.chooses("state of " + node) ? Operations.withState(node) : options -> {};
        Peer peer = node.register(
                simulation.world().peer(node.identity(), options -> state.accept(options.bootstrap(address))));
        Volunteer volunteer = Volunteer.on(
                peer,
                JobAccess.withSecret("nest"),
                programs,
                VolunteerOptions.DEFAULT.cores(cores).memoryBytes(1 << 30),
                job -> {});
        volunteers.put(node, volunteer);
        boolean returnsUnits = variety.chooses(node + " returns units");
        Operations operations = new Operations(simulation, node);
        while (returnsUnits && !simulation.isHealed()) {
            operations.pause(ofSeconds(4));
            volunteer.cores(0);
            operations.pause(ofSeconds(1));
            volunteer.cores(cores);
        }
    }

    private void compute(Node node, Programs programs, JobOptions settings, boolean lines) throws IOException {
        finished = false;
        problems.clear();
        Path in = node.folder().resolve("in");
        Path out = node.folder().resolve("out");
        WorkUnits files = lines ? LineUnits.of(in, out) : FolderUnits.of(in, out);
        try (ResultFolder _ = ResultFolder.open(out, "doubling", files)) {
            ResultStore store = new ResultStore(files, new Journal(files.journal()));
            DistributedUnits units = new DistributedUnits(store, new Listener(node));
            Peer peer = node.openPeer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Job job = Jobs.on(peer, JobAccess.withSecret("nest"), programs).prepare(new byte[1], units, settings);
            units.recall(job);
            job.begin();
            address = peer.addresses().getFirst().toString();
            assertThat(job.await(Duration.ofHours(1))).isTrue();
            store.finish();
            assertThat(store.caught()).as("honest workers that were banned").isEmpty();
            if (!problems.isEmpty()) {
                throw new IOException("the job has reported " + problems);
            }
            finished = true;
        }
    }

    private static void writeInputs(Path in, boolean lines) throws IOException {
        for (int unit = 0; unit < UNITS; unit++) {
            Path file = lines ? in : Files.createDirectories(in).resolve("unit" + unit);
            Files.writeString(
                    file, unit + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        }
    }

    private static List<String> results(Path out) throws IOException {
        List<String> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(out, file -> !Files.isHidden(file))) {
            for (Path file : files) {
                all.addAll(Files.readAllLines(file));
            }
        }
        return all;
    }

    /** Stands in for the WebAssembly engine, which is a separate process. */
    private record Doubling(World world) implements Programs, Programs.Running {
        @Override
        public Running open(byte[] program, Limits limits) {
            return this;
        }

        @Override
        public Outcome run(byte[] input) {
            world.sleep(ofSeconds(2));
            int number = Integer.parseInt(new String(input, UTF_8).strip());
            return new Outcome(Outcome.Kind.ENDED, 0, 1, (2 * number + "\n").getBytes(UTF_8), "");
        }

        @Override
        public Running duplicate() {
            return this;
        }

        @Override
        public void close() {}
    }

    private final class Listener implements UnitListener {
        private final Node node;

        Listener(Node node) {
            this.node = node;
        }

        @Override
        public void done(String unit) {
            done++;
            node.log(unit + " is done");
        }

        @Override
        public void undone(String unit) {
            problems.add(unit + " was withdrawn");
        }

        @Override
        public void failed(String unit, Outcome outcome) {
            failed(unit, outcome.toString());
        }

        @Override
        public void failed(String unit, String reason) {
            problems.add(unit + ": " + reason);
        }

        @Override
        public void givenUp(String unit, String reason) {
            failed(unit, reason);
        }

        @Override
        public void note(String message) {
            node.log(message);
        }
    }
}
