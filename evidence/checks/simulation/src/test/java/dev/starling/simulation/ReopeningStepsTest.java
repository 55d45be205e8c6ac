package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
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
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.node.contact.ContactLink;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobAccess;
import dev.starling.programs.jobs.JobOptions;
import dev.starling.programs.jobs.Jobs;
import dev.starling.programs.jobs.Programs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** A command finds its work again after a power cut, whichever disk operation fails before that or while it reopens its files. */
final class ReopeningStepsTest {
    private int ends;

    /** Runs a program to its end, cuts the power at once, and runs it again. */
    private Node addOwner(Scenario scenario, Node.Program program) {
        Node owner = scenario.node("owner", node -> {
            program.run(node);
            if (++ends == 1) {
                node.crash(ofMillis(100));
            }
        });
        owner.host().reorderDisk();
        return owner;
    }

    @SimulationTest(everyStep = true)
    @Tag("large")
    @Tag("steps")
    void a_chat_keeps_the_messages_that_it_has_stored_and_none_that_it_has_refused(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        ContactBook contacts = new ContactBook();
        History history = new History(new ArrayList<>());
        List<String> attempted = new ArrayList<>();
        List<String> stored = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        Node owner = addOwner(scenario, node -> {
            contacts.open(node, TcpPeers.open(simulation, node));
            ContactLink link = contacts.link(node, simulation.seedNode());
            try (PrivateChat chat = scenario.get("open", () -> {
                history.texts().clear();
                return PrivateChat.open(simulation.world(), ContactBook.profileData(node), link, history);
            })) {
                scenario.work();
                assertThat(history.texts())
                        .doesNotHaveDuplicates()
                        .isSorted()
                        .containsAll(stored)
                        .noneMatch(refused::contains);
                while (stored.size() < 2) {
                    String text = "message " + attempted.size();
                    attempted.add(text);
                    try {
                        chat.write(text, _ -> stored.add(text));
                    } catch (PeerException e) {
                        assertThat(scenario.mayFail()).isTrue();
                        if (!e.getMessage().contains("may still take effect")) {
                            refused.add(text);
                        }
                        // A later write would remove or sync the remains of this one.
                        node.crash(ofSeconds(2));
                    }
                }
            }
        });
        contacts.add(owner, simulation.seedNode());
        scenario.run(ofSeconds(2), ofSeconds(30), () -> assertThat(ends).isGreaterThan(1));
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
    }

    /** One seed has a folder of inputs, and one a file of lines. */
    @EveryStep
    void a_resumed_job_computes_only_the_inputs_that_are_missing_or_have_changed(Simulation simulation)
            throws IOException {
        Scenario scenario = new Scenario(simulation);
        boolean lines = simulation.seed() % 2 == 0;
        List<String> computed = new ArrayList<>();
        List<Path> editions = List.of(
                writeInputs(simulation, "first", lines, "kept", "old"),
                writeInputs(simulation, "second", lines, "kept", "changed", "added"));
        Node owner = addOwner(scenario, node -> {
            computed.clear();
            Peer peer = TcpPeers.open(simulation, node);
            Path out = node.folder().resolve("out");
            scenario.twiceAtMost("compute", () -> {
                Path in = editions.get(Math.min(ends, 1));
                compute(peer, lines ? LineUnits.of(in, out) : FolderUnits.of(in, out), out, computed);
            });
            assertThat(ends > 0 && computed.contains("kept"))
                    .as("a stored result is computed again")
                    .isFalse();
        });
        scenario.run(ofSeconds(2), ofMinutes(1), () -> assertThat(ends).isGreaterThan(1));
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
        owner.crash(ofDays(1));
        List<String> results = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(owner.folder().resolve("out"), file -> !Files.isHidden(file))) {
            for (Path file : files) {
                results.addAll(Files.readAllLines(file));
            }
        }
        assertThat(results).containsExactlyInAnyOrder("kept", "changed", "added");
    }

    private static Path writeInputs(Simulation simulation, String edition, boolean lines, String... inputs)
            throws IOException {
        Path in = Files.createDirectory(simulation.seedNode().folder().resolve(edition))
                .resolve("in");
        if (lines) {
            return Files.write(in, List.of(inputs));
        }
        for (int unit = 0; unit < inputs.length; unit++) {
            Files.writeString(Files.createDirectories(in).resolve("unit" + unit), inputs[unit] + "\n");
        }
        return in;
    }

    private static void compute(Peer peer, WorkUnits files, Path out, List<String> computed) throws IOException {
        Copying program = new Copying(computed, new ArrayList<>());
        try (ResultFolder _ = ResultFolder.open(out, "copying", files)) {
            ResultStore store = new ResultStore(files, new Journal(files.journal()));
            DistributedUnits units = new DistributedUnits(store, program);
            try (Job job = Jobs.on(peer, JobAccess.OPEN, program)
                    .prepare(new byte[1], units, JobOptions.of("copying").cores(1))) {
                units.recall(job);
                job.begin();
                assertThat(job.await(Scenario.TIMEOUT)).isTrue();
            }
            store.finish();
            if (!program.problems().isEmpty()) {
                throw new IOException("the job has reported " + program.problems());
            }
        }
    }

    /** A program that copies its input, and the listener of its job. */
    private record Copying(List<String> computed, List<String> problems)
            implements Programs, Programs.Running, UnitListener {
        @Override
        public Running open(byte[] program, Limits limits) {
            return this;
        }

        @Override
        public Outcome run(byte[] input) {
            computed.add(new String(input, UTF_8).strip());
            return new Outcome(Outcome.Kind.ENDED, 0, 1, input, "");
        }

        @Override
        public Running duplicate() {
            return this;
        }

        @Override
        public void close() {}

        @Override
        public void done(String unit) {}

        @Override
        public void undone(String unit) {
            problems.add(unit);
        }

        @Override
        public void failed(String unit, Outcome outcome) {
            problems.add(unit);
        }

        @Override
        public void failed(String unit, String reason) {
            problems.add(reason);
        }

        @Override
        public void givenUp(String unit, String reason) {
            problems.add(reason);
        }

        @Override
        public void note(String message) {}
    }

    private record History(List<String> texts) implements PrivateChat.Listener {
        @Override
        public boolean messages(List<ChatMessage> messages) {
            messages.forEach(message -> texts.add(message.text()));
            return true;
        }

        @Override
        public void delivered(List<ChatMessage> messages, int left) {}

        @Override
        public void status(ChatStatus status) {}

        @Override
        public void note(String sentence) {
            assertThat(sentence).doesNotContain("damaged");
        }
    }
}
