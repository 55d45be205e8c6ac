package dev.starling.nat.traversal;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.nat.Mapping;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What several reflectors' answers to the same socket say together. Reflectors err and lie, so the majority counts: ask three
 * or more, in different networks.
 */
public final class Observations {
    private Observations() {}

    /**
     * The own public endpoint: the one that most have seen, the first among equals.
     *
     * @throws IllegalArgumentException when there are no observations
     */
    public static Endpoint publicEndpoint(List<Observation> observations) {
        if (observations.isEmpty()) {
            throw new IllegalArgumentException("nobody has answered");
        }
        Map<Endpoint, Integer> votes = votes(observations);
        Endpoint best = observations.getFirst().seen();
        for (Map.Entry<Endpoint, Integer> each : votes.entrySet()) {
            best = each.getValue() > votes.getOrDefault(best, 0) ? each.getKey() : best;
        }
        return best;
    }

    /**
     * How the NAT maps: independently of the destination when more than half have seen the same endpoint, by address when those at
     * one address have. Two reflectors at one address are a majority of three, so ask two others beside them.
     */
    public static Mapping mapping(List<Observation> observations) {
        boolean agreed = votes(observations).values().stream().anyMatch(count -> 2 * count > observations.size());
        if (agreed) {
            return Mapping.ENDPOINT_INDEPENDENT;
        }
        return sameByAddress(observations) ? Mapping.ADDRESS_DEPENDENT : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    /**
     * How the NAT maps as far as one reflector can tell, which has nothing to compare with: a port that was kept speaks for a
     * mapping that does not depend on the destination.
     */
    public static Mapping mapping(int localPort, Endpoint seen) {
        return localPort == seen.port() ? Mapping.ENDPOINT_INDEPENDENT : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    private static Map<Endpoint, Integer> votes(List<Observation> observations) {
        Map<Endpoint, Integer> votes = new LinkedHashMap<>();
        for (Observation observation : observations) {
            votes.merge(observation.seen(), 1, Integer::sum);
        }
        return votes;
    }

    /** Whether an address was asked at two ports, and all that were have seen the same from both. */
    private static boolean sameByAddress(List<Observation> observations) {
        Map<IpAddress, Endpoint> seenBy = new HashMap<>();
        boolean compared = false;
        for (Observation observation : observations) {
            Endpoint before = seenBy.putIfAbsent(observation.reflector().ip(), observation.seen());
            if (before != null && !before.equals(observation.seen())) {
                return false;
            }
            compared |= before != null;
        }
        return compared;
    }
}
