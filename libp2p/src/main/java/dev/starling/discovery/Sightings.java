package dev.starling.discovery;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The cache of peers discovered by mDNS. Records are stored per source, and one source can neither replace nor withdraw
 * the records of another. A malicious neighbour can therefore add addresses for a peer but cannot remove any.
 */
final class Sightings {
    /**
     * The addresses that one response announces for one peer.
     *
     * @param name the peer's mDNS instance name
     * @param flush whether the announcement replaces earlier ones from the same source
     */
    record Announcement(DnsName name, PeerId peer, SequencedMap<Multiaddr, Integer> ttlsS, boolean flush) {}

    /** The socket on which a response arrived, and the sender's IP address. */
    record Source(int socket, IpAddress ip) {}

    private static final long SECOND = 1_000_000_000L;
    /** RFC 6762 §5.2: a record is refreshed at 80, 85, 90 and 95 % of its TTL, plus up to 2 % of jitter. */
    private static final int REFRESHES = 4;

    private static final int REFRESH_FIRST_PERMILLE = 800;
    private static final int REFRESH_STEP_PERMILLE = 50;
    private static final int REFRESH_JITTER_PERMILLE = 20;

    /** The times at which an address was received and at which it expires. */
    private record Life(long heardNs, long expiresNs) {}

    /** The records that one source has announced for one peer. */
    private static final class Sighting {
        final DnsName name;
        final SequencedMap<Multiaddr, Life> addresses = new LinkedHashMap<>();
        long heardNs;
        long ttlNs;
        int refreshes;
        int jitterPermille;

        Sighting(DnsName name) {
            this.name = name;
        }

        long expiresNs() {
            return addresses.values().stream().mapToLong(Life::expiresNs).max().orElse(0);
        }

        long refreshNs() {
            if (refreshes >= REFRESHES) {
                return Env.NEVER;
            }
            return heardNs
                    + ttlNs
                            / 1000
                            * (REFRESH_FIRST_PERMILLE + (long) REFRESH_STEP_PERMILLE * refreshes + jitterPermille);
        }

        long nextNs() {
            long next = refreshNs();
            for (Life life : addresses.values()) {
                next = Math.min(next, life.expiresNs);
            }
            return next;
        }
    }

    /** The records of one peer from all sources. */
    private static final class Seen {
        final SequencedMap<Source, Sighting> bySource = new LinkedHashMap<>();
        List<Multiaddr> told = List.of();

        /**
         * Returns the entry for {@code source}. A new instance name means that the peer has restarted; its old
         * addresses are carried over until they expire.
         */
        Sighting sighting(Source source, DnsName name) {
            Sighting present = bySource.get(source);
            if (present != null && present.name.equals(name)) {
                return present;
            }
            Sighting next = new Sighting(name);
            if (present != null) {
                next.addresses.putAll(present.addresses);
            }
            bySource.put(source, next);
            return next;
        }
    }

    private final MdnsConfig config;
    private final SequencedMap<PeerId, Seen> peers = new LinkedHashMap<>();
    private final Map<Source, Integer> peersBySource = new HashMap<>();
    private long nextNs = Env.NEVER;

    Sightings(MdnsConfig config) {
        this.config = config;
    }

    /** Returns a time no later than the next one at which {@link #tick} has work to do. */
    long nextNs() {
        return nextNs;
    }

    /** Caches an announcement. Returns false if a table is full, so that some or all of it was dropped. */
    boolean heard(Source source, Announcement news, Env<MdnsEvent> env) {
        Seen known = peers.get(news.peer());
        Seen seen = known == null ? new Seen() : known;
        boolean heardBefore = seen.bySource.containsKey(source);
        if (!heardBefore && !room(known, source)) {
            return false;
        }
        if (!heardBefore) {
            peers.put(news.peer(), seen);
            peersBySource.merge(source, 1, Integer::sum);
        }
        Sighting sighting = seen.sighting(source, news.name());
        boolean all = renew(sighting, news, env.nowNs());
        sighting.jitterPermille = env.random().nextInt(REFRESH_JITTER_PERMILLE + 1);
        nextNs = Math.min(nextNs, sighting.nextNs());
        tell(news.peer(), seen, env);
        return all;
    }

    private boolean room(@Nullable Seen known, Source source) {
        MdnsConfig.Limits limits = config.limits();
        return peersBySource.getOrDefault(source, 0) < limits.peersPerSource()
                && (known == null ? peers.size() < limits.peers() : known.bySource.size() < limits.sourcesPerPeer());
    }

    private boolean renew(Sighting sighting, Announcement news, long nowNs) {
        boolean all = true;
        sighting.heardNs = nowNs;
        sighting.refreshes = 0;
        sighting.ttlNs = 0;
        for (Map.Entry<Multiaddr, Integer> entry : news.ttlsS().entrySet()) {
            if (!sighting.addresses.containsKey(entry.getKey())
                    && sighting.addresses.size() >= config.limits().addressesPerPeer()) {
                all = false;
                continue;
            }
            long ttlNs = Math.min(entry.getValue(), config.timers().ttlMostS()) * SECOND;
            sighting.ttlNs = Math.max(sighting.ttlNs, ttlNs);
            sighting.addresses.put(entry.getKey(), new Life(nowNs, nowNs + ttlNs));
        }
        if (news.flush()) {
            // RFC 6762 §10.2: records older than one second do not belong to this response and expire in one second.
            sighting.addresses.replaceAll(
                    (address, life) -> life.heardNs < nowNs - SECOND ? ending(life, nowNs) : life);
        }
        return all;
    }

    private static Life ending(Life life, long nowNs) {
        return new Life(life.heardNs, Math.min(life.expiresNs, nowNs + SECOND));
    }

    /** Handles goodbyes for the given names. Their records expire in one second (RFC 6762 §10.1). */
    void goodbye(Source source, Set<DnsName> names, long nowNs) {
        if (names.isEmpty() || !peersBySource.containsKey(source)) {
            return;
        }
        for (Seen seen : peers.values()) {
            Sighting sighting = seen.bySource.get(source);
            if (sighting != null && names.contains(sighting.name)) {
                sighting.addresses.replaceAll((address, life) -> ending(life, nowNs));
                sighting.refreshes = REFRESHES;
                nextNs = Math.min(nextNs, sighting.nextNs());
            }
        }
    }

    /** Removes expired records. Returns the sockets that need a query because a record there is about to expire. */
    Set<Integer> tick(Env<MdnsEvent> env) {
        long nowNs = env.nowNs();
        Set<Integer> ask = new TreeSet<>();
        if (nowNs < nextNs) {
            return ask;
        }
        nextNs = Env.NEVER;
        for (Map.Entry<PeerId, Seen> entry : List.copyOf(peers.entrySet())) {
            Seen seen = entry.getValue();
            for (Source source : List.copyOf(seen.bySource.keySet())) {
                if (refresh(seen, source, nowNs)) {
                    ask.add(source.socket());
                }
            }
            tell(entry.getKey(), seen, env);
        }
        return ask;
    }

    /** Removes the source's expired addresses, and returns whether the remaining ones are due for a refresh. */
    private boolean refresh(Seen seen, Source source, long nowNs) {
        Sighting sighting = seen.bySource.get(source);
        if (sighting == null) {
            return false;
        }
        sighting.addresses.values().removeIf(life -> life.expiresNs <= nowNs);
        if (sighting.addresses.isEmpty()) {
            forget(seen, source);
            return false;
        }
        boolean due = sighting.refreshNs() <= nowNs;
        while (sighting.refreshNs() <= nowNs) {
            sighting.refreshes++;
        }
        nextNs = Math.min(nextNs, sighting.nextNs());
        return due;
    }

    /** Removes all records that were received on {@code socket}. */
    void detach(int socket, Env<MdnsEvent> env) {
        for (Map.Entry<PeerId, Seen> entry : List.copyOf(peers.entrySet())) {
            Seen seen = entry.getValue();
            for (Source source : List.copyOf(seen.bySource.keySet())) {
                if (source.socket() == socket) {
                    forget(seen, source);
                }
            }
            tell(entry.getKey(), seen, env);
        }
    }

    private void forget(Seen seen, Source source) {
        seen.bySource.remove(source);
        peersBySource.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
    }

    private void tell(PeerId peer, Seen seen, Env<MdnsEvent> env) {
        Set<Multiaddr> now = new LinkedHashSet<>();
        for (Sighting sighting : seen.bySource.values()) {
            for (Multiaddr address : sighting.addresses.keySet()) {
                if (now.size() < config.limits().addressesPerPeer()) {
                    now.add(address);
                }
            }
        }
        if (now.isEmpty()) {
            peers.remove(peer);
            if (!seen.told.isEmpty()) {
                env.out(new MdnsEvent.Lost(peer));
            }
        } else if (!now.equals(new LinkedHashSet<>(seen.told))) {
            seen.told = List.copyOf(now);
            env.out(new MdnsEvent.Found(peer, seen.told));
        }
    }

    /**
     * Returns the known answers for a query on {@code socket}: the names with more than half of their TTL left (RFC
     * 6762 §7.1).
     */
    List<DnsRecord> known(int socket, DnsName service, long nowNs) {
        List<DnsRecord> known = new ArrayList<>();
        Set<DnsName> names = new LinkedHashSet<>();
        for (Seen seen : peers.values()) {
            seen.bySource.forEach((source, sighting) -> {
                long left = sighting.expiresNs() - nowNs;
                if (source.socket() == socket && left > sighting.ttlNs / 2 && names.add(sighting.name)) {
                    known.add(new DnsRecord.Ptr(service, (int) (left / SECOND), false, sighting.name));
                }
            });
        }
        return known;
    }

    int size() {
        return peers.size();
    }
}
