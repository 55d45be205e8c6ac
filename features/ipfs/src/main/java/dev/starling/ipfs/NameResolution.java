package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Resolves IPNS names in the DHT, and domain names through their DNSLink records (dnslink.dev). Thread-safe. */
final class NameResolution {
    private static final int STEPS_MAX = 32;
    private static final String RECORD_PREFIX = "dnslink=";
    /** A query is repeated at this interval until a name server responds. */
    private static final long QUERY_INTERVAL_NS = 5 * Nanos.SECOND;
    /** A record is cached for its TTL, but no longer than this. */
    private static final Duration TTL_MAX = Duration.ofDays(1);

    private static final Duration IPNS_TTL = Duration.ofMinutes(1);
    private static final int CACHED_DOMAINS_MAX = 256;

    private record Cached(IpfsPath target, long expiresNs) {}

    private final ProtocolHost host;
    private final @Nullable Dht dht;
    private final Duration timeout;
    /** Guarded by itself. */
    private final Map<String, Cached> cache = BoundedMap.lru(CACHED_DOMAINS_MAX);

    NameResolution(ProtocolHost host, @Nullable Dht dht, Duration timeout) {
        this.host = host;
        this.dht = dht;
        this.timeout = timeout;
    }

    /** Follows names until the path begins with a CID. */
    ResolvedName resolve(IpfsPath path) {
        Duration ttl = TTL_MAX;
        IpfsPath current = path;
        for (int step = 0; current.cid().isEmpty(); step++) {
            if (step == STEPS_MAX) {
                throw UnixFs.tooLarge(path + " leads through more than " + STEPS_MAX
                        + " IPNS names, which is the limit; the names may point to each other in a loop");
            }
            Optional<String> domain = current.domain();
            ResolvedName target = domain.isPresent()
                    ? resolveDomain(domain.get())
                    : new ResolvedName(resolveKey(current.ipnsName().orElseThrow()), IPNS_TTL);
            current = target.path().append(current.segmentBytes());
            ttl = Collections.min(List.of(ttl, target.ttl()));
        }
        return new ResolvedName(current, ttl);
    }

    private IpfsPath resolveKey(PeerId name) {
        return parse(IpfsPath.of(name), await(dht().resolveName(name)));
    }

    Bytes record(PeerId name) {
        return await(dht().getValue(IpnsName.key(name)));
    }

    private Dht dht() {
        if (dht == null) {
            throw Subcode.NO_DHT.exception(
                    PeerException.Code.UNSUPPORTED, "an IPNS name cannot be resolved without a DHT");
        }
        return dht;
    }

    /** An interrupt alone would leave the query running. */
    private <T> T await(DhtQuery<T> query) {
        try {
            return query.await(timeout);
        } finally {
            query.cancel();
        }
    }

    private static IpfsPath parse(IpfsPath name, String value) {
        try {
            return IpfsPath.parse(value);
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    name + " points to \"" + value + "\", which cannot be fetched: " + e.getMessage(),
                    e);
        }
    }

    private ResolvedName resolveDomain(String domain) {
        long nowNs = nowNs();
        synchronized (cache) {
            Cached known = cache.get(domain);
            if (known != null && nowNs < known.expiresNs()) {
                return new ResolvedName(known.target(), Duration.ofNanos(known.expiresNs() - nowNs));
            }
        }
        TxtRecords records = query("_dnslink." + domain);
        IpfsPath target = select(domain, records.texts());
        long ttlNs = Collections.min(List.of(records.ttl(), TTL_MAX)).toNanos();
        synchronized (cache) {
            cache.put(domain, new Cached(target, nowNs() + ttlNs));
        }
        return new ResolvedName(target, Duration.ofNanos(ttlNs));
    }

    /** Records for other namespaces are ignored. Like Kubo, this method does not choose between two different paths. */
    private static IpfsPath select(String domain, List<String> records) {
        List<String> values = records.stream()
                .map(String::strip)
                .filter(text -> text.startsWith(RECORD_PREFIX))
                .map(text -> text.substring(RECORD_PREFIX.length()).strip())
                .filter(value -> !value.startsWith("/") || value.startsWith("/ipfs/") || value.startsWith("/ipns/"))
                .toList();
        if (values.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.NOT_FOUND,
                    domain + " has no DNSLink: _dnslink." + domain
                            + " has no TXT record with dnslink=/ipfs/… or dnslink=/ipns/…; check the domain name,"
                            + " and that this network's name server does not refuse TXT queries");
        }
        List<IpfsPath> paths = values.stream()
                .filter(NameResolution::isPath)
                .map(IpfsPath::parse)
                .distinct()
                .toList();
        if (paths.size() > 1) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    domain + " has " + paths.size() + " different DNSLink records, such as " + paths.get(0) + " and "
                            + paths.get(1) + "; use one of these paths");
        }
        return paths.isEmpty() ? parse(IpfsPath.ofDomain(domain), values.getFirst()) : paths.getFirst();
    }

    private static boolean isPath(String value) {
        try {
            IpfsPath.parse(value);
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private TxtRecords query(String name) {
        Pending<TxtRecords> records = host.pending();
        for (Duration left = timeout; left.isPositive(); left = left.minusNanos(QUERY_INTERVAL_NS)) {
            Resolving query = InternalHost.of(host).resolveTxt(name, records::complete);
            try {
                Duration interval = Duration.ofNanos(QUERY_INTERVAL_NS);
                Optional<TxtRecords> response = records.await(left.compareTo(interval) < 0 ? left : interval);
                if (response.isPresent()) {
                    return response.get();
                }
            } finally {
                query.cancel();
            }
        }
        throw Subcode.DNS_TIMEOUT.exception(
                PeerException.Code.TIMEOUT, "no name server has answered the query for the TXT records of " + name);
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }
}
