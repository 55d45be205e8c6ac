package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.ExposedServices;
import dev.starling.node.profile.SharedIdentity;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a listening process in step with the user's profile. It publishes the process's addresses and tunnels, applies
 * changed contacts, and in the primary process it also serves the other processes' tunnels. This class is thread-safe.
 */
public final class ServiceKeeper {

    private final HostSettings settings;
    private final @Nullable SharedIdentity share;
    private final WatchedContacts contacts;
    private final TunnelLog events;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Peer, ExposedServices> services = new LinkedHashMap<>();
    private List<TunnelDeclaration> own = List.of();
    private String lastProblem = "";
    private volatile boolean stopped;

    ServiceKeeper(Shell shell, Console console, HostSettings settings, @Nullable SharedIdentity share) {

        this.settings = settings;
        this.share = share;
        contacts = new WatchedContacts(shell.environment(), this::note);
        events = new TunnelLog(console, contacts::last);
    }

    /** Serves the tunnels on a further peer of this process. */
    public void serveOn(Peer peer) {
        lock.lock();
        try {
            services.put(peer, new ExposedServices(peer, events));
            refresh();
        } finally {
            lock.unlock();
        }
    }

    /** Starts this process's own tunnels, and prints their connections from now on. */
    public void expose(List<TunnelDeclaration> declarations) {
        lock.lock();
        try {
            events.beVerbose();
            own = declarations;
            refresh();
        } finally {
            lock.unlock();
        }
    }

    void start(World world) {
        world.spawn("profile", () -> {
            try {
                while (!stopped) {
                    world.sleep(WatchedContacts.POLL_INTERVAL);
                    refreshAndReport();
                }
            } catch (PeerException closed) {
                // The command has ended.
            }
        });
    }

    private void refreshAndReport() {
        lock.lock();
        try {
            refresh();
        } catch (PeerException e) {
            report(String.valueOf(e.getMessage()));
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // If this thread ended, no later removal of a contact would take effect.
            report("cannot apply changes of the profile: " + e + "; retrying");
        } finally {
            lock.unlock();
        }
    }

    private void report(String problem) {
        if (!stopped && !problem.equals(lastProblem)) {
            note(problem);
        }
        lastProblem = problem;
    }

    /** A blocked stderr must not delay the removal of a contact. */
    private void note(String sentence) {
        events.note(sentence);
    }

    private void refresh() {
        List<TunnelDeclaration> all = new ArrayList<>(own);
        if (share != null && share.isPrimary()) {
            share.siblings().forEach(sibling -> all.addAll(sibling.tunnels()));
        }
        // Without tunnels, a command does not depend on the contacts.
        Contacts current = all.isEmpty() ? contacts.last() : contacts.current();
        services.values().forEach(one -> one.update(all, current));
        if (share != null) {
            publish(share);
        }
    }

    private void publish(SharedIdentity identity) {
        try {
            identity.publish(
                    settings.commandName(),
                    settings.hasListenAddress(),
                    services.keySet().stream()
                            .flatMap(peer -> peer.addresses().stream())
                            .toList(),
                    own,
                    services.values().stream()
                            .flatMap(one -> one.names().stream())
                            .distinct()
                            .toList());
            lastProblem = "";
        } catch (PeerException e) {
            report(
                    e.getMessage()
                            + (identity.isPrimary()
                                    ? ". This command works, but your other starling commands cannot see it until then"
                                    : ". Until then, peers cannot reach this command through the process that has the same identity"));
        }
    }

    void stop() {
        stopped = true;
    }

    /** Prints the events that closing the peers has caused. */
    void flush() {
        events.close();
    }
}
