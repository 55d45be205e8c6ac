package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A host that runs tunnels for a command, in the same process or in another. The consumers of notices must not block. */
public interface TunnelHost extends ContactNetwork {
    /** One connection to a service. Closing it ends the notices, and leaves the stream to the caller. */
    interface OpenService extends AutoCloseable {
        Stream stream();

        /** Blocks until both directions have ended and the peer has all data, or throws the stream's failure. */
        void awaitFinished();

        @Override
        void close();
    }

    /** A local address that leads to a service until it is closed. */
    interface OpenForward extends Registration {
        /** Returns the bound address, which has the actual port. */
        TunnelAddress localAddress();
    }

    /** Opens one connection like {@link #open(Ticket, String, Duration)}, and reports what happens to its tunnel. */
    OpenService open(ServiceRequest service, Consumer<TunnelNotice> notices);

    @Override
    default Stream open(Ticket contact, String service, Duration timeout) {
        // Chat and file deliveries retry on a new stream, so an abandoned one must not keep the host redialing for an
        // hour.
        Optional<Duration> resumeTimeout = Optional.of(Duration.ofSeconds(30));
        try (OpenService open =
                open(new ServiceRequest(contact.toString(), service, timeout, resumeTimeout), notice -> {})) {
            return open.stream();
        }
    }

    /** Blocks until the service is known to be usable, or throws like {@link #open}. */
    void check(ServiceRequest service);

    /** Applies a removal even if it could not be stored, passes it on to the members and the seeds, and returns who has it by now. */
    RemovalProgress spreadRemoval(Membership signed, PeerId removed);

    /**
     * Listens at a local address, without contacting the peer. For a member of the fleet, it first asks the others whether that was removed.
     *
     * @throws PeerException with {@code CANNOT_BIND}
     */
    OpenForward forward(ServiceRequest service, TunnelAddress local, Consumer<TunnelNotice> notices);

    /**
     * Offers a local server until the result is closed.
     *
     * @param resumeTimeout how long a connection waits for the network, or empty for the host's setting
     * @throws PeerException with {@code UNSUPPORTED} if the name is in use
     */
    Subscription expose(TunnelDeclaration tunnel, Optional<Duration> resumeTimeout, Consumer<TunnelNotice> notices);
}
