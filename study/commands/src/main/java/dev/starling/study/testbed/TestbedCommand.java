package dev.starling.study.testbed;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TextStyle;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.peer.World;
import dev.starling.testbed.JobTraces;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Control;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.LiveTestbed;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.ScenarioRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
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
    /** The maximum number of peers on real sockets. */
    static final int PEERS_MAX = 1000;

    private static final int SIMULATED_PEERS_MAX = 10_000;
    private static final int OBSERVATIONS_MAX = 200_000;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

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

    /** Whether an exporter has lost spans in any run. A later run that the page starts does not undo that. */
    private boolean spansLost;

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
        if (!overlays.checkValues(this, network.peers, network.seed)) {
            checkMainJob();
        }
    }

    private void checkMainJob() {
        network.checkPeers(
                this,
                simulated ? SIMULATED_PEERS_MAX : PEERS_MAX,
                simulated ? "" : ", or up to 10000 with --simulated");
        tracing.check(this, record);
    }

    @Override
    public int run(Console console) {
        if (!action.isEmpty()) {
            throw usage("there is no action \"" + action + "\"" + subcommands().suggestionFor(action));
        }
        Optional<OverlayOptions.Run> overlay = overlays.check(
                this, network.peers, network.seed, simulated, once, noPage ? Optional.empty() : Optional.of(port));
        if (overlay.isPresent()) {
            return new TestbedOverlay(shell(), console, overlay.get()).run(announcer(console));
        }
        return mainJob(console);
    }

    private PageAnnouncer announcer(Console console) {
        return new PageAnnouncer(shell(), console, !noBrowser);
    }

    private int mainJob(Console console) {
        checkMainJob();
        if (!simulated) {
            network.requireOpenFiles();
        }
        Recording first = Recording.beginning(
                simulated,
                new MainJob.Settings(
                        network.transport,
                        network.peers,
                        network.topology,
                        simulated ? "0.0.0.0" : "127.0.0.1",
                        network.seed,
                        START_TIMEOUT));
        StopSignal stop = shell().handleSignals();
        Progress progress = new Progress(shell(), console.json());
        PageAnnouncer announcer = announcer(console);
        try (TestbedPage page = TestbedPage.of(console, announcer, !once && !noPage, port)) {
            TestbedConsole typed = new TestbedConsole(shell(), console, announcer, progress, stop);
            int exitCode = ExitCode.DONE;
            for (Optional<Recording> next = Optional.of(first); next.isPresent(); next = page.next()) {
                exitCode = run(console, next.get(), stop, progress, page, typed);
                if (page.wantsNext()) {
                    stopWritingFiles(console);
                }
                if (new StageRunner(console, stop, progress).runRequested(page, typed)) {
                    exitCode = ExitCode.DONE;
                }
            }
            return spansLost ? ExitCode.FAILED : exitCode;
        } finally {
            progress.clear();
        }
    }

    /** Stops writing the recording and trace files, which the next run would overwrite. */
    private void stopWritingFiles(Console console) {
        if (record != null) {
            console.note(record + " contains the run so far; to save runs that the page starts, use its Share button");
            record = null;
        }
        tracing.endFile()
                .ifPresent(file -> console.note(file + " contains the spans so far; later spans are not written"));
    }

    /** Estimates the sockets: two per peer for UDP, or one listener per peer and two per link for streams. */
    static long sockets(MainJob.Transport transport, int peers, Topology topology) {
        return transport == MainJob.Transport.UDP
                ? 2L * peers
                : peers + 2L * topology.edges(peers, new SplittableRandom(1)).size();
    }

    private int run(
            Console console,
            Recording file,
            StopSignal stop,
            Progress progress,
            TestbedPage page,
            TestbedConsole typed) {
        ObservationLog log = new ObservationLog(OBSERVATIONS_MAX);
        page.watch(log);
        double traceRate = page.traceRate(tracing.rate());
        MainJob.Settings settings = file.settings();
        try (World world = open(console, file);
                RecordingFile recording = RecordingFile.open(record);
                JobTraces traces = tracing.open(shell(), world, file.seed(), traceRate);
                MainJob job = MainJob.of(
                        world, settings, ScenarioReporter.watched(progress, stop), traces, once ? Watch.NONE : log);
                // The traces end before the peers close, which would otherwise appear in them as failures.
                SpanLossReport losses = new SpanLossReport(traces, tracing.sendsToServers(), console)) {
            recording.head(
                    Recording.withTraceRate(Recording.head(file.simulated(), settings, file.links()), traceRate));
            Duration began = world.elapsed();
            boolean started = job.start();
            tracing.beginFile();
            if (!started) {
                console.note("not all peers were ready and linked after "
                        + world.elapsed().minus(began).toSeconds() + " s; continuing with the other peers");
            }
            print(console, started, world, file);
            page.begins(file);
            LiveTestbed testbed =
                    new LiveTestbed(world, job, log, 1, recording.and(page::record)).checking(stop::check);
            page.show(testbed, file, traces);
            int received = page.isFresh() ? firstRound(testbed, console) : 0;
            print(console, job, received);
            MainJob.Summary summary = job.summary();
            boolean played = !page.isFresh();
            if (!played) {
                List<String> problems = new ArrayList<>(job.problems(summary));
                // A single round ends here, so its summary can say whether its spans have arrived.
                List<String> lost = once ? losses.end() : List.of();
                problems.addAll(lost);
                summary(console, summary, problems, summary.ok() && lost.isEmpty());
            }
            if (!once) {
                page.direct(testbed, file, world, job, started);
                try {
                    typed.run(testbed, page::wantsNext);
                } catch (StopSignal.Stopped byHand) {
                    recording.line(Recording.end(world));
                    throw byHand;
                }
            }
            recording.line(Recording.end(world));
            spansLost |= !losses.finish();
            return (played || summary.ok()) && started ? ExitCode.DONE : ExitCode.FAILED;
        }
    }

    private void print(Console console, MainJob job, int received) {
        if (!console.json()) {
            // On a terminal, the table would push the rest off the screen, and the user can type "status".
            if (once || !shell().outIsTerminal()) {
                PeerTable.print(console, job.table(), shell().outIsTerminal());
            }
        } else if (!once) {
            console.out().lineNow(new PublishedEvent(0, received));
        }
    }

    /** Pings, publishes and takes a snapshot. Returns the number of peers that received the message. */
    private static int firstRound(LiveTestbed testbed, Console console) {
        step(testbed, new Control.PingAround(), console);
        ControlAnswer published = step(testbed, new Control.Publish(0, "hello from peer 0"), console);
        if (testbed.whyNoSnapshot().isEmpty()) {
            step(testbed, new Control.Snapshot(0), console);
        }
        return published.fields().get("received") instanceof Integer received ? received : 0;
    }

    private static ControlAnswer step(LiveTestbed testbed, Control control, Console console) {
        ControlAnswer answer = testbed.obey(control);
        if (!answer.ok()) {
            console.note(answer.text());
        }
        return answer;
    }

    private World open(Console console, Recording file) {
        return file.simulated()
                ? ScenarioRun.world(file.seed(), file.links())
                : shell().worlds().open(console::note);
    }

    private static void print(Console console, boolean started, World world, Recording file) {
        if (console.json()) {
            console.out()
                    .lineNow(new StartedEvent(
                            world.name(), file.peers(), file.topology().toString(), started));
        }
    }

    static void summary(Console console, MainJob.Summary summary, List<String> problems) {
        summary(console, summary, problems, summary.ok());
    }

    private static void summary(Console console, MainJob.Summary summary, List<String> problems, boolean ok) {

        TextStyle paint = console.paint();
        Supplier<String> text = () -> String.format(
                Locale.ROOT,
                "%s world, %s: %d peers, %d links%s; pings %d of %d answered%s; %d published, %d delivered%s: %s",
                summary.world(),
                summary.transport(),
                summary.peers(),
                summary.links(),
                summary.linksMissing() == 0 ? "" : ", " + summary.linksMissing() + " missing",
                summary.pingsAnswered(),
                summary.pingsSent(),
                summary.pingsAnswered() == 0 ? "" : String.format(Locale.ROOT, ", median %.2f ms", summary.rttMsP50()),
                summary.published(),
                summary.delivered(),
                TestbedSummaryFormatter.inShort(summary.snapshot()),
                TestbedSummaryFormatter.verdict(paint, problems));
        console.result(() -> TestbedSummaryFormatter.json(summary, problems, ok), text);
    }

    record PublishedEvent(int from, int received) implements JsonEvent {}

    record StartedEvent(String world, int peers, String topology, boolean linked) implements JsonEvent {}
}
