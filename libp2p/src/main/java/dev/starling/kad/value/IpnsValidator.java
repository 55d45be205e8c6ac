package dev.starling.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.time.Instant;

/** Records of names: signed by the name's key, and not run out. The higher sequence number wins, then the later end. */
final class IpnsValidator implements Validator {
    IpnsValidator() {}

    @Override
    public void check(Bytes key, Bytes value, long epochMs) {
        PeerId name = IpnsName.of(key);
        IpnsRecord record = IpnsRecord.open(name, value);
        if (!record.until().isAfter(Instant.ofEpochMilli(epochMs))) {
            throw new IllegalArgumentException("the record of " + name + " held until " + record.until());
        }
    }

    @Override
    public boolean isBetter(Bytes value, Bytes than) {
        return IpnsRecord.checked(value).isNewerThan(IpnsRecord.checked(than));
    }
}
