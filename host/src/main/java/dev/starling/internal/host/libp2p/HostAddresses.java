package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.driver.DeadlineTimer;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Collects this host's addresses from its listeners, from the application's announcements and from protocols such as
 * circuit relay. Runs on the host's event loop unless a method states otherwise.
 */
final class HostAddresses {
    /**
     * The interval for polling the interfaces, so that a laptop is reachable again within seconds of changing networks.
     */
    private static final long POLL_INTERVAL_NS = 2_000_000_000L;

    private record Listener(Multiaddr requested, Listening socket) {}

    private final LinkLoop home;
    private final List<Multiaddr> announced;
    private final Runnable changed;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, List<Multiaddr>> addressesBySource = new TreeMap<>();
    private final DeadlineTimer pollTimer;
    private long nextPollNs = Env.NEVER;
    private volatile List<Multiaddr> bound = List.of();
    private volatile List<Multiaddr> reached = List.of();

    /**
     * @param announced the addresses that the application announces
     * @param changed called after each change
     */
    HostAddresses(LinkLoop home, List<Multiaddr> announced, Runnable changed) {
        this.home = home;
        this.announced = announced.stream()
                .map(address -> address.withoutPeerId().orElse(address))
                .toList();
        this.changed = changed;
        pollTimer = new DeadlineTimer(home, () -> nextPollNs, this::poll);
    }

    /** Adds a listener, whose addresses {@link #begin} publishes. May be called from any thread. */
    void add(Multiaddr requested, Listening listening) {
        listeners.add(new Listener(requested, listening));
    }

    /** Closes the listeners for a requested address. May be called from any thread. */
    void close(Multiaddr requested) {
        for (Listener listener : List.copyOf(listeners)) {
            if (listener.requested.equals(requested) && listeners.remove(listener)) {
                listener.socket.close();
            }
        }
    }

    /** Returns the addresses as they were requested. May be called from any thread. */
    List<Multiaddr> requested() {
        return listeners.stream().map(Listener::requested).toList();
    }

    /** Publishes the addresses after a listener was added or closed. */
    void rebind() {
        bound = listened();
        begin();
    }

    /** Returns the listeners. May be called from any thread. */
    List<Listening> listeners() {
        return listeners.stream().map(Listener::socket).toList();
    }

    /** Returns the addresses of the listening sockets. May be called from any thread. */
    List<Multiaddr> bound() {
        return bound;
    }

    /**
     * Returns this host's addresses, except for those that the application announces itself. May be called from any
     * thread.
     */
    List<Multiaddr> reached() {
        return reached;
    }

    /** Returns all addresses to advertise. */
    List<Multiaddr> advertised() {
        Set<Multiaddr> all = new LinkedHashSet<>(reached);
        all.addAll(announced);
        return List.copyOf(all);
    }

    private List<Multiaddr> listened() {
        return listeners().stream()
                .flatMap(listening -> listening.addresses().stream())
                .distinct()
                .toList();
    }

    /** Records the currently bound addresses without notifying anyone. May be called from any thread. */
    void bind() {
        bound = listened();
        reached = bound;
    }

    /** Publishes the current addresses and starts polling for changes. */
    void begin() {
        update();
        changed.run();
        if (listeners().stream().anyMatch(Listening::changes)) {
            nextPollNs = home.nowNs() + POLL_INTERVAL_NS;
            pollTimer.update();
        }
    }

    private void poll() {
        nextPollNs = home.nowNs() + POLL_INTERVAL_NS;
        List<Multiaddr> now = listened();
        if (!now.equals(bound)) {
            bound = now;
            update();
            changed.run();
        }
    }

    /** Replaces the addresses from one source. An empty list removes the source. */
    void setFromSource(String source, List<Multiaddr> addresses) {
        if (addresses.isEmpty()) {
            addressesBySource.remove(source);
        } else {
            addressesBySource.put(source, List.copyOf(addresses));
        }
        List<Multiaddr> before = reached;
        update();
        if (!reached.equals(before)) {
            changed.run();
        }
    }

    private void update() {
        Set<Multiaddr> all = new LinkedHashSet<>(bound);
        addressesBySource.values().forEach(all::addAll);
        reached = List.copyOf(all);
    }

    /** Stops polling. */
    void stop() {
        pollTimer.stop();
    }
}
