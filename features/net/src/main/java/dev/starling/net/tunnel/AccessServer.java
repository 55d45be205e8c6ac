package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps a peer's exposed services, answers {@link AccessRequest}s and remembers delegations. This class is thread-safe. */
final class AccessServer implements HostProtocol {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final Peer peer;
    private final Map<String, Exposure> services = new ConcurrentHashMap<>();
    /** The identity for which each caller acts, until its last connection closes. */
    private final Map<PeerId, PeerId> principals = new ConcurrentHashMap<>();

    private final AtomicBoolean started = new AtomicBoolean();

    AccessServer(Peer peer) {
        this.peer = peer;
    }

    /** Adds a service, or throws with {@code UNSUPPORTED} if its name is taken. */
    void add(String name, Exposure service) {
        if (services.putIfAbsent(name, service) != null) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "this peer already exposes a service named " + name + "; choose another name");
        }
        if (started.compareAndSet(false, true)) {
            ProtocolHost.of(peer).add(this);
            peer.handle(AccessRequest.PROTOCOL, this::answer);
        }
    }

    void remove(String name, Exposure service) {
        services.remove(name, service);
    }

    @Override
    public void disconnected(PeerId caller) {
        principals.remove(caller);
    }

    /** Returns the identity whose permissions apply to a caller's new streams. */
    PeerId principalOf(PeerId caller) {
        return principals.getOrDefault(caller, caller);
    }

    /** Returns whether a connected caller has been granted access to some service. */
    boolean hasAdmitted(PeerId caller) {
        return principals.containsKey(caller);
    }

    private void answer(Stream stream) {
        stream.timeout(REQUEST_TIMEOUT);
        AccessRequest request;
        try {
            request = AccessRequest.decode(stream.readAll(AccessRequest.BYTES_MAX));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "malformed tunnel access request from a peer, which was refused; that peer may not run a current version of Starling",
                    e);
        }
        long status = decide(request, stream);
        List<Multiaddr> nearby = status == AccessResponse.GRANTED
                ? LocalPath.near(
                        LocalPath.candidates(ProtocolHost.of(peer).boundAddresses(), stream.connection()),
                        request.local())
                : List.of();
        Exposure service = services.get(request.name());
        boolean udp = status == AccessResponse.GRANTED && service != null && service.isUdp();
        stream.write(new AccessResponse(status, nearby, udp).encode());
    }

    private long decide(AccessRequest request, Stream stream) {
        Exposure service = services.get(request.name());
        if (service == null) {
            return AccessResponse.UNKNOWN_SERVICE;
        }
        PeerId caller = stream.connection().remote();
        Optional<PeerId> principal = request.principal(caller, peer.peerId());
        if (principal.isEmpty()) {
            service.reportRefusal(caller, "its delegation is invalid");
            return AccessResponse.DENIED;
        }
        if (!service.admits(principal.get())) {
            return AccessResponse.DENIED;
        }
        principals.put(caller, principal.get());
        // The caller may already have disconnected.
        if (peer.connections().stream()
                .noneMatch(connection -> connection.remote().equals(caller))) {
            principals.remove(caller);
        }
        return AccessResponse.GRANTED;
    }
}
