package dev.starling.internal.host.connect;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a caller wants to be connected to.
 *
 * @param peer the expected peer, or empty to accept any peer
 * @param to the addresses to dial in addition to those in the peer store
 * @param source the remote peer that supplied {@code to}, or empty if none did
 */
public record ConnectRequest(
        Optional<PeerId> peer, List<Multiaddr> to, Optional<IpAddress> source, long timeoutNs, Set<Option> options) {
    /** The ways in which a request differs from a protocol's plain one. */
    public enum Option {
        /** A new connection is dialed even if one exists. */
        NEW_CONNECTION,
        /**
         * The addresses certainly come from the application. Protocols also dial what remote peers have told them, such as the relay in a
         * circuit address, without naming a source.
         */
        TRUSTED,
        /** The peer is also searched for if the addresses do not lead to it. Without addresses, it always is. */
        SEARCH,
        /** The caller repeats a failed request at its own pace. */
        ONE_ROUND
    }

    /** Creates a request without options, for addresses that no remote peer has supplied. */
    public ConnectRequest(Optional<PeerId> peer, List<Multiaddr> to, long timeoutNs) {
        this(peer, to, Optional.empty(), timeoutNs, Set.of());
    }

    public ConnectRequest suppliedBy(Optional<IpAddress> remote) {
        return new ConnectRequest(peer, to, remote, timeoutNs, options);
    }

    public ConnectRequest with(Option option) {
        Set<Option> more = EnumSet.of(option);
        more.addAll(options);
        return new ConnectRequest(peer, to, source, timeoutNs, more);
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    boolean searches() {
        return peer.isPresent() && (to.isEmpty() || has(Option.SEARCH)) && !has(Option.NEW_CONNECTION);
    }

    /** Returns an address without its peer id, as the swarm dials and reports it. */
    public static Multiaddr location(Multiaddr address) {
        return address.withoutPeerId().orElse(address);
    }
}
