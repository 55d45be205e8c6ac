package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the state changes that the SRP machine reports to the peer's store. Runs on the machine's event loop. */
final class SrpStatePersister {
    /** The period, in new connections, at which the list of known peers is persisted. */
    private static final int PEERS_EVERY = 64;

    private final Supplier<SrpMachine> machine;
    private final @Nullable GroupStore store;
    private int connections;

    SrpStatePersister(Supplier<SrpMachine> machine, @Nullable GroupStore store) {
        this.machine = machine;
        this.store = store;
    }

    void onEvent(SrpEvent event) {
        if (store == null) {
            return;
        }
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from)) {
            store.put(machine.get().forStore(packet));
        } else if (event instanceof SrpEvent.Renewed(List<SrpPacket> packets)) {
            packets.forEach(packet -> store.put(machine.get().forStore(packet)));
        } else if (event instanceof SrpEvent.Removed removed) {
            store.remove(removed.packetIds());
        } else if (event instanceof SrpEvent.Connected && connections++ % PEERS_EVERY < 8) {
            store.peers(machine.get().state().peers(), machine.get().state().clock());
        }
    }

    /** Restores the known peers that the store reads after the start, and stores them together with the current ones. */
    void mergeLatePeers(Consumer<SrpCommand> commands, Executor loop) {
        if (store != null) {
            store.onLatePeers((earlier, merged) -> {
                commands.accept(new SrpCommand.Restore(earlier));
                loop.execute(() -> {
                    storeWith(earlier);
                    merged.run();
                });
            });
        }
    }

    private void storeWith(SrpState earlier) {
        SrpState current = machine.get().state();
        List<SrpState.KnownPeer> peers = new ArrayList<>(current.peers());
        Set<Bytes> ids = new HashSet<>();
        peers.forEach(peer -> ids.add(peer.peerId()));
        earlier.peers().stream().filter(peer -> !ids.contains(peer.peerId())).forEach(peers::add);
        Objects.requireNonNull(store).peers(peers, Math.max(current.clock(), earlier.clock()));
    }
}
