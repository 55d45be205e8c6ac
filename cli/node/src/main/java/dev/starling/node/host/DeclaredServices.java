package dev.starling.node.host;

import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the tunnels of a host equal to their declarations. A tunnel whose addresses stay the same keeps its connections. One that cannot
 * be started does not affect the others, and is tried again with each update. This class is thread-safe.
 */
public final class DeclaredServices implements AutoCloseable {
    /** Receives the changes. Its methods must not block. */
    public interface Listener {
        void exposed(TunnelDeclaration tunnel);

        void forwarded(ForwardDeclaration tunnel, TunnelAddress bound);

        /** Receives the name of the table, such as {@code expose.ssh}. */
        void removed(String table);

        /** Receives each problem once. */
        void problem(String sentence);
    }

    /** A declared tunnel that is not running. */
    record Failure(String name, boolean exposed, TunnelAddress address, String peer, String reason) {}

    private record Exposed(TunnelDeclaration declaration, Subscription service) {}

    private record Forwarded(ForwardDeclaration declaration, Optional<String> peer, TunnelHost.OpenForward open) {}

    private final ProfileHost host;
    private Duration timeout;
    private final Listener listener;
    private final Map<String, Exposed> exposed = new LinkedHashMap<>();
    private final Map<String, Forwarded> forwarded = new LinkedHashMap<>();
    private List<Failure> failures = List.of();
    private List<String> reported = List.of();

    /** @param timeout the time limit for finding the peer of a forwarded connection */
    public DeclaredServices(ProfileHost host, Duration timeout, Listener listener) {
        this.host = host;
        this.timeout = timeout;
        this.listener = listener;
    }

    /** Starts, changes and ends tunnels. Removals come first, so that a name or a port can move to another table. */
    public synchronized void update(
            List<TunnelDeclaration> exposes, List<ForwardDeclaration> forwards, Contacts contacts) {
        removeOutdated(exposes, forwards, contacts);
        List<Failure> failed = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (TunnelDeclaration tunnel : exposes) {
            String table = "[expose." + tunnel.name() + "]";
            OptionalParts.attempt(() -> expose(tunnel), reason -> {
                failed.add(new Failure(tunnel.name(), true, tunnel.target(), "", reason));
                problems.add(table + " is not running yet: " + reason);
            });
        }
        for (ForwardDeclaration tunnel : forwards) {
            OptionalParts.attempt(() -> forward(tunnel, contacts), reason -> {
                failed.add(new Failure(tunnel.service(), false, tunnel.local(), tunnel.peer(), reason));
                problems.add("[forward." + tunnel.table() + "] is not running yet: " + reason);
            });
        }
        problems.stream().filter(problem -> !reported.contains(problem)).forEach(listener::problem);
        reported = problems;
        failures = List.copyOf(failed);
    }

    private void removeOutdated(List<TunnelDeclaration> exposes, List<ForwardDeclaration> forwards, Contacts contacts) {
        for (Exposed old : List.copyOf(exposed.values())) {
            TunnelDeclaration was = old.declaration();
            if (exposes.stream()
                    .noneMatch(
                            one -> one.name().equals(was.name()) && one.target().equals(was.target()))) {
                exposed.remove(was.name());
                old.service().close();
                listener.removed("expose." + was.name());
            }
        }
        for (Forwarded old : List.copyOf(forwarded.values())) {
            ForwardDeclaration was = old.declaration();
            // The contact may have been renamed.
            Optional<ForwardDeclaration> same = forwards.stream()
                    .filter(one ->
                            was.equals(new ForwardDeclaration(one.table(), was.peer(), one.service(), one.local()))
                                    && old.peer().equals(resolve(one, contacts)))
                    .findFirst();
            if (same.isPresent()) {
                forwarded.put(was.table(), new Forwarded(same.get(), old.peer(), old.open()));
            } else {
                forwarded.remove(was.table());
                old.open().close();
                listener.removed("forward." + was.table());
            }
        }
    }

    private static Optional<String> resolve(ForwardDeclaration tunnel, Contacts contacts) {
        return Contacts.isName(tunnel.peer())
                ? contacts.named(tunnel.peer()).map(Object::toString)
                : Optional.of(tunnel.peer());
    }

    private void expose(TunnelDeclaration tunnel) {
        Exposed running = exposed.get(tunnel.name());
        if (running == null) {
            exposed.put(tunnel.name(), new Exposed(tunnel, host.expose(tunnel, Optional.empty(), notice -> {})));
            listener.exposed(tunnel);
        } else if (!running.declaration().equals(tunnel)) {
            host.changeAccess(tunnel);
            exposed.put(tunnel.name(), new Exposed(tunnel, running.service()));
            listener.exposed(tunnel);
        }
    }

    private void forward(ForwardDeclaration tunnel, Contacts contacts) {
        if (!forwarded.containsKey(tunnel.table())) {
            Optional<String> peer = resolve(tunnel, contacts);
            if (peer.isEmpty()) {
                throw new PeerException(PeerException.Code.NOT_FOUND, contacts.unknown(tunnel.peer()));
            }
            TunnelHost.OpenForward open = host.forward(
                    new ServiceRequest(peer.get(), tunnel.service(), timeout), tunnel.local(), notice -> {});
            forwarded.put(tunnel.table(), new Forwarded(tunnel, peer, open));
            listener.forwarded(tunnel, open.localAddress());
        }
    }

    /** Sets the time limit of the forwards that start later. */
    public synchronized void timeout(Duration value) {
        timeout = value;
    }

    /** Returns the names of the services that are exposed. */
    public synchronized List<String> exposedNames() {
        return List.copyOf(exposed.keySet());
    }

    /** Returns whether a declared tunnel is not running. */
    public synchronized boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** Returns whether exactly this tunnel is running. */
    public synchronized boolean runs(ForwardDeclaration tunnel) {
        return forwarded.values().stream().anyMatch(one -> one.declaration().equals(tunnel));
    }

    synchronized List<Failure> failures() {
        return failures;
    }

    @Override
    public synchronized void close() {
        exposed.values().forEach(one -> one.service().close());
        forwarded.values().forEach(one -> one.open().close());
        exposed.clear();
        forwarded.clear();
    }
}
