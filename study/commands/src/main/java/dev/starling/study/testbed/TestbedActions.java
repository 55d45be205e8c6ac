package dev.starling.study.testbed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.run.Setup;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The actions of {@code starling testbed}. */
final class TestbedActions {
    static final Commands ALL = new Commands(List.of(
            new Commands.Entry("run", Run::new),
            new Commands.Entry("replay", Replay::new),
            new Commands.Entry("scenarios", Scenarios::new),
            new Commands.Entry("compare", Compare::new),
            new Commands.Entry("snapshot", Snapshot::new),
            new Commands.Entry("trace", Trace::new)));

    private TestbedActions() {}

    @Command(
            header = "Play a scenario.",
            description =
                    "The scenario defines the peers, links, events and checks. The exit code shows whether the checks passed.",
            footer = {"  starling testbed run split-brain --simulated", "  starling testbed run my-scenario.yaml --json"
            })
    static final class Run extends CliCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SCENARIO",
                description = "A YAML file, or a name that 'testbed scenarios' lists.")
        private String file = "";

        @OptionTraits({})
        @Option(
                names = "--record",
                paramLabel = "FILE",
                description =
                        "Save this run's settings and commands to FILE, so that 'starling testbed replay FILE' can repeat it.")
        private @Nullable Path record;

        @OptionTraits({})
        @Option(
                names = "--simulated",
                description = "Run on a simulated network in virtual time instead of"
                        + " on real sockets; the same --seed gives the same run.")
        private boolean simulated;

        @OptionTraits({})
        @Option(
                names = "--seed",
                paramLabel = "N",
                description =
                        "Random seed for the topology, the ping targets and the simulation. Default: that of the scenario.")
        private @Nullable Long seed;

        Run(Shell shell) {
            super(shell);
        }

        @Override
        public String adviceForForeignOption() {
            return "leave it out, and note that the file sets the peers and their links";
        }

        @Override
        public int run(Console console) {
            if (file.isEmpty()) {
                throw usage("run needs a scenario: a YAML file, or a name from starling testbed scenarios");
            }
            return new TestbedScenarios(shell(), console).run(file, simulated, seed, record);
        }
    }

    @Command(
            header = "Repeat a run that --record saved: exactly if it was simulated, and approximately on sockets.",
            footer = {"  starling testbed replay run.jsonl"})
    static final class Replay extends CliCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = "A file that --record has written.")
        private String file = "";

        Replay(Shell shell) {
            super(shell);
        }

        @Override
        public String adviceForForeignOption() {
            return "leave it out, and note that the file sets the peers and their links";
        }

        @Override
        public int run(Console console) {
            if (file.isEmpty()) {
                throw usage("replay needs a file that --record has written");
            }
            return new TestbedScenarios(shell(), console).replay(file);
        }
    }

    @Command(
            header = "List the scenarios that are built in.",
            footer = {"  starling testbed scenarios"})
    static final class Scenarios extends CliCommand {
        Scenarios(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            return TestbedScenarios.list(console);
        }
    }

    @Command(
            header = "Compare real peers with simulated ones.",
            description =
                    "Publishes among real peers, then among simulated ones with the measured latency, and reports the difference in deliveries and delays.",
            footer = {"  starling testbed compare"})
    static final class Compare extends CliCommand {
        @Mixin
        private final NetworkShape network = new NetworkShape();

        Compare(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            // The table [testbed] may name a number of peers that suits only its simulated runs.
            network.checkPeers(this, PeersProtocol.REAL_PEERS_MAX, " in a comparison, which starts real peers");
            Setup setup = new Setup(network.protocol(), network.peers, network.seed, /* simulated= */ false);
            TestbedRunner.requireFeasible(setup);
            return new TestbedComparison(shell(), console)
                    .run(network.protocol().jobSettings(setup));
        }
    }

    /** An action that queries a testbed in another process. */
    abstract static class RemoteAction extends CliCommand {
        @Option(
                names = "--page",
                paramLabel = "URL",
                description =
                        "The running testbed to query, given as the URL that it printed. Default: the testbed that you started last.")
        private String pageAddress = "";

        RemoteAction(Shell shell) {
            super(shell);
        }

        final TestbedRemote remote(Console console) {
            try {
                return new TestbedRemote(console, pageAddress);
            } catch (IllegalArgumentException e) {
                throw usage("--page: " + e.getMessage());
            }
        }
    }

    @Command(
            header = "Start a snapshot in a testbed that runs in another process.",
            footer = {"  starling testbed snapshot 3"})
    static final class Snapshot extends RemoteAction {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "PEER",
                description = "The number of the peer that starts it. Default: 0.")
        private String peer = "";

        Snapshot(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            return remote(console).snapshot(peer);
        }
    }

    @Command(
            header = "Show one trace of a testbed that runs in another process, or list the latest traces.",
            footer = {"  starling testbed trace"})
    static final class Trace extends RemoteAction {
        @Parameters(index = "0", arity = "0..1", paramLabel = "ID", description = "The id of a trace.")
        private String id = "";

        Trace(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            return id.isEmpty() ? remote(console).traces() : remote(console).trace(id);
        }
    }
}
