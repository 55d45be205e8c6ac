package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.identity.Identity;
import dev.starling.node.host.ContactLinks;
import dev.starling.node.host.FleetService;
import dev.starling.node.host.HostStatus;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.host.TunnelNotice;
import dev.starling.node.network.LocalSearch;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.SshConfig;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the peers of a process in step with the profile: it applies changed contacts, and publishes their addresses. This class is thread-safe. */
final class HostKeeper {
    private static final int POLLS_AT_START = 60;
    private static final int POLLS_PER_PUBLICATION = 10;

    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(30);

    /** The time for which a command that ends waits for the fleet's state. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration SETTLE_INTERVAL = Duration.ofMillis(10);

    private record Kept(ProfileHost host, boolean listens, Optional<FleetService> fleet) {}

    private final WatchedContacts contacts;
    private final TunnelLog log;
    private volatile boolean fixedAddresses;
    private final Optional<FleetFile> fleetFile;
    private final Optional<SshConfig> ssh;
    private final Map<String, String> environment;
    private final Map<ProfileHost, ContactLinks> memberLinks = new ConcurrentHashMap<>();
    private final List<Kept> hosts = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private @Nullable ProfileProcess process;
    private boolean started;
    private volatile boolean draining;
    private long polls;
    private String lastProblem = "";
    private @Nullable Contacts inSshConfig;

    /** @param fixedAddresses whether the user chose the listen addresses */
    HostKeeper(Shell shell, Console console, boolean fixedAddresses) {
        this.fixedAddresses = fixedAddresses;
        fleetFile = UserFolders.of(shell.environment()).map(FleetFile::new);
        environment = shell.environment();
        ssh = UserFolders.of(environment).map(SshConfig::new);
        contacts = new WatchedContacts(shell.environment(), this::note);
        log = new TunnelLog(console, contacts::last);
    }

    /** A blocked stderr must not delay the removal of a contact. */
    void note(String sentence) {
        log.note(sentence);
    }

    TunnelLog log() {
        return log;
    }

    Contacts contacts() {
        return contacts.current();
    }

    /**
     * Starts keeping a peer.
     *
     * @param member the identity for which it acts
     * @param listens whether it has the profile's identity and accepts connections
     * @param publisher receives the addresses, or null if the process is not part of a profile
     */
    synchronized ProfileHost add(
            Peer peer,
            Identity member,
            boolean listens,
            @Nullable ProfileProcess publisher,
            Consumer<TunnelNotice> notices) {
        ProfileHost host = new ProfileHost(peer, contacts::current, notices);
        hosts.add(new Kept(host, listens, fleetFile.map(file -> new FleetService(host, member, file, this::note))));
        process = publisher;
        polls = 0;
        if (publisher != null && publisher.rank() != RunningCommand.Rank.UP && hasFleet()) {
            LocalSearch.on(peer, member, Set.copyOf(contacts.current().memberIds())::contains);
        }
        refresh();
        if ((listens || publisher != null || hasFleet()) && !started) {
            started = true;
            Thread.ofVirtual().name("profile").start(this::run);
        }
        return host;
    }

    private boolean hasFleet() {
        return fleetFile.filter(file -> Files.exists(file.path())).isPresent();
    }

    void remove(ProfileHost host) {
        hosts.removeIf(kept -> kept.host().equals(host));
        memberLinks.remove(host);
    }

    void fixedAddresses(boolean value) {
        fixedAddresses = value;
    }

    List<String> problems() {
        return hosts.stream()
                .flatMap(kept -> kept.fleet().flatMap(FleetService::problem).stream())
                .toList();
    }

    /** Whichever command is the profile's host connects to the fleet, so that it learns of removals. {@code up} connects to all contacts itself. */
    private void followFleet(ProfileHost host, FleetService fleet) {
        fleet.poll();
        if (process != null && process.rank() != RunningCommand.Rank.UP && !draining) {
            memberLinks
                    .computeIfAbsent(host, _ -> new ContactLinks(host, MEMBER_TIMEOUT))
                    .update(
                            process.isHost()
                                    ? Contacts.NONE.with(contacts.last().fleet())
                                    : Contacts.NONE);
        }
    }

    /** Returns the state of each peer's contacts and tunnels. */
    List<HostStatus> survey() {
        return hosts.stream().map(kept -> HostStatus.of(kept.host())).toList();
    }

    /** Returns the response to {@code starling status} of a command that is not listed as a host there. */
    List<String> activity() {
        return List.of(new ActivityEvent(ProfileStatusFields.of(survey())).toJson());
    }

    private void run() {
        try {
            while (!stopped.await(WatchedContacts.POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                refreshAndReport();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void refreshAndReport() {
        String problem = "";
        try {
            refresh();
        } catch (PeerException e) {
            problem = String.valueOf(e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // If this thread ended, no later removal of a contact would take effect.
            problem = "cannot apply changes of the profile: " + e + "; retrying";
        }
        if (!problem.isEmpty() && !problem.equals(lastProblem) && stopped.getCount() > 0) {
            note(problem);
        }
        lastProblem = problem;
    }

    private synchronized void refresh() {
        for (Kept kept : hosts) {
            if (kept.host().offersServices()) {
                kept.host().refresh();
            }
            if (hasFleet()) {
                kept.fleet()
                        .ifPresent(
                                kept.listens() ? fleet -> followFleet(kept.host(), fleet) : FleetService::pollAsDialer);
            }
        }
        if (process == null || draining) {
            return;
        }
        ssh.filter(config -> Files.exists(config.path())).ifPresent(this::updateSsh);
        // Addresses change mostly at the start, so an idle host lists them less often.
        if (polls++ < POLLS_AT_START || polls % POLLS_PER_PUBLICATION == 0) {
            process.showAddresses(
                    hosts.stream()
                            .filter(Kept::listens)
                            .flatMap(kept -> kept.host().peer().addresses().stream())
                            .toList(),
                    fixedAddresses);
        } else {
            process.publish();
        }
    }

    private void updateSsh(SshConfig config) {
        Contacts current = contacts.current();
        if (inSshConfig == null || !current.isEquivalent(inSshConfig)) {
            inSshConfig = current;
            try {
                config.update(current, environment);
            } catch (PeerException e) {
                note(e.getMessage() + "; SSH keeps the earlier names until you run 'starling contacts ssh'");
            }
        }
    }

    /** Waits briefly until the members that a short command has dialed have sent the fleet's state, and that is stored. */
    void settle(StopSignal stop) {
        List<FleetService> dialers = hosts.stream()
                .filter(kept -> !kept.listens())
                .flatMap(kept -> kept.fleet().stream())
                .toList();
        if (dialers.isEmpty() || !hasFleet()) {
            return;
        }
        for (long left = SETTLE_TIMEOUT.dividedBy(SETTLE_INTERVAL); left > 0; left--) {
            refreshAndReport();
            if (dialers.stream().noneMatch(FleetService::isBusy) || stop.within(SETTLE_INTERVAL)) {
                break;
            }
        }
        // The last write may have followed the last refresh.
        refreshAndReport();
    }

    /** Stops publishing. Changes of the contacts apply until {@link #stop}. */
    void beginDrain() {
        draining = true;
    }

    void stop() {
        stopped.countDown();
    }

    @Name(ProfileStatusFields.ACTIVITY)
    record ActivityEvent(@Inline ProfileStatusFields.Activity activity) implements JsonEvent {}
}
