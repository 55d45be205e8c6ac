package dev.starling.study.testbed;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling testbed}. */
@Command(
        header = "Run many peers on this machine, test them and watch them live.",
        description = {
            "Starts --peers real peers on loopback (and two bootstrap nodes with --transport srp) and links them in the given topology."
                    + " The default test then pings from peer 0 to a random peer and from each peer to the next, publishes a message"
                    + " that all must receive, and reports the result. With --simulated it runs in virtual time.",
            "",
            "Without --once it keeps running, serves a page that shows the network live on http://localhost:8700 (the address to open is"
                    + " printed last, with a token in it), opens it in a browser on a desktop, and takes commands on stdin until Ctrl-C: ping, publish, snapshot, add, kill, cut, heal, partition,"
                    + " topology, status and help; simulated also loss, latency, pause, resume, step and speed. The exit code is 1 when a ping"
                    + " or a delivery is missing, or a snapshot is wrong.",
            "",
            "testbed run plays a scenario: a YAML file or a built-in one (see testbed scenarios) that defines peers, links, events"
                    + " and checks. The exit code shows whether the checks passed. --record saves a run's commands, and testbed"
                    + " replay repeats them, exactly if the run was simulated. testbed compare publishes among real peers, then among"
                    + " simulated ones with the measured latency, and reports the difference in deliveries and delays.",
            "",
            "With --overlay the peers form an overlay network: gossip or plumtree over HyParView, gossipsub or kademlia over"
                    + " libp2p streams, or gnutella or napster over TCP. In each round of a second or two, the first peer publishes or"
                    + " ten peers search, and one line shows the result. --kill shows the effect of losing a server, a root or a"
                    + " fraction of the peers. You can also type kill, join, partition, heal, hostile, status and quit. The page shows"
                    + " lookups and messages in flight; a simulated overlay has a page only with --port, and then runs in real time."
                    + " The exit code is 1 if a round before the first kill, or the last round, missed a reachable peer.",
            "",
            "testbed snapshot [PEER] and testbed trace [ID] query a testbed in another process. They find its page's address and"
                    + " token in a file that only you can read."
        },
        footer = {
            "  starling testbed",
            "  starling testbed --transport srp",
            "  starling testbed --peers 50 --topology random:4 --once",
            "  starling testbed --once --json | jq 'select(.event==\"summary\")'",
            "  starling testbed --transport quic --peers 20 --once",
            "  starling testbed --simulated --seed 7 --peers 200 --topology ring --once",
            "  starling testbed --once --zipkin http://127.0.0.1:9411",
            "  starling testbed scenarios",
            "  starling testbed run split-brain --simulated",
            "  starling testbed run my-scenario.yaml --json",
            "  starling testbed --simulated --record run.jsonl",
            "  starling testbed replay run.jsonl",
            "  starling testbed compare",
            "  starling testbed --overlay plumtree --peers 50 --kill 30%% --rounds 15",
            "  starling testbed --overlay kademlia --peers 60 --simulated --port 0",
            "  starling testbed --overlay napster --kill server --simulated",
            "  starling testbed --overlay gnutella --gnutella 0.6 --once --json",
            "  starling testbed snapshot 3",
            "  starling testbed trace"
        })
public final class TestbedCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description =
                    "What to do: run (play a scenario), replay (repeat a recording), scenarios (list the built-in ones), compare (measure real against simulated peers), snapshot (record a running testbed's global state) or trace (show its traces). Default: a test that pings and publishes.")
    private String action = "";

    @Mixin
    private final NetworkShape network = new NetworkShape();

    @Option(
            names = "--record",
            paramLabel = "FILE",
            description =
                    "Save this run's settings and commands to FILE, so that 'starling testbed replay FILE' can repeat it.")
    private @Nullable Path record;

    @Option(names = "--once", description = "Run the test once and exit, without the web page and typed commands.")
    private boolean once;

    @Option(
            names = "--simulated",
            description = "Run on a simulated network in virtual time instead of"
                    + " on real sockets; the same --seed gives the same run.")
    private boolean simulated;

    @Mixin
    private final TraceOptions tracing = new TraceOptions();

    @Mixin
    private final OverlayOptions overlays = new OverlayOptions();

    @Option(
            names = "--port",
            paramLabel = "N",
            converter = PortConverter.class,
            description = "Local TCP port of the web page, 0 for any free port. Default: 8700, or the next free one.")
    private int port = -1;

    @Option(names = "--no-page", description = "Do not serve the web page.")
    private boolean noPage;

    @OptionTraits({})
    @Option(
            names = "--no-browser",
            description =
                    "Do not open the web page in a browser. None is opened with --json or --once, without a terminal, or without a desktop.")
    private boolean noBrowser;

    public TestbedCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Commands subcommands() {
        return TestbedActions.ALL;
    }

    @Override
    public boolean hasDefaultAction() {
        return true;
    }

    @Override
    public void checkValues() {
        if (!overlays.checkValues(this, network.peers)) {
            checkMainJob();
        }
    }

    private void checkMainJob() {
        network.checkPeers(
                this,
                simulated ? PeersProtocol.SIMULATED_PEERS_MAX : PeersProtocol.REAL_PEERS_MAX,
                simulated ? "" : ", or up to 10000 with --simulated");
        tracing.check(this, record);
    }

    @Override
    public int run(Console console) {
        if (!action.isEmpty()) {
            throw usage("there is no action \"" + action + "\"" + subcommands().suggestionFor(action));
        }
        OptionalInt page = noPage || once ? OptionalInt.empty() : OptionalInt.of(port);
        boolean interactive = !once;
        Scenario scenario;
        if (overlays.isSelected(this)) {
            // A simulated overlay ends almost at once, unless an explicit port asks for its page.
            interactive &= !simulated || page.orElse(-1) >= 0;
            scenario = overlays.scenario(this, network.peers, network.seed, simulated, once, interactive);
        } else {
            checkMainJob();
            scenario = Scenario.test(new Setup(
                    network.protocol(), network.peers, network.seed, simulated, Setup.Links.DEFAULT, tracing.rate()));
        }
        TestbedRunner runner = new TestbedRunner(shell(), console, record, tracing);
        return interactive
                ? runner.runInteractively(
                        scenario,
                        page,
                        !noBrowser,
                        /* endsWithScenario= */ scenario.goal().end().rounds() > 0)
                : runner.runToEnd(scenario);
    }
}
