package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Where this host can be reached, by all who know of a way: its listening sockets, whose interfaces come and go, the user, and
 * protocols such as a relay's. On the home loop, except where it says otherwise.
 */
final class OwnAddresses {
    /** How often interfaces are looked at: a laptop that changes networks is found again within seconds. */
    private static final long LOOK_NS = 2_000_000_000L;

    private final LinkLoop home;
    private final List<Multiaddr> announced;
    private final Runnable changed;
    private final List<Listening> listenings = new CopyOnWriteArrayList<>();
    private final Map<String, List<Multiaddr>> ways = new TreeMap<>();
    private final Alarm look;
    private long lookNs = Env.NEVER;
    private volatile List<Multiaddr> bound = List.of();
    private volatile List<Multiaddr> reached = List.of();

    /**
     * @param announced what the user says
     * @param changed called after each change
     */
    OwnAddresses(LinkLoop home, List<Multiaddr> announced, Runnable changed) {
        this.home = home;
        this.announced = announced.stream()
                .map(address -> address.withoutPeerId().orElse(address))
                .toList();
        this.changed = changed;
        look = new Alarm(home, () -> lookNs, this::look);
    }

    /** From any thread; {@link #begin} tells of it. */
    void add(Listening listening) {
        listenings.add(listening);
    }

    /** From any thread. */
    List<Listening> listenings() {
        return listenings;
    }

    /** Where the sockets are that listen. From any thread. */
    List<Multiaddr> bound() {
        return bound;
    }

    /** Where others reach us, but for what the user announces: that he knows. From any thread. */
    List<Multiaddr> reached() {
        return reached;
    }

    /** All that others are told. */
    List<Multiaddr> told() {
        Set<Multiaddr> all = new LinkedHashSet<>(reached);
        all.addAll(announced);
        return List.copyOf(all);
    }

    private List<Multiaddr> listened() {
        return listenings.stream()
                .flatMap(listening -> listening.addresses().stream())
                .distinct()
                .toList();
    }

    /** From any thread: what is bound now, before anybody has been told. */
    void bind() {
        bound = listened();
        reached = bound;
    }

    /** Tells of what is there, and looks for changes from now on. */
    void begin() {
        update();
        changed.run();
        if (listenings.stream().anyMatch(Listening::changes)) {
            lookNs = home.nowNs() + LOOK_NS;
            look.look();
        }
    }

    private void look() {
        lookNs = home.nowNs() + LOOK_NS;
        List<Multiaddr> now = listened();
        if (!now.equals(bound)) {
            bound = now;
            update();
            changed.run();
        }
    }

    /** Other addresses by this way than before; none take it away. */
    void by(String way, List<Multiaddr> addresses) {
        if (addresses.isEmpty()) {
            ways.remove(way);
        } else {
            ways.put(way, List.copyOf(addresses));
        }
        List<Multiaddr> before = reached;
        update();
        if (!reached.equals(before)) {
            changed.run();
        }
    }

    private void update() {
        Set<Multiaddr> all = new LinkedHashSet<>(bound);
        ways.values().forEach(all::addAll);
        reached = List.copyOf(all);
    }

    /** No more looking. */
    void stop() {
        look.stop();
    }
}
