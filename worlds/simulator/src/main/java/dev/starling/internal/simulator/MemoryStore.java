package dev.starling.internal.simulator;

import dev.starling.core.Bytes;
import dev.starling.internal.groups.GroupStore;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.spi.MemoryProtocolStore;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.sim.SimulatedWorld;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A simulated disk that preserves a peer's state across {@link SimulatedWorld#crash} and
 * {@link SimulatedWorld#restart}. Every write is durable immediately. Only one peer may use a store at a time, and that
 * peer's own limits bound its size. This class is not thread-safe; use it only on the threads of its simulation.
 */
@SuppressWarnings("exports") // Only the peer calls the methods that name internal types.
public final class MemoryStore implements GroupStore {
    private final Map<Bytes, SrpPacket> packets = new LinkedHashMap<>();
    private List<SrpState.KnownPeer> peers = List.of();
    private long clock;
    private Bytes book = Bytes.EMPTY;
    private String bookProblem = "";
    private final Map<String, InternalProtocolStore> protocolStores = new LinkedHashMap<>();

    /** Creates an empty store. */
    public MemoryStore() {}

    @Override
    public SrpState load() {
        return new SrpState(peers, List.copyOf(packets.values()), clock);
    }

    @Override
    public void put(SrpPacket packet) {
        packets.put(packet.packetId(), packet);
    }

    @Override
    public void remove(List<Bytes> packetIds) {
        packetIds.forEach(packets::remove);
    }

    @Override
    public void peers(List<SrpState.KnownPeer> known, long joins) {
        peers = List.copyOf(known);
        clock = joins;
    }

    @Override
    public Bytes loadPeerBook() {
        return book;
    }

    @Override
    public void savePeerBook(Bytes snapshot) {
        book = snapshot;
    }

    @Override
    public void reportCorruptPeerBook(String reason) {
        bookProblem = reason;
        book = Bytes.EMPTY;
    }

    /**
     * Returns the reason why the stored snapshot of known libp2p peers was rejected, or an empty string if it was not.
     */
    public String peerBookError() {
        return bookProblem;
    }

    @Override
    public InternalProtocolStore protocolStore(String name) {
        return protocolStores.computeIfAbsent(name, key -> new MemoryProtocolStore());
    }

    @Override
    public void releaseProtocolStore(String name) {
        protocolStores.computeIfPresent(
                name,
                (key, store) -> store.readBlob().isEmpty()
                                && store.records().isEmpty()
                                && store.journal().isEmpty()
                        ? null
                        : store);
    }

    @Override
    public void onLaterLoad(Consumer<List<SrpPacket>> receiver) {}

    @Override
    public void onLatePeers(LateLoad<SrpState> receiver) {}

    @Override
    public void onLatePeerBook(LateLoad<Bytes> receiver) {}

    @Override
    public void whenDurable(Consumer<Boolean> callback) {
        callback.accept(true);
    }

    /** Does nothing, so that the next run can load the stored state. */
    @Override
    public void close() {}
}
