package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.internal.libp2p.kad.value.IpnsRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Signs the IPNS records of one publication. Its sequence number is its time, which renewals reuse, so that a later publication from
 * another machine wins. A record from a clock that was ahead is overtaken once a node refuses the new one. Runs on the host's event loop.
 */
final class NamePublication implements RunningQueries.Correctable {
    private static final long TTL_NS = Duration.ofMinutes(5).toNanos();

    private final DhtService service;
    private final Identity name;
    private final String path;
    private long sequence;
    /** Whether this peer has begun a later publication, which a repetition of this one must not overtake. */
    private boolean superseded;

    NamePublication(DhtService service, Identity name, String path) {
        this.service = service;
        this.name = name;
        this.path = path;
    }

    @Override
    public KadWish apply(long epochMs) {
        if (superseded) {
            return signed(epochMs);
        }
        Optional<NamePublication> previous =
                service.latestPublication(name.peerId()).filter(other -> !equals(other));
        sequence = Math.max(previous.map(other -> other.sequence + 1).orElse(sequence), epochMs);
        KadWish first = signed(epochMs);
        previous.ifPresent(other -> other.superseded = true);
        service.renew(name.peerId(), this);
        return first;
    }

    KadWish signed(long epochMs) {
        Instant until = Instant.ofEpochMilli(epochMs).plus(Dht.NAME_LIFETIME);
        return new KadWish.Put(IpnsName.key(name.peerId()), new IpnsRecord(path, sequence, until, TTL_NS).seal(name));
    }

    @Override
    public KadWish lookup() {
        return new KadWish.Get(IpnsName.key(name.peerId()), Dht.QUORUM);
    }

    @Override
    public boolean correct(Bytes value) {
        IpnsRecord found = IpnsRecord.open(name.peerId(), value);
        if (superseded || (found.sequence() == sequence && found.value().equals(path))) {
            return false;
        }
        long before = sequence;
        sequence = Math.max(sequence, found.sequence() + 1);
        return sequence > before;
    }
}
