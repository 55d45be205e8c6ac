package dev.starling.internal.host.observe;

import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadMachine;
import dev.starling.internal.libp2p.kad.KadOutput;

/** A passive observer of a peer's DHT. It is called on the host's event loop, under the rules of {@link PeerObserver}. */
public interface DhtObserver {
    /** The observer that ignores everything. */
    DhtObserver NONE = new DhtObserver() {};

    /** Called before the machine handles an input. The observer may only read the machine's state. */
    default void input(KadMachine machine, KadInput input) {}

    /** Called before an output of the machine is performed. */
    default void output(KadOutput output) {}
}
