package dev.starling.peer.listen;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Selects the listeners that a peer opens if it can. */
public final class ListenerSetup {
    private ListenerSetup() {}

    /** Returns the default listeners, extended by IPv6 and QUIC, and those of the application. TCP precedes QUIC. */
    public static List<OptionalListeners> of(PeerOptions options, ListenerEnvironment world) {
        List<OptionalListeners> all = new ArrayList<>();
        List<Multiaddr> defaults = new ArrayList<>(options.defaultLibp2pListenAddresses());
        for (Multiaddr address : List.copyOf(defaults)) {
            address.endpoint().ifPresent(at -> defaults.addAll(OptionalListeners.beside(at, 0)));
        }
        if (!defaults.isEmpty()) {
            all.add(new OptionalListeners(
                    defaults.stream()
                            .distinct()
                            .sorted(Comparator.comparing(address -> address.has(MultiaddrProtocol.QUIC_V1)))
                            .toList(),
                    world::inform));
        }
        options.protocols().stream()
                .filter(OptionalListeners.class::isInstance)
                .forEach(protocol -> all.add((OptionalListeners) protocol));
        return all;
    }
}
