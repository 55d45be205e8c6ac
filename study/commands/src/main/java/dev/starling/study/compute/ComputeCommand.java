package dev.starling.study.compute;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.SecretOptions;
import dev.starling.cli.transfer.WalkOptions;
import dev.starling.compute.Limits;
import dev.starling.compute.ProgramRefused;
import dev.starling.compute.Worker;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multibase;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.programs.jobs.JobInspection;
import dev.starling.internal.programs.local.DistributedUnits;
import dev.starling.internal.programs.local.FolderUnits;
import dev.starling.internal.programs.local.Journal;
import dev.starling.internal.programs.local.LineUnits;
import dev.starling.internal.programs.local.LocalComputation;
import dev.starling.internal.programs.local.ResultFolder;
import dev.starling.internal.programs.local.ResultStore;
import dev.starling.internal.programs.local.SavedJobAddress;
import dev.starling.internal.programs.local.WorkUnits;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobOptions;
import dev.starling.programs.jobs.Jobs;
import dev.starling.testbed.web.JobPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling compute}. */
@Command(
        header = "Run a program on many inputs, locally and on volunteers' computers.",
        description = {
            "The program is a WebAssembly module for WASI, compiled from C, Rust or Go, for example."
                    + " It reads one input from stdin and writes its"
                    + " result to stdout. It runs in a sandbox and gives the same result on every"
                    + " computer. Run the same command again to resume.",
            "",
            "Volunteers join with the printed invitation, and can see the program and the inputs. A"
                    + " result is accepted when two volunteers agree, or"
                    + " when it comes from one with a good record. If two disagree, this computer computes the result itself.",
            "",
            "With --json {\"event\":\"page\",\"url\"}, {\"event\":\"failed-unit\",\"unit\",\"reason\"}, for each volunteer"
                    + " {\"event\":\"helper\",\"peer\",\"credit\",\"caught\"}, and at the end"
                    + " {\"event\":\"summary\",\"units\",\"done\",\"failed\",\"computations\"}."
        },
        footer = {
            "  starling compute primes.wasm --inputs numbers/ --out primes/ --mdns",
            "  starling compute primes.wasm --inputs numbers.jsonl --out results/ --local"
        })
public final class ComputeCommand extends CliCommand {
    private static final int CORES_MAX = 1_024;
    private static final int PROGRAM_FILE_BYTES_MAX = 256 << 20;
    private static final int COPIES_MAX = 9;
    private static final int SECRET_BYTES = 16;
    private static final Set<String> WITH_OTHERS =
            Set.of("--copies", "--page", "--bootstrap", "--listen", "--mdns", "--private", "--open");
    /** The time after which a missing connection is reported. */
    private static final Duration CONNECT_WARNING_DELAY = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final int SKIPPED_NAMES_MAX = 3;

    @Parameters(
            arity = "0..1",
            paramLabel = "PROGRAM",
            description = "The program to run: a .wasm file built for wasm32-wasi.")
    private @Nullable Path program;

    @Option(
            names = "--inputs",
            paramLabel = "PATH",
            order = 1,
            description = "The inputs: a folder with one input per file, or a file with one input per line. Required.")
    private @Nullable Path inputs;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            order = 2,
            description = "Folder for the results, which get the file names or line numbers of their inputs. Required.")
    private @Nullable Path out;

    @Option(names = "--local", order = 3, description = "Compute only on this computer, without using the network.")
    private boolean local;

    @Range(min = 1, max = COPIES_MAX)
    @Option(
            names = "--copies",
            paramLabel = "N",
            order = 7,
            description = "Number of volunteers that must agree on a result; use 1 if you trust them all."
                    + " Default: 2, but 1 is enough if that volunteer has already returned ten correct results.")
    private @Nullable Integer copies;

    @Option(
            names = "--page",
            order = 8,
            description =
                    "Serve a local web page that shows each input's progress, disputed results and trusted volunteers.")
    private boolean page;

    @Mixin
    private final DiscoveryOptions company = new DiscoveryOptions();

    @Mixin
    private final HostSettings settings = new HostSettings();

    @Option(
            names = "--cores",
            paramLabel = "N",
            order = 4,
            description =
                    "Number of inputs to compute in parallel on this computer; 0 leaves all work to volunteers. Default: all cores.")
    private @Nullable Integer cores;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            order = 5,
            converter = ByteSize.class,
            description = "Memory limit of the program for each input, from 64KiB to less than 2GiB. Default: 64MiB.")
    private Long memory = Limits.DEFAULT.memoryBytes();

    @Range(min = 1)
    @Option(
            names = "--fuel",
            paramLabel = "STEPS",
            order = 6,
            description = "Maximum number of steps (roughly, WebAssembly instructions) for each input;"
                    + " a run that needs more fails. Default: 1000000000000 (about half an hour).")
    private Long fuel = Limits.DEFAULT.fuel();

    @Mixin
    private final SecretOptions secrets = new SecretOptions();

    @Mixin
    private final WalkOptions walk = new WalkOptions();

    private @Nullable Admission admission;

    public ComputeCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        secrets.check(this);
        parallelism();
        limits();
    }

    private int parallelism() {
        int parallelism = cores == null ? Runtime.getRuntime().availableProcessors() : cores;
        if (parallelism < (local ? 1 : 0) || parallelism > CORES_MAX) {
            throw usage("--cores must be from " + (local ? 1 : 0) + " to " + CORES_MAX + ", not " + parallelism);
        }
        return parallelism;
    }

    @Override
    public int run(Console console) {
        Path module = given(program, "missing argument PROGRAM: specify a .wasm file");
        Path from = given(inputs, "--inputs is required: specify a folder or a file with the inputs");
        Path to = given(out, "--out is required: specify a folder for the results");
        checkValues();
        given().stream()
                .filter(option -> local && WITH_OTHERS.contains(option))
                .findFirst()
                .ifPresent(option -> {
                    throw usage("--local uses no network, so it cannot be combined with " + option
                            + "; leave out one of them");
                });
        int parallelism = parallelism();
        Limits limits = limits();
        try {
            byte[] bytes = readProgram(module);
            try (Worker first = Worker.of(bytes, limits)) {
                WorkUnits units =
                        Files.isDirectory(from) ? FolderUnits.of(from, to, walk.rules()) : LineUnits.of(from, to);
                if (units.names().isEmpty()) {
                    throw new CommandFailed(from + " has no inputs" + describeSkipped(units.skipped())
                            + "; give a folder with one input per file, or a file with one input per line");
                }
                if (!units.skipped().isEmpty()) {
                    int count = units.names().size();
                    console.note(count + (count == 1 ? " input" : " inputs") + describeSkipped(units.skipped()));
                }
                try (ResultFolder _ = ResultFolder.open(to, fingerprint(bytes), units)) {
                    return results(
                            console, bytes, first, parallelism, new ResultStore(units, new Journal(units.journal())));
                }
            }
        } catch (ProgramRefused refused) {
            throw new CommandFailed("cannot run " + module + ": " + refused.getMessage());
        } catch (IOException e) {
            String where = e instanceof FileSystemException at && at.getFile() != null ? at.getFile() : to.toString();
            throw new CommandFailed(where + ": " + FileProblems.text(e));
        }
    }

    private static byte[] readProgram(Path module) throws IOException {
        // A pipe has no size, so the read is limited too.
        if (Files.size(module) <= PROGRAM_FILE_BYTES_MAX) {
            try (InputStream in = Files.newInputStream(module)) {
                byte[] bytes = in.readNBytes(PROGRAM_FILE_BYTES_MAX + 1);
                if (bytes.length <= PROGRAM_FILE_BYTES_MAX) {
                    return bytes;
                }
            }
        }
        throw new ProgramRefused("it is larger than the limit of " + (PROGRAM_FILE_BYTES_MAX >> 20)
                + " MiB for a program; check that this is the .wasm file");
    }

    private int results(Console console, byte[] bytes, Worker first, int parallelism, ResultStore units)
            throws IOException {
        JobReporter report = new JobReporter(console, new Progress(shell(), console.json()), units);
        if (local) {
            StopSignal stop = shell().handleSignals();
            LocalComputation computation = new LocalComputation(units, report);
            try {
                computation.run(first, parallelism, () -> {
                    stop.within(Duration.ofMillis(50));
                    stop.check();
                });
            } catch (StopSignal.Stopped interrupted) {
                report.interrupted(computation.computations());
                throw interrupted;
            } finally {
                report.clear();
            }
            int exitCode = report.finish(computation.computations(), "");
            SavedJobAddress.delete(given(out, ""));
            return exitCode;
        }
        if (bytes.length > Jobs.PROGRAM_BYTES_MAX) {
            throw new CommandFailed(
                    program + " has " + bytes.length + " bytes, but the limit for sending a program to volunteers is "
                            + Jobs.PROGRAM_BYTES_MAX + ": build it without debug information, or use --local");
        }
        JobOptions options = JobOptions.of(String.valueOf(given(program, "").getFileName()))
                .limits(limits())
                .cores(parallelism);
        return runWithVolunteers(
                console,
                bytes,
                copies == null ? options : options.quorum(copies),
                new DistributedUnits(units, report),
                report);
    }

    private int runWithVolunteers(
            Console console, byte[] program, JobOptions options, DistributedUnits units, JobReporter report)
            throws IOException {
        Path folder = given(out, "");
        try (HostSession session = session(console, folder);
                Jobs jobs = Jobs.on(session.peer(), VolunteerCommand.accessOf(admit(session.peer(), console, folder)));
                Job job = jobs.prepare(program, units, options)) {
            int port = session.peer().addresses().stream()
                    .flatMap(address -> address.endpoint().stream())
                    .mapToInt(endpoint -> endpoint.port())
                    .findFirst()
                    .orElse(0);
            new SavedJobAddress(
                            session.hasLastingIdentity() ? null : session.peer().identity(), port)
                    .write(folder);
            units.recall(job);
            job.begin();
            String invitation = invitation(session.peer(), Objects.requireNonNull(admission));
            console.note("volunteers can join with  " + invitation);
            int needed = copies == null ? 2 : copies;
            if (options.cores() == 0 && needed > 1) {
                console.note(
                        "with --cores 0 this job needs " + needed
                                + " volunteers, because they confirm each other's results; to accept the results of a single one, add --copies 1");
            }
            try (JobPage _ = page
                    ? page(console, new JobPage.Shown(options.name(), invitation, job, units.count(), units::name))
                    : null) {
                if (!session.await("results", () -> job.await(CONNECT_WARNING_DELAY))) {
                    company.warnIfUnconnected(session, console);
                    do {
                        if (options.cores() == 0) {
                            session.await("progress", () -> JobInspection.snapshot(job, 1))
                                    .ifPresent(report::warnIfStalled);
                        }
                    } while (!session.await("results", () -> job.await(POLL_INTERVAL)));
                }
            } catch (StopSignal.Stopped interrupted) {
                job.suspend();
                report.interrupted(job.status().computations());
                throw interrupted;
            } catch (PeerException e) {
                throw new CommandFailed(String.valueOf(e.getMessage()));
            }
            SavedJobAddress.delete(folder);
            return report.finish(job.status(), units.unconfirmed());
        }
    }

    /**
     * Decides who may volunteer. A resumed job has the same secret, because the profile stores it under the result folder. Without a
     * profile, as in a container, it derives from the identity that the result folder stores.
     */
    private Admission admit(Peer peer, Console console, Path folder) throws IOException {
        admission = UserFolders.of(shell().environment()).isPresent()
                ? secrets.resolve(
                        this, console, NameFolder.Kind.JOB, folder.toRealPath().toString(), null)
                : secrets.given(this).orElseGet(() -> derivedAdmission(peer.identity()));
        return admission;
    }

    private static Admission derivedAdmission(Identity identity) {
        byte[] bytes = Hashes.hkdfSha256(
                identity.seed().toArray(), Bytes.utf8("starling job secret").toArray(), SECRET_BYTES);
        return new Admission(Optional.of(Multibase.BASE32.encodeDigits(Bytes.wrap(bytes))), Admission.Source.GENERATED);
    }

    private boolean hasIdentity() {
        return settings.hasKey() || settings.state() != null;
    }

    /** Opens the session. A resumed job reuses its identity and port, so that its volunteers find it again. */
    private HostSession session(Console console, Path folder) throws IOException {
        SavedJobAddress before = SavedJobAddress.read(folder);
        settings.identity(hasIdentity() ? null : before.identity());
        if (before.hadLastingIdentity()) {
            settings.as(IdentityUse.SHORT_SERVER);
        }
        try {
            return HostSession.open(shell(), console, settings, peer -> company.applyAt(before.port(), peer));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.CANNOT_BIND || before.port() == 0 || given().contains("--listen")) {
                throw e;
            }
            console.note("port " + before.port() + " of the last run is taken: give volunteers the new address");
            return HostSession.open(shell(), console, settings, company::apply);
        }
    }

    private static @Nullable JobPage page(Console console, JobPage.Shown shown) {
        try {
            JobPage opened = JobPage.open(shown);
            console.note("page: " + opened.url());
            if (console.json()) {
                console.out().lineNow(new PageEvent(opened.url()));
            }
            return opened;
        } catch (IOException e) {
            console.note("cannot serve the web page: " + e.getMessage() + "; the job continues without it");
            return null;
        }
    }

    /** Returns the command that volunteers run to join. */
    private static String invitation(Peer peer, Admission admission) {
        JoinAddresses join = JoinAddresses.of(peer);
        return admission.invitation("volunteer " + join.options())
                + switch (join.scope()) {
                    case INTERNET -> "";
                    case LOCAL_NETWORK -> "  # in this network only; other networks need a 'starling seed --relay'";
                    case THIS_MACHINE ->
                        "  # on this computer only; add --mdns for the local network, or --bootstrap for other networks";
                };
    }

    private <T> T given(@Nullable T value, String otherwise) {
        if (value == null) {
            throw usage(otherwise);
        }
        return value;
    }

    private Limits limits() {
        try {
            return new Limits(fuel, memory, Limits.DEFAULT.outputBytes(), Duration.ofDays(1));
        } catch (IllegalArgumentException e) {
            throw usage("--memory must be at least 64KiB and less than 2GiB, not " + SizeText.of((double) memory));
        }
    }

    /** Returns a fingerprint of the program and its limits, which identifies the results that they produce. */
    private String fingerprint(byte[] bytes) {
        byte[] digest = Hashes.sha256(bytes);
        return HexFormat.of().formatHex(digest) + " " + memory + " " + fuel;
    }

    /** Describes the folder entries that were skipped. */
    private static String describeSkipped(List<String> others) {
        return others.isEmpty()
                ? ""
                : "; skipped hidden entries, which --hidden includes: "
                        + String.join(", ", others.subList(0, Math.min(others.size(), SKIPPED_NAMES_MAX)))
                        + (others.size() > SKIPPED_NAMES_MAX
                                ? " and " + (others.size() - SKIPPED_NAMES_MAX) + " more"
                                : "");
    }

    record PageEvent(String url) implements JsonEvent {}
}
