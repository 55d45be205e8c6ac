package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.util.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The dial policy of a live servent, whose bootstrap peers may leave for good. It remembers addresses and retries them with a backoff.
 * Only outbound connections count towards the target, because inbound ones may all come from peers behind NATs that have no other neighbour.
 * The bootstrap peers are always dialed, which joins the parts of a network after a partition.
 */
final class MeshDialPolicy implements DialPolicy {
    private static final int KNOWN_MAX = 200;
    private static final long BACKOFF_MAX_NS = Duration.ofMinutes(1).toNanos();
    private static final long BOOTSTRAP_BACKOFF_MAX_NS = Duration.ofSeconds(5).toNanos();
    /** The time after which a dial no longer delays others. Most addresses behind NATs never respond. */
    private static final long STALLED_NS = Duration.ofSeconds(2).toNanos();
    /** The time for which a host counts towards the network's size after its last Pong. */
    private static final long RECENT_NS = Duration.ofMinutes(10).toNanos();

    private static final class Host {
        long heardNs;
        long retryNs = Long.MIN_VALUE;
        long backoffNs;
    }

    private final int wanted;
    private final long backoffMinNs;
    private final Map<Endpoint, Host> bootstrap = new TreeMap<>();
    private final Map<Endpoint, Host> known = BoundedMap.lru(KNOWN_MAX);
    /** The start times of the dials in progress. */
    private final Map<Endpoint, Long> dialing = new TreeMap<>();

    private boolean large;

    MeshDialPolicy(int wanted, Duration backoffMin, List<Endpoint> bootstrapPeers) {
        this.wanted = wanted;
        backoffMinNs = backoffMin.toNanos();
        bootstrapPeers.forEach(address -> bootstrap.put(address, new Host()));
    }

    @Override
    public void add(Endpoint host, long nowNs) {
        if (!bootstrap.containsKey(host)) {
            known.computeIfAbsent(host, unknown -> new Host()).heardNs = nowNs;
        }
    }

    @Override
    public List<Endpoint> due(Collection<Neighbour> neighbours, long nowNs, RandomGenerator random) {
        large = known.size() == KNOWN_MAX && known.values().stream().allMatch(host -> nowNs - host.heardNs < RECENT_NS);
        Set<Endpoint> busy = new TreeSet<>(dialing.keySet());
        // A neighbour cannot prevent the dial to another host by claiming its address.
        neighbours.forEach(neighbour -> neighbour
                .addresses()
                .listener()
                .filter(address ->
                        address.ip().equals(neighbour.contact().address().ip()))
                .ifPresent(busy::add));
        long outbound = neighbours.stream()
                        .filter(neighbour -> neighbour.dialed().isPresent())
                        .count()
                + dialing.values().stream()
                        .filter(startNs -> nowNs - startNs < STALLED_NS)
                        .count();
        List<Endpoint> due = new ArrayList<>(ready(bootstrap, busy, nowNs, random));
        ready(known, busy, nowNs, random).stream()
                .limit(Math.max(0, wanted - outbound - due.size()))
                .forEach(due::add);
        due.forEach(address -> dialing.put(address, nowNs));
        return due;
    }

    /** Returns the addresses that may be dialed, beginning with those that have failed least. */
    private static List<Endpoint> ready(
            Map<Endpoint, Host> hosts, Set<Endpoint> busy, long nowNs, RandomGenerator random) {
        List<Map.Entry<Endpoint, Host>> all = new ArrayList<>(hosts.entrySet());
        Collections.shuffle(all, random);
        return all.stream()
                .filter(host -> !busy.contains(host.getKey()) && host.getValue().retryNs <= nowNs)
                .sorted(Comparator.comparingLong(host -> host.getValue().backoffNs))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public boolean needsTimer() {
        return true;
    }

    @Override
    public void connected(Endpoint host) {
        dialing.remove(host);
    }

    @Override
    public void ended(Endpoint host, long nowNs) {
        boolean failed = dialing.remove(host) != null;
        Host state = bootstrap.containsKey(host) ? bootstrap.get(host) : known.get(host);
        if (state != null) {
            long maxNs = bootstrap.containsKey(host) ? BOOTSTRAP_BACKOFF_MAX_NS : BACKOFF_MAX_NS;
            state.backoffNs = Math.max(backoffMinNs, failed ? Math.min(maxNs, 2 * state.backoffNs) : 0);
            state.retryNs = nowNs + state.backoffNs;
        }
    }

    /** The neighbours that were dialed come first, because they are known to be reachable. */
    @Override
    public List<Endpoint> suggestions(Collection<Neighbour> neighbours) {
        return neighbours.stream()
                .filter(neighbour -> !neighbour.isLeaf())
                .sorted(Comparator.comparing(neighbour -> neighbour.dialed().isEmpty()))
                .flatMap(neighbour -> neighbour.addresses().listener().stream())
                .toList();
    }

    @Override
    public boolean isNetworkLarge() {
        return large;
    }
}
