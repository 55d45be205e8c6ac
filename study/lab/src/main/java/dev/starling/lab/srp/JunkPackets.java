package dev.starling.lab.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpType;
import java.util.random.RandomGenerator;

/** Creates packets that every peer accepts and relays, but none can decrypt. They are cheap to generate. */
final class JunkPackets {
    private JunkPackets() {}

    /** Returns the ID of a cluster and group that no peer has joined. */
    static Bytes group(int number) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8("junk " + number).backingArray()));
    }

    static SrpPacket.Builder packet(RandomGenerator random, Bytes group, int bytes) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        return SrpPacket.of(SrpType.PUBLISH)
                .clusterId(group)
                .subclusterId(group)
                .hops(1)
                .message(Bytes.wrap(body))
                .packetId(Bytes.wrap(Hashes.sha256(body)));
    }
}
