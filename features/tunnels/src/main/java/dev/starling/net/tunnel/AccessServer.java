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
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps a peer's exposed services, answers {@link AccessRequest}s and remembers delegations. This class is thread-safe. */
final class AccessServer implements HostProtocol {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final Peer peer;
    private final Map<String, Exposure> services = new ConcurrentHashMap<>();
    /** The identity for which each caller acts, until its last connection closes. */
    private final Map<PeerId, PeerId> principals = new ConcurrentHashMap<>();

    private final Map<PeerId, DatagramHold> datagramHolds = new ConcurrentHashMap<>();

    /** The members for each prefix of hidden services. */
    private final Map<String, Predicate<? super PeerId>> hidden = new ConcurrentHashMap<>();

    private final AtomicBoolean started = new AtomicBoolean();
    private volatile Predicate<? super PeerId> held = caller -> false;
    private volatile Consumer<? super PeerId> beforeDecision = caller -> {};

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
        start();
    }

    /** Starts answering at once, because a later start would reveal the first hidden service. */
    void hide(String prefix, Predicate<? super PeerId> members) {
        hidden.put(prefix, members);
        start();
    }

    void beforeDecision(Predicate<? super PeerId> callers, Consumer<? super PeerId> step) {
        beforeDecision = step;
        held = callers;
    }

    /** Returns whether {@link #awaitRules} may block for a caller. */
    boolean holds(PeerId caller) {
        return held.test(caller);
    }

    /** Blocks until the rules are up to date for a caller. */
    void awaitRules(PeerId caller) {
        if (holds(caller)) {
            beforeDecision.accept(caller);
        }
    }

    /** Returns whether no service has a name that the caller must not guess. Hidden names have a rule of their own. */
    private boolean knowsAllNames(PeerId caller) {
        return services.entrySet().stream()
                .allMatch(one -> one.getValue().allows(caller)
                        || hidden.keySet().stream().anyMatch(one.getKey()::startsWith));
    }

    /** Returns whether a service exists and allows a connected caller. */
    boolean allows(String name, PeerId caller) {
        Exposure service = services.get(name);
        return service != null && service.allows(principalOf(caller));
    }

    private void start() {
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
        datagramHolds.remove(caller);
    }

    /** Returns the hold for the datagrams of a connected caller that has been granted access, or null if it needs no hold. */
    @Nullable
    DatagramHold datagramHoldOf(PeerId caller) {
        return datagramHolds.get(caller);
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

    /** Returns the response for a hidden name that the caller may not use, which does not depend on the service's existence. */
    private OptionalLong refuseIfHidden(String name, PeerId caller, Optional<PeerId> principal) {
        for (Map.Entry<String, Predicate<? super PeerId>> rule : hidden.entrySet()) {
            if (name.startsWith(rule.getKey())) {
                boolean member = principal.filter(rule.getValue()).isPresent();
                Exposure service = services.get(name);
                if (service != null && principal.filter(service::allows).isPresent()) {
                    break;
                }
                if (member) {
                    return OptionalLong.of(AccessResponse.UNKNOWN_SERVICE);
                }
                // The caller has chosen the name, so the refusal is reported under that of a service.
                services.entrySet().stream()
                        .filter(one -> (name + "/").startsWith(one.getKey() + "/"))
                        .findFirst()
                        .ifPresent(one -> one.getValue().reportRefusal(principal.orElse(caller), Exposure.NOT_ALLOWED));
                return OptionalLong.of(AccessResponse.DENIED);
            }
        }
        return OptionalLong.empty();
    }

    private long decide(AccessRequest request, Stream stream) {
        PeerId caller = stream.connection().remote();
        Optional<PeerId> principal = request.principal(caller, peer.peerId());
        principal.ifPresent(this::awaitRules);
        OptionalLong refusal = refuseIfHidden(request.name(), caller, principal);
        if (refusal.isPresent()) {
            return refusal.getAsLong();
        }
        Exposure service = services.get(request.name());
        if (service == null) {
            return principal.filter(this::knowsAllNames).isPresent()
                    ? AccessResponse.UNKNOWN_SERVICE
                    : AccessResponse.DENIED;
        }
        if (principal.isEmpty()) {
            service.reportRefusal(caller, "its delegation is invalid");
            return AccessResponse.DENIED;
        }
        if (!service.admits(principal.get())) {
            return AccessResponse.DENIED;
        }
        if (holds(principal.get())) {
            datagramHolds.computeIfAbsent(
                    caller, remote -> new DatagramHold(ProtocolHost.of(peer), () -> awaitRules(principalOf(remote))));
        }
        principals.put(caller, principal.get());
        // The caller may already have disconnected.
        if (peer.connections().stream()
                .noneMatch(connection -> connection.remote().equals(caller))) {
            disconnected(caller);
        }
        return AccessResponse.GRANTED;
    }
}
