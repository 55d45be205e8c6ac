package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ListeningHost;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ProfileStatusFields;
import dev.starling.cli.session.TunnelLog;
import dev.starling.cli.space.SpaceFields;
import dev.starling.cli.space.SpaceService;
import dev.starling.cli.tunnel.TunnelLines;
import dev.starling.cli.tunnel.TunnelTables;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.host.AppliedSettings;
import dev.starling.node.host.CloneWarnings;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.DeclaredServices;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.host.HostStatus;
import dev.starling.node.host.InvalidExposure;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.host.Registration;
import dev.starling.node.monitoring.ServiceNotifier;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FileChanges;
import dev.starling.node.profile.LastSeenFile;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.service.ServiceProcess;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/**
 * One run of {@code starling up}. One thread at a time applies changes.
 *
 * <p>A mistake must not lock the owner out. After an invalid option, a running {@code up} keeps all its network options, and a new one
 * starts without that option, with the bootstrap peers of its previous run. An invalid {@code inbox-limit} or {@code inbox-allow} closes
 * the inbox. While the file cannot be read, the tunnels stay. A new {@code resume-timeout} or {@code timeout} applies to tunnels that start
 * afterwards.
 *
 * <p>If a configured {@code listen} address is unavailable at the start, {@code up} keeps trying it, and meanwhile uses free ports on the
 * configured interfaces, or on loopback if one of those is missing. A configured {@code state} folder whose disk is absent prevents the
 * start, because {@code up} would get a new identity. The event {@code reloaded} means that the whole file was valid and has been applied.
 */
final class UpRun implements DeclaredServices.Listener, AutoCloseable {
    /** The session itself applies the removal of a contact sooner. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The number of polls after which a part that could not be started is tried again. */
    private static final int POLLS_PER_RETRY = 2;

    /** A process that is killed loses at most this much of the times at which it last saw the contacts. */
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(15);

    private final Shell shell;
    private final Console console;
    private final ProfileSession session;
    private final TunnelLog log;
    private final UpNetwork network;
    private final Optional<Path> file;
    private final FileChanges changes;
    private final AtomicBoolean hangup = new AtomicBoolean();
    private final ServiceNotifier notifier;
    private final Optional<LastSeenFile> lastSeenFile;
    private final ListeningHost host;
    private final DeclaredServices services;
    private final ContactLinks links;
    private final Registration status;
    private final UpSettings initial;
    private final AppliedSettings applied;
    private final UpParts parts;
    private final OptionalParts running;
    private final UpProblems problems;

    /** The lines that wait for the event {@code listening}, which is the first line, or null after it. */
    private @Nullable List<Runnable> deferred = new ArrayList<>();

    private volatile UpSettings settings;
    private Contacts contacts = Contacts.NONE;
    private Map<PeerId, Instant> saved;
    private volatile boolean draining;

    /** Starts the tunnels and the other parts, so that they have their names before other commands can ask for them. */
    UpRun(
            CliCommand command,
            Console console,
            ProfileSession session,
            HostSettings options,
            UpSettings initial,
            AppliedSettings applied,
            UpParts parts) {
        this.applied = applied;
        this.parts = parts;
        shell = command.shell();
        this.console = console;
        this.session = session;
        this.initial = initial;
        settings = initial;
        log = session.log();
        problems = new UpProblems(log::note);

        Optional<UserFolders> folders = UserFolders.of(shell.environment());
        // A pipe can be read only once.
        file = command.configurationFile()
                .or(() -> folders.map(UserFolders::configFile))
                .filter(path -> !StagedFile.isPipeOrDevice(path));
        changes = new FileChanges(file);
        // Without a terminal or under nohup there may be no SIGHUP, and changed files are noticed anyway.
        shell.worlds().hangupTo(() -> hangup.set(true));
        notifier = new ServiceNotifier(shell.environment(), log::note);
        Optional<UserFolders> profile = folders.filter(_ -> session.process().isPresent());
        lastSeenFile = profile.map(LastSeenFile::new);
        saved = lastSeenFile.map(LastSeenFile::read).orElse(Map.of());
        host = session.ownHosts().getFirst();
        running = new OptionalParts(host.world());
        network = new UpNetwork(shell, session, profile, initial.host());
        services = new DeclaredServices(host.tunnels(), options.joinTimeout(), this);
        links = new ContactLinks(host.world(), host.tunnels(), options.joinTimeout(), saved);
        apply(initial);
        status = session.showStatus(
                "up", host, this::describe, Map.of(SpaceService.NAME, new SpaceService(parts.spaces)));
    }

    List<Multiaddr> bootstrap() {
        return network.settings().network().bootstrap();
    }

    private StatusFields describe() {
        return new StatusFields(
                ProfileStatusFields.of(List.of(HostStatus.of(host.tunnels(), links, services))),
                parts.inbox().map(inbox -> ProfileStatusFields.inbox(inbox.status(), session.contacts())),
                SpaceFields.of(parts.spaces),
                Stream.of(
                                network.problems(),
                                problems.all(),
                                session.fleetProblems(),
                                session.process().flatMap(ProfileProcess::problem).stream()
                                        .toList())
                        .flatMap(List::stream)
                        .toList());
    }

    /** Withdraws access first, because starting a part can block on its disk. */
    private void apply(UpSettings next) {
        // After a failure below, a retry must not bring back the earlier settings.
        settings = next;
        Contacts current = host.tunnels().refresh();
        TunnelTables tables = next.tables();
        UpSettings.Host options = next.isDoubtful() ? network.settings() : next.host();
        services.timeout(options.timeout());
        links.timeout(options.timeout());
        List<OptionalParts.Part> wanted = parts.of(next);
        running.retain(wanted);
        // A file that is unreadable at the start says nothing about access, so the stored grants stay.
        List<TunnelDeclaration> exposes =
                next.configuration().content().unreadable().isPresent()
                        ? List.of()
                        : applied.grant(tables.exposes(), tables.invalidExposes(), current);
        host.tunnels().resumeTimeout(next.resumeTimeout().orElse(ProfileHost.RESUME_TIMEOUT));
        services.update(
                exposes,
                Stream.concat(
                                tables.forwards().stream(),
                                tables.invalidForwards().stream().filter(services::runs))
                        .toList(),
                current);
        problems.set(UpProblems.Source.SETTINGS, problemsOf(next, exposes, current));
        List<String> failures = new ArrayList<>();
        OptionalParts.attempt(() -> applied.save(options.network().bootstrap()), failures::add);
        if (!draining) {
            links.update(current);
            OptionalParts.attempt(() -> failures.addAll(network.apply(options, current, links.kept())), failures::add);
            failures.addAll(running.start(wanted));
        }
        problems.set(UpProblems.Source.PARTS, failures);
        if (deferred == null
                && !(current.fleet().self().equals(contacts.fleet().self())
                        && current.fleet().seeds().equals(contacts.fleet().seeds()))) {
            // The default listeners and the bootstrap peers depend on the fleet.
            hangup.set(true);
        }
        contacts = current;
    }

    private List<String> problemsOf(UpSettings next, List<TunnelDeclaration> exposes, Contacts current) {
        List<String> all = new ArrayList<>(next.tables().mistakes());
        for (InvalidExposure table : next.tables().invalidExposes()) {
            all.add("[expose." + table.name() + "] is invalid, so it "
                    + exposes.stream()
                            .filter(one -> one.name().equals(table.name()))
                            .findFirst()
                            .map(kept -> kept.everyone()
                                    ? "stays public"
                                    : "admits only " + String.join(", ", kept.allowed()))
                            .orElse("admits no peer")
                    + " until it is corrected");
        }
        exposes.forEach(tunnel -> all.addAll(tunnel.warnings(current)));
        if (next.hasInboxMistake()) {
            all.add("the inbox is closed until its settings are corrected");
        }
        if (next.configuration().blank()
                || (next.configuration().file().isEmpty()
                        && initial.configuration().file().isPresent())) {
            file.ifPresent(path -> all.add(
                    path + " is empty or missing, so it declares no tunnels; restore it if that is not intended"));
        }
        all.addAll(current.warningsFor("inbox-allow", next.inbox().allowed(next.configuration())));
        all.addAll(current.warningsFor("keep-allow", next.keeper().allowed()));
        if (next.isDoubtful() && !next.host().equals(network.settings())) {
            all.add("the earlier network settings remain until the file is corrected");
        }
        List<String> needRestart = next.needRestart(initial);
        if (!needRestart.isEmpty()) {
            all.add("restart 'starling up' to apply these settings: " + String.join(", ", needRestart));
        }
        return all.stream().distinct().toList();
    }

    /**
     * Admits the profile's other commands, prints the {@code listening} event, and blocks until the command is stopped.
     *
     * @param reader reads the configuration again
     */
    void serve(ServiceProcess service, UpWatchdog watchdog, Supplier<UpSettings> reader) {
        watchdog.start(() -> session.stop().isSigterm(), () -> settings.drain().timeout());
        synchronized (this) {
            session.process()
                    .ifPresent(process -> process.onReload(() -> {
                        hangup.set(true);
                        poll(reader, /* retry= */ false);
                    }));
            session.admitOthers();
            printListening();
            service.publish(session.stop()::terminate);
            notifier.ready();
            network.poll();
        }
        long pollsPerSave = SAVE_INTERVAL.dividedBy(POLL_INTERVAL);
        for (long polls = 1; !session.stop().within(POLL_INTERVAL); polls++) {
            poll(reader, polls % POLLS_PER_RETRY == 0);
            problems.set(
                    UpProblems.Source.INSTALLATION, watchdog.problem().stream().toList());
            problems.set(UpProblems.Source.CLONES, CloneWarnings.of(host.tunnels()));
            service.publish(session.stop()::terminate);
            if (polls % pollsPerSave == 0) {
                saveLastSeen();
            }
        }
        notifier.stopping();
        draining = true;
        DrainOptions.whilePolling(
                POLL_INTERVAL, () -> poll(reader, /* retry= */ false), () -> session.drainOnSigterm(settings.drain()));
        session.stop().check();
    }

    /** A shortage of file descriptors, for example, must not end the open connections or lose a change. */
    private synchronized void poll(Supplier<UpSettings> reader, boolean retry) {
        List<String> failures = new ArrayList<>();
        boolean requested = hangup.getAndSet(false);
        if (requested) {
            changes.repeat();
        }
        if (file.isPresent() && (changes.poll() || requested)) {
            OptionalParts.attempt(
                    () -> reload(reader, requested),
                    reason -> failures.add(
                            "the previous configuration remains until the file can be applied: " + reason));
        }
        network.poll();
        if (!host.tunnels().refresh().isEquivalent(contacts)
                || (retry && (services.hasFailures() || problems.has(UpProblems.Source.PARTS)))) {
            OptionalParts.attempt(
                    () -> apply(settings),
                    reason -> failures.add("cannot apply changes of the profile: " + reason + "; retrying"));
        }
        problems.set(UpProblems.Source.RELOAD, failures);
    }

    private void reload(Supplier<UpSettings> reader, boolean requested) {
        UpSettings next;
        try {
            next = reader.get();
        } catch (CommandFailed | ParameterException e) {
            throw new PeerException(PeerException.Code.STORAGE, String.valueOf(e.getMessage()), e);
        }
        next.configuration().content().unreadable().ifPresent(mistake -> {
            throw new PeerException(PeerException.Code.STORAGE, mistake.message());
        });
        if (requested
                || problems.has(UpProblems.Source.RELOAD)
                || !next.configuration().equals(settings.configuration())) {
            applyAndReport(next);
        }
        changes.applied();
    }

    private void applyAndReport(UpSettings next) {
        // systemd would take these notifications for the end of the shutdown.
        Optional<ServiceNotifier> manager = draining ? Optional.empty() : Optional.of(notifier);
        manager.ifPresent(ServiceNotifier::reloading);
        try {
            apply(next);
        } finally {
            manager.ifPresent(ServiceNotifier::ready);
        }
        if (next.tables().mistakes().isEmpty()) {
            List<String> names = services.exposedNames();
            log.result(() -> new ReloadedEvent(names, next.needRestart(initial)), () -> "reloaded the configuration");
        } else {
            log.note("the valid parts of the file have replaced the previous configuration");
        }
    }

    private void printListening() {
        List<Multiaddr> addresses = host.peer().addresses();
        console.result(
                () -> TunnelLines.listening(host.ticket(), addresses, services.exposedNames()),
                () -> console.paint().strong("up as " + host.peer().peerId()) + ", with " + describeContacts()
                        + console.paint().faint(" (press Ctrl-C to stop)"));
        TunnelLines.isolation(bootstrap(), addresses).ifPresent(log::note);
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
                () -> new ExposedEvent(tunnel.name(), tunnel.target().toString(), tunnel.allowed(), tunnel.everyone()),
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
        print(() -> log.result(() -> new RemovedEvent(table), () -> TerminalText.inline("[" + table + "] has ended")));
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
        running.close();
    }

    record ReloadedEvent(List<String> services, List<String> needRestart) implements JsonEvent {}

    record ExposedEvent(
            String name,
            String target,
            List<String> allow,
            @Name("public") boolean everyone) implements JsonEvent {}

    record RemovedEvent(String table) implements JsonEvent {}

    record StatusFields(
            @Inline ProfileStatusFields.Activity activity,
            Optional<JsonEvent> inbox,
            Optional<List<SpaceFields>> spaces,
            List<String> problems) {}
}
