package dev.starling.stun;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.nat.Allocation;
import dev.starling.nat.Filtering;
import dev.starling.nat.Kind;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import dev.starling.nat.NatReport;
import dev.starling.nat.NatReport.Confidence;
import dev.starling.nat.traversal.Observations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Classifies a NAT from the responses of a check. Each reflector has one vote, regardless of its number of sockets. A
 * datagram that passed the filter counts even if only one reflector sent it, because that cannot be faked.
 *
 * @param reflectors all reflectors that were queried
 * @param inner the local ports of the sample sockets, by order
 * @param local the local endpoint of the first socket
 * @param own this machine's addresses
 */
record Findings(List<Reflector> reflectors, Map<Integer, Integer> inner, Endpoint local, List<IpAddress> own) {
    private static final int MAJORITY_OF = 3;

    NatReport report(Optional<Boolean> hairpin) {
        List<Reflector> voters = reflectors.stream().filter(Reflector::answers).toList();
        if (voters.isEmpty()) {
            return new NatReport(
                    reflectors.size(),
                    0,
                    Kind.TCPONLY,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Confidence.LOW);
        }
        Mapping mapping = mapping(voters);
        Optional<Filtering> filtering = filtering(voters);
        Optional<Allocation> allocation = allocation(voters, mapping);
        List<IpAddress> addresses = addresses(voters);
        boolean translates = !isOwn(addresses.getFirst());
        // A firewall that admits other ports but not other addresses has not been seen in practice.
        Filtering likely =
                !translates && !triedStrangers(voters) && filtering.equals(Optional.of(Filtering.ADDRESS_DEPENDENT))
                        ? Filtering.ENDPOINT_INDEPENDENT
                        : filtering.orElse(Filtering.ADDRESS_AND_PORT_DEPENDENT);
        Kind kind = Kind.of(
                new NatBehavior(mapping, likely),
                translates,
                allocation.orElse(keepsPort(voters) ? new Allocation.Preserved() : new Allocation.Random()),
                hairpin.orElse(false));
        return new NatReport(
                reflectors.size(),
                voters.size(),
                kind,
                Optional.of(mapping),
                filtering,
                allocation,
                hairpin,
                addresses,
                confidence(voters, mapping, filtering));
    }

    private boolean isOwn(IpAddress seen) {
        return seen.equals(local.ip()) || own.contains(seen);
    }

    /** Returns the most frequent vote, or the first in a tie. */
    private static <T> T most(List<T> votes) {
        Map<T, Long> counts = votes.stream()
                .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()));
        long top = counts.values().stream().mapToLong(Long::longValue).max().orElseThrow();
        return counts.entrySet().stream()
                .filter(entry -> entry.getValue() == top)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the number of reflectors that observed the most frequently observed endpoint. */
    private static long agreeing(List<Reflector> voters) {
        Endpoint most = most(voters.stream().map(Reflector::said).toList());
        return voters.stream().filter(voter -> voter.said().equals(most)).count();
    }

    private Mapping mapping(List<Reflector> voters) {
        int count = voters.size();
        if (count > 1 && 2 * agreeing(voters) > count) {
            return Mapping.ENDPOINT_INDEPENDENT;
        }
        if (count < MAJORITY_OF) {
            List<Boolean> alone = voters.stream()
                    .flatMap(voter -> voter.sameEverywhere().stream())
                    .toList();
            // If two reflectors disagree but each is consistent in itself, one of them is wrong about the endpoint, but
            // not about the mapping.
            if (alone.size() == count && !alone.contains(false)) {
                return Mapping.ENDPOINT_INDEPENDENT;
            }
            if (count == 1 && alone.isEmpty()) {
                return Observations.mapping(local.port(), voters.getFirst().said());
            }
        }
        List<Boolean> byAddress =
                voters.stream().flatMap(voter -> voter.sameByAddress().stream()).toList();
        return !byAddress.isEmpty() && most(byAddress) ? Mapping.ADDRESS_DEPENDENT : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    private static Optional<Filtering> filtering(List<Reflector> voters) {
        boolean strangers = voters.stream().anyMatch(voter -> voter.fromOtherAddress == Reflector.Outcome.CAME);
        boolean otherPorts = voters.stream().anyMatch(voter -> voter.fromOtherPort == Reflector.Outcome.CAME);
        boolean refused = voters.stream()
                .anyMatch(voter -> voter.fromOtherPort == Reflector.Outcome.FILTERED
                        || voter.fromOtherAddress == Reflector.Outcome.FILTERED);
        return strangers || otherPorts || refused ? Optional.of(Filtering.of(strangers, otherPorts)) : Optional.empty();
    }

    private Optional<Allocation> allocation(List<Reflector> voters, Mapping mapping) {
        if (inner.isEmpty()) {
            return keepsPort(voters) ? Optional.of(new Allocation.Preserved()) : Optional.empty();
        }
        List<Reflector> samplers =
                voters.stream().filter(voter -> !voter.ports.isEmpty()).toList();
        int flows = mapping.isHard() ? samplers.size() : 1;
        List<Allocation> votes = samplers.stream()
                .flatMap(voter -> Allocation.of(samples(voter), flows).stream())
                .toList();
        if (votes.isEmpty()) {
            return Optional.empty();
        }
        Class<?> most = most(votes.stream().<Class<?>>map(Allocation::getClass).toList());
        return votes.stream().filter(most::isInstance).findFirst();
    }

    private List<Allocation.Sample> samples(Reflector voter) {
        List<Allocation.Sample> samples = new ArrayList<>();
        voter.ports.forEach(
                (order, outer) -> samples.add(new Allocation.Sample(order, inner.getOrDefault(order, 0), outer)));
        samples.sort(Comparator.comparingInt(Allocation.Sample::order));
        return samples;
    }

    /** Returns whether most reflectors observed the first socket's local port. */
    boolean keepsPort(List<Reflector> voters) {
        return most(voters.stream()
                .map(voter -> voter.said().port() == local.port())
                .toList());
    }

    /**
     * Returns the observed addresses. One that only a single reflector reports is omitted if others agree on an
     * address.
     */
    private static List<IpAddress> addresses(List<Reflector> voters) {
        Map<IpAddress, Long> votes = voters.stream()
                .flatMap(voter -> voter.seen.values().stream().map(Endpoint::ip).distinct())
                .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()));
        boolean agreed = votes.values().stream().anyMatch(count -> count > 1);
        return votes.entrySet().stream()
                .filter(entry -> !agreed || entry.getValue() > 1)
                .sorted(Map.Entry.<IpAddress, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean triedStrangers(List<Reflector> voters) {
        return voters.stream().anyMatch(voter -> voter.fromOtherAddress != Reflector.Outcome.UNKNOWN);
    }

    private static Confidence confidence(List<Reflector> voters, Mapping mapping, Optional<Filtering> filtering) {
        boolean agreed = mapping.isHard() || 2 * agreeing(voters) > voters.size();
        boolean compared =
                voters.size() > 1 || voters.getFirst().sameEverywhere().isPresent();
        if (!agreed || !compared || filtering.isEmpty() || !triedStrangers(voters)) {
            return Confidence.LOW;
        }
        return voters.size() < MAJORITY_OF ? Confidence.MEDIUM : Confidence.HIGH;
    }
}
