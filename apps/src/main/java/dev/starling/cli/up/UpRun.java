package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.HostStatusServer;
import dev.starling.cli.session.ListeningHost;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ReachabilityReport;
import dev.starling.cli.session.TunnelLog;
import dev.starling.cli.tunnel.TunnelLines;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.DeclaredServices;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.host.HostStatus;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.monitoring.ServiceNotifier;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FileChanges;
import dev.starling.node.profile.LastSeenFile;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/** One run of {@code starling up}. The command's thread applies all changes. */
final class UpRun implements DeclaredServices.Listener, AutoCloseable {
    /** The session itself applies the removal of a contact sooner. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The number of polls after which a tunnel that could not be started is tried again. */
    private static final int POLLS_PER_RETRY = 2;

    /** A process that is killed loses at most this much of the times at which it last saw the contacts. */
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(15);

    private final Shell shell;
    private final Console console;
    private final ProfileSession session;
    private final TunnelLog log;
    private final List<Multiaddr> bootstrap;
    private final Optional<Path> file;
    private final FileChanges changes;
    private final AtomicBoolean hangup = new AtomicBoolean();
    private final ServiceNotifier notifier;
    private final Optional<LastSeenFile> lastSeenFile;
    private final ListeningHost host;
    private final DeclaredServices services;
    private final ContactLinks links;
    private final CommandEnvironment.StatusRegistration status;
    private final UpSettings initial;

    /** The lines that wait for the event {@code listening}, which is the first line, or null after it. */
    private @Nullable List<Runnable> deferred = new ArrayList<>();

    private UpSettings settings;
    private Contacts contacts = Contacts.NONE;
    private Map<PeerId, Instant> saved;
    private String lastProblem = "";

    /** Opens the host and starts the tunnels. */
    UpRun(CliCommand command, Console console, ProfileSession session, HostSettings options, UpSettings initial) {
        shell = command.shell();
        this.console = console;
        this.session = session;
        this.initial = initial;
        settings = initial;
        log = session.log();
        bootstrap = command.valuesOf("--bootstrap", Multiaddr.class);
        Optional<UserFolders> folders = UserFolders.of(shell.environment());
        file = command.configurationFile().or(() -> folders.map(UserFolders::configFile));
        changes = new FileChanges(file);
        // Without a terminal or under nohup there may be no SIGHUP, and changed files are noticed anyway.
        shell.worlds().hangupTo(() -> hangup.set(true));
        notifier = new ServiceNotifier(shell.environment(), log::note);
        lastSeenFile = folders.filter(_ -> session.process().isPresent()).map(LastSeenFile::new);
        saved = lastSeenFile.map(LastSeenFile::read).orElse(Map.of());
        session.connect();
        host = session.ownHosts().getFirst();
        services = new DeclaredServices(host.tunnels(), options.joinTimeout(), this);
        links = new ContactLinks(host.world(), host.tunnels(), options.joinTimeout(), saved);
        apply();
        status = HostStatusServer.start(
                shell, options, session, "up", host, () -> List.of(HostStatus.of(host.tunnels(), links, services)));
    }

    private void apply() {
        contacts = host.tunnels().refresh();
        host.tunnels().resumeTimeout(settings.resumeTimeout().orElse(ProfileHost.RESUME_TIMEOUT));
        services.update(settings.exposes(), settings.forwards(), contacts);
        links.update(contacts);
    }

    /**
     * Admits the profile's other commands, prints the {@code listening} event, and blocks until the command is stopped.
     *
     * @param reader reads the configuration again
     */
    void serve(Supplier<UpSettings> reader, DrainOptions drain) {
        session.admitOthers();
        printListening();
        notifier.ready();
        ReachabilityReport.start(host, bootstrap, log);
        long pollsPerSave = SAVE_INTERVAL.dividedBy(POLL_INTERVAL);
        for (long polls = 1; !session.stop().within(POLL_INTERVAL); polls++) {
            String problem = "";
            try {
                poll(reader, polls % POLLS_PER_RETRY == 0);
            } catch (RuntimeException | LinkageError e) {
                // A shortage of file descriptors, for example, must not end the open connections.
                problem = "cannot apply changes of the profile: " + e + "; retrying";
            }
            if (!problem.isEmpty() && !problem.equals(lastProblem)) {
                log.note(problem);
            }
            lastProblem = problem;
            if (polls % pollsPerSave == 0) {
                saveLastSeen();
            }
        }
        notifier.stopping();
        session.drainOnSigterm(drain);
        session.stop().check();
    }

    private void poll(Supplier<UpSettings> reader, boolean retry) {
        boolean changed = changes.poll();
        boolean requested = hangup.getAndSet(false);
        if (changed || requested) {
            reload(reader, requested);
        } else if (!session.contacts().all().equals(contacts.all()) || (retry && services.hasFailures())) {
            apply();
        }
    }

    private void reload(Supplier<UpSettings> reader, boolean requested) {
        notifier.reloading();
        try {
            UpSettings next = reader.get();
            if (!requested
                    && next.configuration()
                            .inFile()
                            .equals(settings.configuration().inFile())) {
                return;
            }
            if (next.configuration().blank() || next.configuration().file().isEmpty()) {
                // A full disk can truncate the file. Contacts are still removed at once, and a comment counts as
                // content.
                requireNothingLost();
            }
            settings = next;
            apply();
            List<String> needRestart = next.needRestart(initial);
            if (!needRestart.isEmpty()) {
                log.note("restart 'starling up' to apply these settings: " + String.join(", ", needRestart));
            }
            log.result(
                    () -> JsonLine.event("reloaded")
                            .with("services", services.exposedNames())
                            .with("needRestart", needRestart),
                    () -> "reloaded the configuration");
        } catch (CommandFailed | ParameterException | PeerException invalid) {
            log.note("the previous configuration remains, because the new one cannot be used: " + invalid.getMessage());
        } finally {
            notifier.ready();
        }
    }

    private void requireNothingLost() {
        if (!settings.exposes().isEmpty() || !settings.forwards().isEmpty()) {
            throw new CommandFailed(file.map(Path::toString).orElse("the file")
                    + " is empty or missing; restore it, or write a comment into it to end all tunnels");
        }
    }

    private void printListening() {
        List<Multiaddr> addresses = host.peer().addresses();
        console.result(
                () -> TunnelLines.listening(host.ticket(), addresses, services.exposedNames()),
                () -> console.paint().strong("up as " + host.peer().peerId()) + ", with " + describeContacts()
                        + console.paint().faint(" (press Ctrl-C to stop)"));
        TunnelLines.isolation(bootstrap, addresses).ifPresent(log::note);
        if (contacts.all().size() > ContactLinks.CONTACTS_MAX) {
            log.note("only the first " + ContactLinks.CONTACTS_MAX
                    + " contacts are kept connected; the others are dialed when you use them");
        }
        log.beVerbose();
        List<Runnable> lines = deferred;
        deferred = null;
        if (lines != null) {
            lines.forEach(Runnable::run);
        }
    }

    private String describeContacts() {
        int count = contacts.all().size();
        return switch (count) {
            case 0 -> "no contacts yet; add one with 'starling pair NAME'";
            case 1 -> "the contact " + contacts.all().firstKey();
            default -> count + " contacts";
        };
    }

    private void print(Runnable line) {
        if (deferred == null) {
            line.run();
        } else {
            deferred.add(line);
        }
    }

    @Override
    public void exposed(TunnelDeclaration tunnel) {
        print(() -> log.result(
                () -> JsonLine.event("exposed")
                        .with("name", tunnel.name())
                        .with("target", tunnel.target().toString())
                        .with("allow", tunnel.allowed())
                        .with("public", tunnel.everyone()),
                () -> TunnelLines.exposed(tunnel, console.paint())));
    }

    @Override
    public void forwarded(ForwardDeclaration tunnel, TunnelAddress bound) {
        print(() -> log.result(
                () -> TunnelLines.forwarding(bound, tunnel.peer(), tunnel.service()),
                () -> TunnelLines.forwarded(bound, tunnel.peer(), tunnel.service(), console.paint())));
        TunnelLines.sharedAccess(bound, tunnel.service()).ifPresent(log::note);
    }

    @Override
    public void removed(String table) {
        print(() -> log.result(
                () -> JsonLine.event("removed").with("table", table),
                () -> TerminalText.inline("[" + table + "] has ended")));
    }

    @Override
    public void problem(String sentence) {
        log.note(sentence);
    }

    private void saveLastSeen() {
        Map<PeerId, Instant> times = links.lastSeen();
        if (lastSeenFile.isPresent() && !times.equals(saved)) {
            saved = times;
            try {
                lastSeenFile.get().write(times);
            } catch (PeerException e) {
                log.note(e.getMessage()
                        + "; after a restart, 'starling status' will not know when contacts were last seen");
            }
        }
    }

    /** The tunnels end with the host. */
    @Override
    public void close() {
        status.close();
        saveLastSeen();
        links.close();
    }
}
