package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.SrpPacket;
import java.util.List;

/** A change to the packet cache that the store must write. */
public sealed interface PacketChange {
    record Put(SrpPacket packet) implements PacketChange {}

    record Remove(List<Bytes> packetIds) implements PacketChange {}
}
