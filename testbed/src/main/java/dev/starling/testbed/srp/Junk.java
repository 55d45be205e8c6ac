package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.srp.SrpPacket;
import dev.starling.srp.SrpType;
import java.util.random.RandomGenerator;

/** Packets that every peer takes and passes on, and nobody can open: they cost nothing to make. */
final class Junk {
    private Junk() {}

    /** An id for a cluster and its group, which nobody has joined. */
    static Bytes group(int number) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8("junk " + number).shared()));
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
