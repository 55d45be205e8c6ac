package dev.starling.peer.srp;

import dev.starling.peer.PeerStore;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpMachine;
import dev.starling.srp.SrpPacket;
import org.jspecify.annotations.Nullable;

/** Writes the state changes that the SRP machine reports to the peer's store. Runs on the machine's event loop. */
final class SrpStatePersister {
    /** The period, in new connections, at which the list of known peers is persisted. */
    private static final int PEERS_EVERY = 64;

    private final SrpMachine machine;
    private final @Nullable PeerStore store;
    private int connections;

    SrpStatePersister(SrpMachine machine, @Nullable PeerStore store) {
        this.machine = machine;
        this.store = store;
    }

    void onEvent(SrpEvent event) {
        if (store == null) {
            return;
        }
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from)) {
            store.put(machine.forStore(packet));
        } else if (event instanceof SrpEvent.Removed removed) {
            store.remove(removed.packetIds());
        } else if (event instanceof SrpEvent.Connected && connections++ % PEERS_EVERY < 8) {
            store.peers(machine.state().peers(), machine.state().clock());
        }
    }
}
