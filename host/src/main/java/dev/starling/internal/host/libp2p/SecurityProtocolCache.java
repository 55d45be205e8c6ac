package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.LruCache;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import java.util.List;
import java.util.Optional;

/**
 * A cache of the security protocol that remote peers last used, for a few hundred peer ids and addresses. This class is
 * thread-safe.
 */
final class SecurityProtocolCache {
    private static final int CAPACITY = 512;
    private static final String NOISE = "noise";

    private volatile List<String> ours;
    private final LruCache<Object, String> known = new LruCache<>(CAPACITY);

    /** @param ours the names of the locally enabled protocols, most preferred first */
    public SecurityProtocolCache(List<String> ours) {
        this.ours = List.copyOf(ours);
    }

    public List<String> ours() {
        return ours;
    }

    public void setOurs(List<String> protocols) {
        ours = List.copyOf(protocols);
    }

    public boolean several() {
        return ours.size() > 1;
    }

    /**
     * Returns the protocol to propose optimistically, or empty to negotiate. With only one local protocol, there is no
     * choice. For an unknown peer, the preferred protocol is still worth trying through a relay or in a hole punch,
     * where a round trip is expensive.
     *
     * @param holePunch whether the dial is part of a hole punch
     */
    public Optional<String> of(Multiaddr address, Optional<PeerId> peer, boolean holePunch) {
        if (!several()) {
            return Optional.of(ours.getFirst());
        }
        Optional<String> byPeer = peer.map(known::get);
        return byPeer.or(() ->
                        Optional.ofNullable(known.get(address.withoutPeerId().orElse(address))))
                .or(() -> holePunch || address.has(MultiaddrProtocol.P2P_CIRCUIT)
                        ? Optional.of(ours.getFirst())
                        : Optional.empty());
    }

    /** Returns the first proposal of a dial. See {@link #of}. */
    public SecurityProposal propose(SwarmOutput.Dial dial, boolean holePunch) {
        return new SecurityProposal(
                dial.link(),
                dial.address(),
                dial.expected(),
                of(dial.address(), dial.expected(), holePunch),
                Optional.empty());
    }

    /**
     * Returns the proposal with which a failed handshake is repeated, if any. If the peer has rejected the cached protocol, all are proposed. That
     * rejection can be lost, because some systems discard data that precedes a reset; the next dial then proposes all. If a certificate is not
     * valid by the local clock, Noise is proposed, which authenticates the same key without a clock.
     */
    public Optional<SecurityProposal> retry(SecurityProposal failed, SwarmInput.Gone cause) {
        forget(failed.address(), failed.expected());
        if (failed.tlsFailure().isPresent()) {
            return Optional.empty();
        }
        if (ours.contains(NOISE)
                && (CloseCode.CERTIFICATE_EARLY.is(cause.code()) || CloseCode.CERTIFICATE_EXPIRED.is(cause.code()))) {
            return Optional.of(failed.next(Optional.of(NOISE), Optional.of(cause)));
        }
        return failed.only().isPresent() && cause.code().startsWith(CloseCode.SECURITY_PREFIX)
                ? Optional.of(failed.next(Optional.empty(), Optional.empty()))
                : Optional.empty();
    }

    /** Removes the entries after a failed handshake, so that the next dial proposes all protocols. */
    public void forget(Multiaddr address, Optional<PeerId> peer) {
        known.remove(address.withoutPeerId().orElse(address));
        peer.ifPresent(known::remove);
    }

    /**
     * Records the protocol of a successful handshake.
     *
     * @param id the protocol id, such as {@code /tls/1.0.0}
     */
    public void put(Multiaddr address, PeerId peer, String id) {
        ours.stream().filter(name -> id.startsWith("/" + name)).findFirst().ifPresent(name -> {
            known.put(address.withoutPeerId().orElse(address), name);
            known.put(peer, name);
        });
    }
}
