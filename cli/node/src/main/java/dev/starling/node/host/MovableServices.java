package dev.starling.node.host;

import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Keeps a command's services running on a changing set of hosts. This class is thread-safe. */
public final class MovableServices {
    private static final class Service {
        final Function<TunnelHost, Subscription> start;
        final Map<TunnelHost, Subscription> running = new LinkedHashMap<>();
        String problem = "";

        Service(Function<TunnelHost, Subscription> start) {
            this.start = start;
        }
    }

    private final List<TunnelHost> hosts = new ArrayList<>();
    private final List<Service> services = new ArrayList<>();
    private final Consumer<String> problems;

    /** @param problems receives, once, the reason why a later host cannot start a service; it must not block */
    public MovableServices(Consumer<String> problems) {
        this.problems = problems;
    }

    /**
     * Starts a service on all hosts, until the result is closed.
     *
     * @throws PeerException if a host refuses it
     */
    public synchronized Subscription add(Function<TunnelHost, Subscription> start) {
        Service service = new Service(start);
        services.add(service);
        try {
            startEverywhere(service);
        } catch (RuntimeException e) {
            remove(service);
            throw e;
        }
        return (Registration) () -> remove(service);
    }

    private synchronized void remove(Service service) {
        services.remove(service);
        service.running.values().forEach(Subscription::close);
        service.running.clear();
    }

    private void startEverywhere(Service service) {
        for (TunnelHost host : hosts) {
            try {
                service.running.computeIfAbsent(host, service.start);
            } catch (PeerException e) {
                // A host that has ended is about to be replaced.
                if (e.code() != PeerException.Code.CLOSED) {
                    throw e;
                }
            }
        }
    }

    /** Adds a host, and starts the services on it. */
    public synchronized void startOn(TunnelHost host) {
        if (!hosts.contains(host)) {
            hosts.add(host);
        }
        retry();
    }

    /** Returns the services that run on a host. */
    public synchronized List<Subscription> runningOn(TunnelHost host) {
        return services.stream()
                .flatMap(service -> Optional.ofNullable(service.running.get(host)).stream())
                .toList();
    }

    /** Removes a host, and ends the services on it. */
    public synchronized void stopOn(TunnelHost host) {
        hosts.remove(host);
        for (Service service : services) {
            Subscription running = service.running.remove(host);
            if (running != null) {
                running.close();
            }
        }
    }

    /** Starts the services that a host has refused so far, for example because their names were in use. */
    public synchronized void retry() {
        for (Service service : services) {
            String problem = "";
            try {
                startEverywhere(service);
            } catch (PeerException e) {
                problem = String.valueOf(e.getMessage());
            }
            if (!problem.isEmpty() && !problem.equals(service.problem)) {
                problems.accept("the profile's host cannot take over a service of this command yet: " + problem);
            }
            service.problem = problem;
        }
    }
}
