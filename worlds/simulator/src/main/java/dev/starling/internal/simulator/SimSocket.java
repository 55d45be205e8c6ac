package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An open port of a node. */
final class SimSocket {
    final SimNode<?, ?> node;
    final int number;
    final Endpoint local;
    /** The multicast group that the socket has joined, or null. */
    final @Nullable Endpoint group;
    /** Whether the socket also receives on loopback. */
    boolean wildcard;

    /** The QUIC transport that receives instead of the node's machine, or null. */
    @Nullable
    BiConsumer<Endpoint, byte[]> quic;

    SimSocket(SimNode<?, ?> node, int number, Endpoint local, @Nullable Endpoint group) {
        this.node = node;
        this.number = number;
        this.local = local;
        this.group = group;
    }
}
