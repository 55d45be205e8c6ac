package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sends an {@link AccessRequest}, and dials the local addresses in its response. */
final class AccessClient {
    private static final Duration LOCAL_DIAL_TIMEOUT = Duration.ofSeconds(3);

    private AccessClient() {}

    /**
     * Returns the response if access is granted, and empty if the other peer does not know the protocol.
     *
     * @throws PeerException with {@code NOT_FOUND} if it has no such service, or {@code RESET} if it refuses
     */
    static Optional<AccessResponse> request(
            Peer peer, Connection connection, String name, Optional<Identity> principal, Duration timeout) {
        ProtocolHost host = ProtocolHost.of(peer);
        List<Multiaddr> own = LocalPath.candidates(host.boundAddresses(), connection);
        AccessRequest request = new AccessRequest(
                name,
                principal.map(identity -> AccessRequest.delegate(identity, peer.peerId(), connection.remote())),
                own);
        AccessResponse response = exchange(connection, request, timeout).orElse(null);
        if (response == null) {
            return Optional.empty();
        }
        if (response.status() == AccessResponse.UNKNOWN_SERVICE) {
            throw unknownService(name);
        }
        if (response.status() != AccessResponse.GRANTED) {
            throw PeerException.withSubcode(
                    PeerException.Code.RESET,
                    PeerException.ACCESS_DENIED,
                    "the peer refuses access to its service " + name
                            + ", or has none of that name; its owner must allow the peer id "
                            + principal.orElse(peer.identity()).peerId());
        }
        // The addresses come from the other peer, so they pass the same filters again.
        List<Multiaddr> nearby = LocalPath.near(LocalPath.candidates(response.nearby(), connection), own).stream()
                .map(address -> address.withPeerId(connection.remote()))
                .toList();
        if (!nearby.isEmpty()) {
            host.spawn("local path", () -> dial(peer, nearby));
        }
        return Optional.of(response);
    }

    private static Optional<AccessResponse> exchange(Connection connection, AccessRequest request, Duration timeout) {
        try (Stream stream = connection.open(timeout, AccessRequest.PROTOCOL)) {
            stream.timeout(timeout);
            stream.write(request.encode());
            stream.closeWrite();
            return Optional.of(AccessResponse.decode(stream.readAll(AccessRequest.BYTES_MAX)));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the peer sent a malformed tunnel access response; check that it runs a current version of Starling",
                    e);
        } catch (PeerException e) {
            // go-libp2p resets the stream when data follows a proposal that it has rejected.
            if (e.code() == PeerException.Code.PROTOCOL || e.code() == PeerException.Code.RESET) {
                requireForeign(connection, request.name(), timeout, e);
                return Optional.empty();
            }
            throw e;
        }
    }

    /** A Starling that exposes nothing does not know the protocol either, but may do so later. */
    private static void requireForeign(Connection connection, String name, Duration timeout, PeerException failure) {
        IdentifyMessage other = connection
                .identified()
                .await(timeout)
                .orElseThrow(() -> failure)
                .message();
        if (other.protocols().contains(AccessRequest.PROTOCOL)) {
            throw failure;
        }
        if (other.agentVersion().filter(agent -> agent.startsWith("starling/")).isPresent()
                && !other.protocols().contains(Tunnels.protocol(name))) {
            throw unknownService(name);
        }
    }

    private static void dial(Peer peer, List<Multiaddr> nearby) {
        try {
            peer.dialNewConnection(nearby, LOCAL_DIAL_TIMEOUT);
        } catch (PeerException anotherNetwork) {
            // Many homes use the same private range. Hole punching continues.
        }
    }

    static PeerException unknownService(String name) {
        return new PeerException(
                PeerException.Code.NOT_FOUND,
                "the peer has no service named " + name + "; check the name, and that it is exposed there");
    }
}
