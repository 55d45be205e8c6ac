package dev.starling.internal.nat.traversal;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.behavior.Mapping;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the responses of several reflectors to the same socket. A reflector may be faulty or malicious, so the
 * majority decides. Query at least three, in different networks.
 */
public final class Observations {
    private Observations() {}

    /**
     * Returns our public endpoint: the most frequently observed one, or the first in a tie.
     *
     * @throws IllegalArgumentException if there are no observations
     */
    public static Endpoint publicEndpoint(List<Observation> observations) {
        if (observations.isEmpty()) {
            throw new IllegalArgumentException("there are no observations, because no reflector has responded");
        }
        Map<Endpoint, Integer> votes = votes(observations);
        Endpoint best = observations.getFirst().observed();
        for (Map.Entry<Endpoint, Integer> each : votes.entrySet()) {
            best = each.getValue() > votes.getOrDefault(best, 0) ? each.getKey() : best;
        }
        return best;
    }

    /**
     * Classifies the mapping behaviour. It is endpoint-independent if more than half of the reflectors observed the
     * same endpoint, and address-dependent if those at one address agree. Two reflectors at one address form a majority
     * of three, so query two others as well.
     */
    public static Mapping mapping(List<Observation> observations) {
        boolean agreed = votes(observations).values().stream().anyMatch(count -> 2 * count > observations.size());
        if (agreed) {
            return Mapping.ENDPOINT_INDEPENDENT;
        }
        return sameByAddress(observations) ? Mapping.ADDRESS_DEPENDENT : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    /**
     * Guesses the mapping behaviour from a single observation. A preserved port suggests endpoint-independent mapping.
     */
    public static Mapping mapping(int localPort, Endpoint observed) {
        return localPort == observed.port() ? Mapping.ENDPOINT_INDEPENDENT : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    private static Map<Endpoint, Integer> votes(List<Observation> observations) {
        Map<Endpoint, Integer> votes = new LinkedHashMap<>();
        for (Observation observation : observations) {
            votes.merge(observation.observed(), 1, Integer::sum);
        }
        return votes;
    }

    /**
     * Returns whether at least one address was queried at two ports, and all such addresses observed one endpoint from
     * both.
     */
    private static boolean sameByAddress(List<Observation> observations) {
        Map<IpAddress, Endpoint> seenBy = new HashMap<>();
        boolean compared = false;
        for (Observation observation : observations) {
            Endpoint before = seenBy.putIfAbsent(observation.reflector().ip(), observation.observed());
            if (before != null && !before.equals(observation.observed())) {
                return false;
            }
            compared |= before != null;
        }
        return compared;
    }
}
