package dev.starling.lab.kad;

import dev.starling.internal.libp2p.kad.wire.KadMessage;

/** A request or response between two simulated Kademlia nodes, identified by the requester's sequence number. */
sealed interface KadFrame {
    record Question(long number, KadMessage message) implements KadFrame {}

    record Answer(long number, KadMessage message) implements KadFrame {}

    /** Indicates that the request was refused, or that its type has no response. */
    record NoAnswer(long number, boolean refused) implements KadFrame {}
}
