package dev.starling.net.store;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpPacket;
import java.util.List;

/** A change to the packet cache that the store must write. */
sealed interface PacketChange {
    record Put(SrpPacket packet) implements PacketChange {}

    record Remove(List<Bytes> packetIds) implements PacketChange {}
}
