package dev.starling.peer.streams.known;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/** Which of our security protocols others have spoken, by peer and by address: the last few hundred. Any thread. */
public final class SpokenSecurity {
    private static final int REMEMBERED = 512;

    private final List<String> ours;
    private final Recent<Object, String> known = new Recent<>(REMEMBERED);

    /** @param ours the names of those that we speak, preferred first */
    public SpokenSecurity(List<String> ours) {
        this.ours = List.copyOf(ours);
    }

    public boolean several() {
        return ours.size() > 1;
    }

    /**
     * What is most likely spoken there; empty where nothing is known. Who speaks one only has no choice; and over a relay, where a round
     * trip is a long one, our first is worth an attempt, as it is with whom a relay has just introduced.
     *
     * @param meeting whether the other side dials us at this moment
     */
    public Optional<String> of(Multiaddr address, Optional<PeerId> peer, boolean meeting) {
        if (!several()) {
            return Optional.of(ours.getFirst());
        }
        Optional<String> byPeer = peer.map(known::get);
        return byPeer.or(() ->
                        Optional.ofNullable(known.get(address.withoutPeerId().orElse(address))))
                .or(() -> meeting || address.has(MultiaddrProtocol.P2P_CIRCUIT)
                        ? Optional.of(ours.getFirst())
                        : Optional.empty());
    }

    /** What was known led to no secure connection: the next time all are proposed. */
    public void forget(Multiaddr address, Optional<PeerId> peer) {
        known.remove(address.withoutPeerId().orElse(address));
        peer.ifPresent(known::remove);
    }

    /** @param id the protocol's id, such as {@code /tls/1.0.0} */
    public void put(Multiaddr address, PeerId peer, String id) {
        ours.stream().filter(name -> id.startsWith("/" + name)).findFirst().ifPresent(name -> {
            known.put(address.withoutPeerId().orElse(address), name);
            known.put(peer, name);
        });
    }
}
