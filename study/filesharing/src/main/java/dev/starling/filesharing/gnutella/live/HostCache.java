package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The dial policy of the testbed's servents, which can always get live addresses from a web cache. It forgets an address after one use. */
final class HostCache implements DialPolicy {
    private static final int KNOWN_MAX = 200;
    private static final int SOME = 10;

    private final Endpoint self;
    private final Supplier<List<Endpoint>> bootstrap;
    private final TreeSet<Endpoint> known = new TreeSet<>();
    private final TreeSet<Endpoint> taken = new TreeSet<>();
    private final TreeSet<Endpoint> dialing = new TreeSet<>();
    private final int wanted;
    private boolean exhausted;

    HostCache(Endpoint self, int wanted, Supplier<List<Endpoint>> bootstrap) {
        this.self = self;
        this.wanted = wanted;
        this.bootstrap = bootstrap;
    }

    @Override
    public void add(Endpoint host, long nowNs) {
        if (known.size() < KNOWN_MAX && !host.equals(self) && !taken.contains(host)) {
            known.add(host);
        }
    }

    @Override
    public List<Endpoint> due(Collection<Neighbour> neighbours, long nowNs, RandomGenerator random) {
        List<Endpoint> due = new ArrayList<>();
        exhausted = false;
        while (neighbours.size() + dialing.size() < wanted) {
            if (known.isEmpty()) {
                bootstrap.get().forEach(host -> add(host, nowNs));
            }
            if (known.isEmpty()) {
                exhausted = true;
                break;
            }
            Endpoint chosen = new ArrayList<>(known).get(random.nextInt(known.size()));
            known.remove(chosen);
            taken.add(chosen);
            dialing.add(chosen);
            due.add(chosen);
        }
        return due;
    }

    @Override
    public boolean needsTimer() {
        return exhausted;
    }

    @Override
    public void connected(Endpoint host) {
        dialing.remove(host);
    }

    @Override
    public void ended(Endpoint host, long nowNs) {
        dialing.remove(host);
        taken.remove(host);
    }

    @Override
    public List<Endpoint> suggestions(Collection<Neighbour> neighbours) {
        return known.stream().limit(SOME).toList();
    }
}
