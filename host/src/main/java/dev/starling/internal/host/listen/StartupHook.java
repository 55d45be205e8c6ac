package dev.starling.internal.host.listen;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.HostProtocol;
import java.util.function.Supplier;

/**
 * Starts services that need the peer's bound addresses. It is part of the peer's options, so it also runs when a
 * simulation restarts the peer. Unlike other protocols, it does not cause libp2p to start.
 */
public interface StartupHook extends HostProtocol {
    /** Called on the thread that opens the peer, after its listeners are bound. An exception closes the peer and reaches the caller. */
    void started(Peer peer, DatagramDriver datagrams, Supplier<LinkDriver> links);
}
