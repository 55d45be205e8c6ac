package dev.starling.stun;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One server, known by its address, and what it has said during a check. Of what it says of its other address nothing counts for others. */
final class Reflector {
    /** What came of asking for an answer from elsewhere. */
    enum Outcome {
        /** It was not asked, or cannot do it. */
        UNKNOWN,
        CAME,
        /** Nothing came. */
        FILTERED
    }

    final Endpoint at;
    /** Where datagrams of the first socket came from, by where they were sent to. */
    final Map<Endpoint, Endpoint> seen = new LinkedHashMap<>();
    /** The ports of the samples, by their order. */
    final Map<Integer, Integer> ports = new LinkedHashMap<>();
    /** Its other address with its other port (RFC 5780 §7.4). */
    @Nullable
    Endpoint other;

    Outcome fromOtherAddress = Outcome.UNKNOWN;
    Outcome fromOtherPort = Outcome.UNKNOWN;

    Reflector(Endpoint at) {
        this.at = at;
    }

    boolean answers() {
        return !seen.isEmpty();
    }

    /** The first that it said. */
    Endpoint said() {
        return Objects.requireNonNull(seen.values().iterator().next());
    }

    /** Believes an OTHER-ADDRESS only where the server can have it. */
    void other(Optional<Endpoint> named) {
        other = named.filter(
                        endpoint -> isNear(endpoint) && !endpoint.ip().equals(at.ip()) && endpoint.port() != at.port())
                .orElse(null);
    }

    /**
     * Whether we may send to an endpoint because this server has named it: a public one does not get anybody to send into his own
     * network, and nobody gets us to send to everybody.
     */
    boolean isNear(Endpoint named) {
        IpAddress ip = named.ip().leadsTo();
        return isHost(named)
                && named.ip().v4() == at.ip().v4()
                && ip.isLoopback() == at.ip().isLoopback()
                && ip.isPrivate() == at.ip().isPrivate();
    }

    /** Whether an endpoint can be anybody's at all. */
    static boolean isHost(Endpoint named) {
        return named.port() != 0 && !named.ip().isAny() && !named.ip().isMulticastOrReserved();
    }

    /** Silence says nothing where that place does not answer when it is asked itself either. */
    void doubt() {
        Endpoint far = other;
        if (far != null && fromOtherAddress == Outcome.FILTERED && !seen.containsKey(far)) {
            fromOtherAddress = Outcome.UNKNOWN;
        }
        if (far != null && fromOtherPort == Outcome.FILTERED && !seen.containsKey(otherPort(far))) {
            fromOtherPort = Outcome.UNKNOWN;
        }
    }

    /** Its other three sockets; none where it has named no other address. */
    List<Endpoint> others() {
        Endpoint far = other;
        return far == null ? List.of() : List.of(otherPort(far), new Endpoint(far.ip(), at.port()), far);
    }

    Endpoint otherPort(Endpoint far) {
        return new Endpoint(at.ip(), far.port());
    }

    /** Whether all that it has seen is the same; empty where it has looked from one address only. */
    Optional<Boolean> sameEverywhere() {
        boolean compared = seen.keySet().stream().map(Endpoint::ip).distinct().count() > 1;
        return compared ? Optional.of(seen.values().stream().distinct().count() == 1) : Optional.empty();
    }

    /** Whether two ports of one address have seen the same; empty where it has no two. */
    Optional<Boolean> sameByAddress() {
        Map<IpAddress, Endpoint> first = new LinkedHashMap<>();
        boolean compared = false;
        for (Map.Entry<Endpoint, Endpoint> entry : seen.entrySet()) {
            Endpoint before = first.putIfAbsent(entry.getKey().ip(), entry.getValue());
            if (before != null && !before.equals(entry.getValue())) {
                return Optional.of(false);
            }
            compared |= before != null;
        }
        return compared ? Optional.of(true) : Optional.empty();
    }
}
