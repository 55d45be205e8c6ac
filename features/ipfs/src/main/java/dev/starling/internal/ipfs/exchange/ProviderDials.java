package dev.starling.internal.ipfs.exchange;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Dials the providers of one session, a few at a time. Confined to the host's event loop. */
final class ProviderDials {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int SLOTS = 8;
    /** A dial that takes longer continues without a slot, so that providers that have left do not hold up the others. */
    private static final long SLOT_NS = 3_000_000_000L;

    private final ProtocolHost host;
    private final BiConsumer<PeerId, String> results;
    /** The dials that wait for a slot. A provider that is reported again with more addresses replaces its entry. */
    private final SequencedMap<PeerId, Supplier<Pending<Connection>>> waiting = new LinkedHashMap<>();

    private final Set<Pending<Connection>> running = new LinkedHashSet<>();
    private final Set<Pending<Connection>> inSlots = new LinkedHashSet<>();

    /** @param results receives the reason of each failure, or an empty string for a connection */
    ProviderDials(ProtocolHost host, BiConsumer<PeerId, String> results) {
        this.host = host;
        this.results = results;
    }

    void add(PeerId peer, Supplier<Pending<Connection>> dial) {
        waiting.put(peer, dial);
        startWaiting();
    }

    /** Dials addresses that {@code source} has supplied, and looks the peer up if they do not lead to it. */
    Pending<Connection> connect(PeerId peer, List<Multiaddr> addresses, IpAddress source) {
        Pending<Connection> result = host.pending();
        host.connectOrSearch(peer, addresses, Optional.of(source), TIMEOUT, new ProtocolHost.ConnectCallback() {
            @Override
            public void started(Dialing attempt) {
                result.onCancel(() -> host.eventLoop().execute(attempt::cancel));
            }

            @Override
            public void connected(HostConnection connection) {
                result.complete(connection);
            }

            @Override
            public void failed(PeerException cause) {
                result.fail(cause);
            }
        });
        return result;
    }

    private void startWaiting() {
        while (inSlots.size() < SLOTS && !waiting.isEmpty()) {
            PeerId peer = waiting.firstEntry().getKey();
            Pending<Connection> dial = waiting.pollFirstEntry().getValue().get();
            running.add(dial);
            inSlots.add(dial);
            LinkLoop.Timer slot = host.eventLoop().timer(() -> freeSlot(dial));
            slot.at(host.eventLoop().nowNs() + SLOT_NS);
            dial.toCompletionStage()
                    .whenComplete((connection, thrown) -> host.eventLoop().execute(() -> {
                        slot.at(Env.NEVER);
                        if (running.remove(dial)) {
                            Throwable cause =
                                    thrown == null || thrown.getCause() == null || thrown instanceof PeerException
                                            ? thrown
                                            : thrown.getCause();
                            results.accept(peer, cause == null ? "" : String.valueOf(cause.getMessage()));
                            freeSlot(dial);
                        }
                    }));
        }
    }

    private void freeSlot(Pending<Connection> dial) {
        inSlots.remove(dial);
        startWaiting();
    }

    /** Ends the dials and their lookups. */
    void close() {
        waiting.clear();
        running.forEach(Pending::cancel);
        running.clear();
    }
}
