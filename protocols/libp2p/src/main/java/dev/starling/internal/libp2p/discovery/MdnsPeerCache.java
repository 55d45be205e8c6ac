package dev.starling.internal.libp2p.discovery;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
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
final class MdnsPeerCache {
    /**
     * The addresses that one response announces for one peer.
     *
     * @param name the peer's mDNS instance name
     * @param flush whether the announcement replaces earlier ones from the same source
     */
    record Announcement(DnsName name, PeerId peer, SequencedMap<Multiaddr, Integer> ttlsS, boolean flush) {}

    /** The socket on which a response arrived, and the sender's IP address. */
    record Source(int socket, IpAddress ip) {}

    /** RFC 6762 §5.2: a record is refreshed at 80, 85, 90 and 95 % of its TTL, plus up to 2 % of jitter. */
    private static final int REFRESHES = 4;

    private static final int REFRESH_FIRST_PERMILLE = 800;
    private static final int REFRESH_STEP_PERMILLE = 50;
    private static final int REFRESH_JITTER_PERMILLE = 20;

    /** The times at which an address was received and at which it expires. */
    private record Validity(long receivedNs, long expiresNs) {}

    /** The records that one source has announced for one peer. */
    private static final class SourceEntry {
        final DnsName name;
        final SequencedMap<Multiaddr, Validity> addresses = new LinkedHashMap<>();
        long receivedNs;
        long ttlNs;
        int refreshes;
        int jitterPermille;

        SourceEntry(DnsName name) {
            this.name = name;
        }

        long expiresNs() {
            return addresses.values().stream()
                    .mapToLong(Validity::expiresNs)
                    .max()
                    .orElse(0);
        }

        long refreshNs() {
            if (refreshes >= REFRESHES) {
                return Env.NEVER;
            }
            return receivedNs
                    + ttlNs
                            / 1000
                            * (REFRESH_FIRST_PERMILLE + (long) REFRESH_STEP_PERMILLE * refreshes + jitterPermille);
        }

        long nextNs() {
            long next = refreshNs();
            for (Validity validity : addresses.values()) {
                next = Math.min(next, validity.expiresNs);
            }
            return next;
        }
    }

    /** The records of one peer from all sources. */
    private static final class PeerEntry {
        final SequencedMap<Source, SourceEntry> bySource = new LinkedHashMap<>();
        List<Multiaddr> reported = List.of();

        /**
         * Returns the entry for {@code source}. A new instance name means that the peer has restarted; its old
         * addresses are carried over until they expire.
         */
        SourceEntry entryFor(Source source, DnsName name) {
            SourceEntry present = bySource.get(source);
            if (present != null && present.name.equals(name)) {
                return present;
            }
            SourceEntry next = new SourceEntry(name);
            if (present != null) {
                next.addresses.putAll(present.addresses);
            }
            bySource.put(source, next);
            return next;
        }
    }

    private final MdnsConfig config;
    private final SequencedMap<PeerId, PeerEntry> peers = new LinkedHashMap<>();
    private final Map<Source, Integer> peersBySource = new HashMap<>();
    private long nextNs = Env.NEVER;

    MdnsPeerCache(MdnsConfig config) {
        this.config = config;
    }

    /** Returns a time no later than the next one at which {@link #tick} has work to do. */
    long nextNs() {
        return nextNs;
    }

    /** Caches an announcement. Returns false if a table is full, so that some or all of it was dropped. */
    boolean add(Source source, Announcement announcement, Env<MdnsEvent> env) {
        PeerEntry known = peers.get(announcement.peer());
        PeerEntry peerEntry = known == null ? new PeerEntry() : known;
        boolean knownSource = peerEntry.bySource.containsKey(source);
        if (!knownSource && !hasRoom(known, source)) {
            return false;
        }
        if (!knownSource) {
            peers.put(announcement.peer(), peerEntry);
            peersBySource.merge(source, 1, Integer::sum);
        }
        SourceEntry sourceEntry = peerEntry.entryFor(source, announcement.name());
        boolean all = renew(sourceEntry, announcement, env.nowNs());
        sourceEntry.jitterPermille = env.random().nextInt(REFRESH_JITTER_PERMILLE + 1);
        nextNs = Math.min(nextNs, sourceEntry.nextNs());
        reportChanges(announcement.peer(), peerEntry, env);
        return all;
    }

    private boolean hasRoom(@Nullable PeerEntry known, Source source) {
        MdnsConfig.Limits limits = config.limits();
        return peersBySource.getOrDefault(source, 0) < limits.peersPerSource()
                && (known == null ? peers.size() < limits.peers() : known.bySource.size() < limits.sourcesPerPeer());
    }

    private boolean renew(SourceEntry sourceEntry, Announcement announcement, long nowNs) {
        boolean all = true;
        sourceEntry.receivedNs = nowNs;
        sourceEntry.refreshes = 0;
        sourceEntry.ttlNs = 0;
        for (Map.Entry<Multiaddr, Integer> entry : announcement.ttlsS().entrySet()) {
            if (!sourceEntry.addresses.containsKey(entry.getKey())
                    && sourceEntry.addresses.size() >= config.limits().addressesPerPeer()) {
                all = false;
                continue;
            }
            long ttlNs = Math.min(entry.getValue(), config.timers().ttlMostS()) * SECOND;
            sourceEntry.ttlNs = Math.max(sourceEntry.ttlNs, ttlNs);
            sourceEntry.addresses.put(entry.getKey(), new Validity(nowNs, nowNs + ttlNs));
        }
        if (announcement.flush()) {
            // RFC 6762 §10.2: records older than one second do not belong to this response and expire in one second.
            sourceEntry.addresses.replaceAll((address, validity) ->
                    validity.receivedNs < nowNs - SECOND ? expiringSoon(validity, nowNs) : validity);
        }
        return all;
    }

    private static Validity expiringSoon(Validity validity, long nowNs) {
        return new Validity(validity.receivedNs, Math.min(validity.expiresNs, nowNs + SECOND));
    }

    /** Handles goodbyes for the given names. Their records expire in one second (RFC 6762 §10.1). */
    void goodbye(Source source, Set<DnsName> names, long nowNs) {
        if (names.isEmpty() || !peersBySource.containsKey(source)) {
            return;
        }
        for (PeerEntry peerEntry : peers.values()) {
            SourceEntry sourceEntry = peerEntry.bySource.get(source);
            if (sourceEntry != null && names.contains(sourceEntry.name)) {
                sourceEntry.addresses.replaceAll((address, validity) -> expiringSoon(validity, nowNs));
                sourceEntry.refreshes = REFRESHES;
                nextNs = Math.min(nextNs, sourceEntry.nextNs());
            }
        }
    }

    /** Removes expired records. Returns the sockets that need a query because a record there is about to expire. */
    Set<Integer> tick(Env<MdnsEvent> env) {
        long nowNs = env.nowNs();
        Set<Integer> refreshSockets = new TreeSet<>();
        if (nowNs < nextNs) {
            return refreshSockets;
        }
        nextNs = Env.NEVER;
        for (Map.Entry<PeerId, PeerEntry> entry : List.copyOf(peers.entrySet())) {
            PeerEntry peerEntry = entry.getValue();
            for (Source source : List.copyOf(peerEntry.bySource.keySet())) {
                if (refresh(peerEntry, source, nowNs)) {
                    refreshSockets.add(source.socket());
                }
            }
            reportChanges(entry.getKey(), peerEntry, env);
        }
        return refreshSockets;
    }

    /** Removes the source's expired addresses, and returns whether the remaining ones are due for a refresh. */
    private boolean refresh(PeerEntry peerEntry, Source source, long nowNs) {
        SourceEntry sourceEntry = peerEntry.bySource.get(source);
        if (sourceEntry == null) {
            return false;
        }
        sourceEntry.addresses.values().removeIf(validity -> validity.expiresNs <= nowNs);
        if (sourceEntry.addresses.isEmpty()) {
            forget(peerEntry, source);
            return false;
        }
        boolean due = sourceEntry.refreshNs() <= nowNs;
        while (sourceEntry.refreshNs() <= nowNs) {
            sourceEntry.refreshes++;
        }
        nextNs = Math.min(nextNs, sourceEntry.nextNs());
        return due;
    }

    /** Removes all records that were received on {@code socket}. */
    void detach(int socket, Env<MdnsEvent> env) {
        for (Map.Entry<PeerId, PeerEntry> entry : List.copyOf(peers.entrySet())) {
            PeerEntry peerEntry = entry.getValue();
            for (Source source : List.copyOf(peerEntry.bySource.keySet())) {
                if (source.socket() == socket) {
                    forget(peerEntry, source);
                }
            }
            reportChanges(entry.getKey(), peerEntry, env);
        }
    }

    private void forget(PeerEntry peerEntry, Source source) {
        peerEntry.bySource.remove(source);
        peersBySource.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
    }

    private void reportChanges(PeerId peer, PeerEntry peerEntry, Env<MdnsEvent> env) {
        Set<Multiaddr> now = new LinkedHashSet<>();
        for (SourceEntry sourceEntry : peerEntry.bySource.values()) {
            for (Multiaddr address : sourceEntry.addresses.keySet()) {
                if (now.size() < config.limits().addressesPerPeer()) {
                    now.add(address);
                }
            }
        }
        if (now.isEmpty()) {
            peers.remove(peer);
            if (!peerEntry.reported.isEmpty()) {
                env.out(new MdnsEvent.Lost(peer));
            }
        } else if (!now.equals(new LinkedHashSet<>(peerEntry.reported))) {
            peerEntry.reported = List.copyOf(now);
            env.out(new MdnsEvent.Found(peer, peerEntry.reported));
        }
    }

    /**
     * Returns the known answers for a query on {@code socket}: the names with more than half of their TTL left (RFC
     * 6762 §7.1).
     */
    List<DnsRecord> knownAnswers(int socket, DnsName service, long nowNs) {
        List<DnsRecord> known = new ArrayList<>();
        Set<DnsName> names = new LinkedHashSet<>();
        for (PeerEntry peerEntry : peers.values()) {
            peerEntry.bySource.forEach((source, sourceEntry) -> {
                long left = sourceEntry.expiresNs() - nowNs;
                if (source.socket() == socket && left > sourceEntry.ttlNs / 2 && names.add(sourceEntry.name)) {
                    known.add(new DnsRecord.Ptr(service, (int) (left / SECOND), false, sourceEntry.name));
                }
            });
        }
        return known;
    }

    int size() {
        return peers.size();
    }
}
