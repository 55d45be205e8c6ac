package dev.starling.cli.compute;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Problems;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Stop;
import dev.starling.cli.session.Company;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.compute.Limits;
import dev.starling.compute.ProgramRefused;
import dev.starling.compute.Worker;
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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling compute}. */
@Command(
        header = "Run a program for many inputs, here and on computers that others lend.",
        description = {
            "The program is WebAssembly with WASI, as C, Rust and Go make it: it reads one input on stdin and writes its result to stdout. It reaches"
                    + " nothing else of a computer, and gives the same result on every one. Interrupted, the same command goes on.",
            "",
            "Others help by 'starling volunteer', and see program and inputs. What they say counts when two agree, or one who was right"
                    + " often; where two differ this computer looks itself.",
            "",
            "With --json {\"event\":\"page\",\"url\"}, {\"event\":\"failed-unit\",\"unit\",\"reason\"}, for each that has helped"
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
    private static final Set<String> WITH_OTHERS =
            Set.of("--copies", "--page", "--bootstrap", "--listen", "--mdns", "--private");
    /** By then a connection is there, or something is wrong. */
    private static final Duration REACHED = Duration.ofSeconds(10);

    private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
    private static final int OTHERS_TOLD = 3;

    @Parameters(arity = "0..1", paramLabel = "PROGRAM", description = "A .wasm file, built for wasm32-wasi.")
    private @Nullable Path program;

    @Option(
            names = "--inputs",
            paramLabel = "PATH",
            order = 1,
            description = "A folder, each file of which is an input, or a file with one on each line.")
    private @Nullable Path inputs;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            order = 2,
            description = "Where results go, under the names of the inputs or on the same lines.")
    private @Nullable Path out;

    @Option(names = "--local", order = 3, description = "On this computer alone, without any network.")
    private boolean local;

    @Option(
            names = "--copies",
            paramLabel = "N",
            order = 7,
            description =
                    "How many have to agree on a result, whoever they are; 1 where all are friends. Default: two, or one who was right"
                            + " ten times.")
    private @Nullable Integer copies;

    @Option(
            names = "--page",
            order = 8,
            description = "Serve a page on this machine: each input, who has it, where two differ, and who is trusted.")
    private boolean page;

    @Mixin
    private final Company company = new Company();

    @Mixin
    private final HostSettings settings = new HostSettings();

    @Option(
            names = "--cores",
            paramLabel = "N",
            order = 4,
            description = "How many inputs at once here; 0 leaves all to others. Default: all cores.")
    private @Nullable Integer cores;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            order = 5,
            converter = ByteSize.class,
            description = "How much the program may have for each input. Default: 64MiB.")
    private Long memory = Limits.DEFAULT.memoryBytes();

    @Option(
            names = "--fuel",
            paramLabel = "STEPS",
            order = 6,
            description = "How many steps it may take for each input. Default: 1000000000000, half an hour or so.")
    private Long fuel = Limits.DEFAULT.fuel();

    public ComputeCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        Path module = given(program, "which program? Name a .wasm file");
        Path from = given(inputs, "--inputs names a folder or a file with what is to be computed");
        Path to = given(out, "--out names a folder for the results");
        settings.check(this);
        given().stream()
                .filter(option -> local && WITH_OTHERS.contains(option))
                .findFirst()
                .ifPresent(option -> {
                    throw usage("--local is without others: leave out " + option);
                });
        if (copies != null && (copies < 1 || copies > COPIES_MAX)) {
            throw usage("--copies is 1 to " + COPIES_MAX + ", not " + copies);
        }
        int many = cores == null ? Runtime.getRuntime().availableProcessors() : cores;
        if (many < (local ? 1 : 0) || many > CORES_MAX) {
            throw usage("--cores is " + (local ? 1 : 0) + " to " + CORES_MAX + ", not " + many);
        }
        Limits limits = limits();
        try {
            byte[] bytes = readProgram(module);
            try (Worker first = Worker.of(bytes, limits)) {
                Units units = Files.isDirectory(from) ? FolderUnits.of(from, to) : LineUnits.of(from, to);
                if (units.names().isEmpty()) {
                    throw new CommandFailed(from + " has no inputs" + beside(units.others()));
                }
                if (!units.others().isEmpty()) {
                    int count = units.names().size();
                    console.note(count + (count == 1 ? " input" : " inputs") + beside(units.others()));
                }
                try (ResultFolder _ = ResultFolder.open(to, told(bytes), units)) {
                    return results(console, bytes, first, many, new Results(units, new Journal(units.journal())));
                }
            }
        } catch (ProgramRefused refused) {
            throw new CommandFailed(module + " is not run: " + refused.getMessage());
        } catch (IOException e) {
            String where = e instanceof FileSystemException at && at.getFile() != null ? at.getFile() : to.toString();
            throw new CommandFailed(where + ": " + Problems.text(e));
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

    private int results(Console console, byte[] bytes, Worker first, int many, Results units) throws IOException {
        Report report = new Report(console, new Progress(shell(), console.json()), units);
        if (local) {
            Stop stop = new Stop();
            shell().worlds().signalsTo(stop);
            int exitCode = new LocalRound(units, stop, report).run(first, many);
            ReturnAddress.delete(given(out, ""));
            return exitCode;
        }
        if (bytes.length > Jobs.PROGRAM_BYTES_MAX) {
            throw new CommandFailed(program + " has " + bytes.length + " bytes, and others get up to "
                    + Jobs.PROGRAM_BYTES_MAX + ": build it without debug information, or use --local");
        }
        JobOptions options = JobOptions.of(String.valueOf(given(program, "").getFileName()))
                .limits(limits())
                .cores(many);
        return together(console, bytes, copies == null ? options : options.copies(copies), new Helped(units, report));
    }

    private int together(Console console, byte[] program, JobOptions options, Helped units) throws IOException {
        Path folder = given(out, "");
        try (HostSession session = session(console, folder);
                Jobs jobs = Jobs.on(session.peer());
                Job job = jobs.prepare(program, units, options)) {
            int port = session.peer().addresses().stream()
                    .flatMap(address -> address.endpoint().stream())
                    .mapToInt(endpoint -> endpoint.port())
                    .findFirst()
                    .orElse(0);
            new ReturnAddress(hasIdentity() ? null : session.peer().identity(), port).write(folder);
            units.recall(job);
            job.begin();
            String invitation = invitation(session.peer());
            console.note("others help by  " + invitation);
            int needed = copies == null ? 2 : copies;
            if (options.cores() == 0 && needed > 1) {
                console.note("with --cores 0 it takes " + needed
                        + " volunteers to confirm each other's results; with --copies 1 one is enough");
            }
            try (JobPage _ = page
                    ? page(console, new JobPage.Shown(options.name(), invitation, job, units.count(), units::name))
                    : null) {
                if (!session.await("results", () -> job.await(REACHED))) {
                    company.tellIfAlone(session, console);
                    do {
                        if (options.cores() == 0) {
                            session.await("progress", () -> job.picture(1)).ifPresent(units::tellIfStalled);
                        }
                    } while (!session.await("results", () -> job.await(LOOK_EVERY)));
                }
            } catch (Stop.Stopped interrupted) {
                job.suspend();
                units.interrupted(job.status());
                throw interrupted;
            } catch (PeerException e) {
                throw new CommandFailed(String.valueOf(e.getMessage()));
            }
            ReturnAddress.delete(folder);
            return units.finish(job.status());
        }
    }

    private boolean hasIdentity() {
        return settings.hasKey() || settings.state() != null;
    }

    /** A job that goes on is who it was, and where. */
    private HostSession session(Console console, Path folder) throws IOException {
        ReturnAddress before = ReturnAddress.read(folder);
        settings.identity(hasIdentity() ? null : before.identity());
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
                console.out()
                        .lineNow(
                                JsonLine.event("page").with("url", opened.url()).end());
            }
            return opened;
        } catch (IOException e) {
            console.note("no page: " + e.getMessage());
            return null;
        }
    }

    /** What others type, wherever they are. */
    private static String invitation(Peer peer) {
        JoinAddresses join = JoinAddresses.of(peer);
        return "starling volunteer " + join.options()
                + switch (join.scope()) {
                    case INTERNET -> "";
                    case LOCAL_NETWORK -> "  # in this network only; other networks need a 'starling seed --relay'";
                    case THIS_MACHINE ->
                        "  # on this computer alone; --mdns lets in those of the local network, --bootstrap others";
                };
    }

    private <T> T given(@Nullable T value, String otherwise) {
        if (value == null) {
            throw usage(otherwise);
        }
        return value;
    }

    private Limits limits() {
        if (fuel < 1) {
            throw usage("--fuel is at least 1, not " + fuel);
        }
        try {
            return new Limits(fuel, memory, Limits.DEFAULT.outputBytes(), Duration.ofDays(1));
        } catch (IllegalArgumentException e) {
            throw usage("--memory is 64KiB to less than 2GiB, not " + ByteSize.text((double) memory));
        }
    }

    /** By what results of this program, with these limits, are told apart. */
    private String told(byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            return HexFormat.of().formatHex(digest) + " " + memory + " " + fuel;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JVM has SHA-256", e);
        }
    }

    /** What is in the folder and no input. */
    private static String beside(List<String> others) {
        return others.isEmpty()
                ? ""
                : "; left out, as hidden or no files: "
                        + String.join(", ", others.subList(0, Math.min(others.size(), OTHERS_TOLD)))
                        + (others.size() > OTHERS_TOLD ? " and " + (others.size() - OTHERS_TOLD) + " more" : "");
    }
}
