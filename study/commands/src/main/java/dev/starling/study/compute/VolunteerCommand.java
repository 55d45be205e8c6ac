package dev.starling.study.compute;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Parser;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.SecretOptions;
import dev.starling.internal.programs.local.DailyTimeRange;
import dev.starling.internal.programs.local.IdleMonitor;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import dev.starling.programs.jobs.JobAccess;
import dev.starling.programs.jobs.Volunteer;
import dev.starling.programs.jobs.VolunteerJob;
import dev.starling.programs.jobs.VolunteerOptions;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling volunteer}. */
@Command(
        header = "Donate this computer's idle time to other people's jobs.",
        description = {
            "Computes for the 'starling compute' whose invitation you run, or with --open for any open job. Programs run in a sandbox without access to files or the"
                    + " network. Ctrl-C stops them at once; finished work is still credited.",
            "",
            "Pauses while other programs keep the computer busy, and while it runs on battery.",
            "",
            "With --json {\"event\":\"job\",\"submitter\",\"name\",\"refused\"}, {\"event\":\"paused\",\"reason\"}, {\"event\":\"resumed\"}"
                    + " and at the end {\"event\":\"summary\",\"jobs\",\"done\",\"credit\"}."
        },
        footer = {
            "  STARLING_SECRET=… starling volunteer --mdns",
            "  starling volunteer --open --bootstrap /ip4/192.0.2.7/tcp/9001 --hours 22:00-07:00 --cores 2"
        })
public final class VolunteerCommand extends CliCommand {
    private static final int CORES_MAX = 1_024;
    /** The number of samples after which a missing connection is reported. */
    private static final int CONNECT_WARNING_SAMPLES = 2;

    private static final long MEMORY_MIN = 64 << 10;

    @Range(min = 1, max = CORES_MAX)
    @Option(
            names = "--cores",
            paramLabel = "N",
            order = 1,
            description = "Number of inputs to compute in parallel. Default: the number of cores.")
    private @Nullable Integer cores;

    @Range(min = MEMORY_MIN)
    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            order = 2,
            converter = ByteSize.class,
            description = "Memory limit for each running program, e.g. 512MiB;"
                    + " jobs that need more are refused. Default: 256MiB.")
    private Long memory = VolunteerOptions.DEFAULT.memoryBytes();

    @Option(
            names = "--hours",
            paramLabel = "FROM-TO",
            order = 3,
            converter = HoursConverter.class,
            description = "Compute only during these hours (local time), such as 22:00-07:00. Default: all day.")
    private @Nullable DailyTimeRange hours;

    @Option(names = "--always", order = 4, description = "Do not pause while the computer is in use or on battery.")
    private boolean always;

    @Mixin
    private final SecretOptions secrets = new SecretOptions();

    @Mixin
    private final DiscoveryOptions company = new DiscoveryOptions();

    @Mixin
    private final HostSettings settings = new HostSettings();

    public VolunteerCommand(Shell shell) {
        super(shell);
    }

    private int parallelism() {
        return cores == null ? Runtime.getRuntime().availableProcessors() : cores;
    }

    @Override
    public void checkValues() {
        settings.check(this);
        secrets.check(this);
        if (always && hours != null) {
            throw usage("--always and --hours cannot be combined: leave out one");
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        int parallelism = parallelism();
        VolunteerOptions options = VolunteerOptions.DEFAULT.cores(parallelism).memoryBytes(memory);
        JobPrinter printer = new JobPrinter(console);
        Optional<Admission> given = secrets.given(this);
        Admission admission =
                given.orElseGet(() -> UserFolders.of(shell().environment()).isPresent()
                        ? secrets.resolve(this, console, NameFolder.Kind.JOB, "volunteer", null)
                        : new Admission(Optional.of(NameFolder.newSecret(new SecureRandom())), Admission.Source.NEW));
        try (HostSession session = HostSession.open(shell(), console, settings, company::apply);
                Volunteer volunteer = Volunteer.on(session.peer(), accessOf(admission), options, printer::onJob)) {
            session.drainOnSigterm(new DrainOptions());
            console.note(
                    company.hasBootstrap()
                            ? "offering " + parallelism + (parallelism == 1 ? " core" : " cores")
                                    + "; press Ctrl-C to stop"
                            : "waiting for jobs; press Ctrl-C to stop");
            if (given.isEmpty()) {
                console.note(
                        "without a job's invitation or --open, only jobs that start like this can use this computer:  "
                                + admission.invitation("compute …"));
            }
            if (company.isIsolated()) {
                console.note(
                        "only jobs on this machine can find this volunteer; for others, add --mdns for the local network, or the --bootstrap option that"
                                + " 'starling compute' prints");
            }
            try {
                if (always) {
                    session.stop().within(IdleMonitor.SAMPLE_INTERVAL.multipliedBy(CONNECT_WARNING_SAMPLES));
                    session.stop().check();
                    company.warnIfUnconnected(session, console);
                    session.stop().await();
                }
                pauseWhileInUse(session, volunteer, parallelism, console);
            } finally {
                printer.summary(volunteer.jobs());
            }
        }
        return 0;
    }

    static JobAccess accessOf(Admission admission) {
        return admission.secret().map(JobAccess::withSecret).orElse(JobAccess.OPEN);
    }

    /** Pauses and resumes computing, so that the computer's owner has priority. */
    private void pauseWhileInUse(HostSession session, Volunteer volunteer, int parallelism, Console console) {
        IdleMonitor use = new IdleMonitor(IdleMonitor.thisComputer(), hours);
        String before = "";
        for (long sample = 0; ; sample++) {
            if (sample == CONNECT_WARNING_SAMPLES) {
                company.warnIfUnconnected(session, console);
            }
            String now = use.pauseReason();
            if (!now.equals(before)) {
                volunteer.cores(now.isEmpty() ? parallelism : 0);
                if (console.json()) {
                    console.out().lineNow(now.isEmpty() ? new ResumedEvent() : new PausedEvent(now));
                } else {
                    console.note(now.isEmpty() ? "resumed" : "paused: " + now);
                }
                before = now;
            }
            session.stop().within(IdleMonitor.SAMPLE_INTERVAL);
            session.stop().check();
        }
    }

    /** Prints the accepted and refused jobs, and the summary. */
    private static final class JobPrinter {
        private final Console console;
        private final Map<String, VolunteerJob> known = new HashMap<>();

        JobPrinter(Console console) {
            this.console = console;
        }

        synchronized void onJob(VolunteerJob now) {
            String key = now.submitter() + " " + now.name() + " " + now.refused();
            VolunteerJob before = known.put(key, now);
            if (before != null) {
                return;
            }
            if (console.json()) {
                console.out()
                        .lineNow(new JobEvent(
                                now.submitter().toString(),
                                now.name(),
                                now.refused().isEmpty() ? null : now.refused()));
            } else {
                String name = TerminalText.inline(now.name()) + " of " + now.submitter();
                console.note(now.refused().isEmpty() ? "accepts " + name : "refuses " + name + ": " + now.refused());
            }
        }

        void summary(List<VolunteerJob> all) {
            long done = all.stream().mapToLong(VolunteerJob::done).sum();
            long credit = all.stream().mapToLong(VolunteerJob::credit).sum();
            console.result(
                    () -> new SummaryEvent(all.size(), done, credit),
                    () -> done + (done == 1 ? " result" : " results") + " for " + all.size()
                            + (all.size() == 1 ? " job" : " jobs") + ", " + credit + " steps");
        }
    }

    static final class HoursConverter implements Parser<DailyTimeRange> {
        @Override
        public DailyTimeRange read(String text) {
            return DailyTimeRange.parse(text);
        }
    }

    record SummaryEvent(int jobs, long done, long credit) implements JsonEvent {}

    record JobEvent(String submitter, String name, @Nullable String refused) implements JsonEvent {}

    record PausedEvent(String reason) implements JsonEvent {}

    record ResumedEvent() implements JsonEvent {}
}
