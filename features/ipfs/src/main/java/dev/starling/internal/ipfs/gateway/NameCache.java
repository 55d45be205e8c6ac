package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.ResolvedName;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.function.Supplier;

/** Resolves names for the gateway. A page makes many requests, and a lookup for each would be slow and could mix two versions. Thread-safe. */
final class NameCache {

    private static final int NAMES_MAX = 256;

    private record Resolved(IpfsPath target, long expiresNs) {}

    private final Ipfs ipfs;
    private final Map<IpfsPath, Resolved> names = Collections.synchronizedMap(BoundedMap.lru(NAMES_MAX));

    NameCache(Ipfs ipfs) {
        this.ipfs = ipfs;
    }

    /** Returns the path to which a root points, which begins with a CID. */
    ResolvedName resolve(IpfsPath root, Fetch fetch) throws HttpException {
        if (root.cid().isPresent()) {
            return ipfs.resolveNameWithTtl(root);
        }
        Resolved known = names.get(root);
        long leftNs = known == null ? 0 : known.expiresNs() - System.nanoTime();
        if (known != null && leftNs > 0) {
            return new ResolvedName(known.target(), Duration.ofNanos(leftNs));
        }
        ResolvedName found = lookUp(root, fetch, () -> ipfs.resolveNameWithTtl(root));
        names.put(
                root, new Resolved(found.path(), System.nanoTime() + found.ttl().toNanos()));
        return found;
    }

    /** Returns the signed record of a name. */
    Bytes record(PeerId name, Fetch fetch) throws HttpException {
        return lookUp(IpfsPath.of(name), fetch, () -> ipfs.nameRecord(name));
    }

    /** A name without a record is a failure of the gateway's sources, and not a missing page (path gateway, "Handling traversal errors"). */
    private static <T> T lookUp(IpfsPath root, Fetch fetch, Supplier<T> lookup) throws HttpException {
        if (fetch.isOnlyLocal()) {
            throw new HttpException(412, "The record of " + root + " is not cached.");
        }
        try {
            return fetch.interruptibly(lookup);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.NOT_FOUND) {
                throw new HttpException(502, "Cannot resolve " + root + ": " + e.getMessage());
            }
            throw e;
        }
    }
}
