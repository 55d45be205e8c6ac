package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.cache.PacketFields;

/** Gives the cache access to the fields of an {@link SrpPacket}. */
final class SrpPacketFields implements PacketFields<SrpPacket> {
    static final SrpPacketFields INSTANCE = new SrpPacketFields();

    private SrpPacketFields() {}

    @Override
    public Bytes packetId(SrpPacket packet) {
        return packet.packetId();
    }

    @Override
    public Bytes previousId(SrpPacket packet) {
        return packet.previousId();
    }

    @Override
    public Bytes clusterId(SrpPacket packet) {
        return packet.clusterId();
    }

    @Override
    public Bytes subclusterId(SrpPacket packet) {
        return packet.subclusterId();
    }

    @Override
    public int index(SrpPacket packet) {
        return packet.index();
    }

    @Override
    public long ttlMs(SrpPacket packet) {
        return packet.ttlMs();
    }

    @Override
    public SrpPacket withTtlMs(SrpPacket packet, long ttlMs) {
        return packet.with().ttlMs(ttlMs).build();
    }

    @Override
    public int bytes(SrpPacket packet) {
        return SrpCodec.encodedBytes(packet);
    }

    @Override
    public boolean isPublish(SrpPacket packet) {
        return packet.type() == SrpType.PUBLISH;
    }
}
