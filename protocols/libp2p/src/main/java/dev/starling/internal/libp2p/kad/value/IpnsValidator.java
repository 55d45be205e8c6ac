package dev.starling.internal.libp2p.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.Validator;
import java.time.Instant;

/**
 * Validates IPNS records, which must be signed with the name's key and must not have expired. The higher sequence
 * number wins, and then the later expiry.
 */
final class IpnsValidator implements Validator {
    IpnsValidator() {}

    @Override
    public void check(Bytes key, Bytes value, long epochMs) {
        PeerId name = IpnsName.of(key);
        IpnsRecord record = IpnsRecord.open(name, value);
        if (!record.until().isAfter(Instant.ofEpochMilli(epochMs))) {
            throw new IllegalArgumentException("the IPNS record of " + name + " expired at " + record.until()
                    + ", and this machine's clock says " + Instant.ofEpochMilli(epochMs));
        }
    }

    @Override
    public boolean isBetter(Bytes value, Bytes than) {
        return IpnsRecord.decodeVerified(value).isNewerThan(IpnsRecord.decodeVerified(than));
    }
}
