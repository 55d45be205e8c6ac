package dev.starling.internal.nat.stun;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.behavior.NatReport.Confidence;
import dev.starling.internal.nat.traversal.Observations;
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
 * @param localPorts the local ports of the sample sockets, by order
 * @param local the local endpoint of the first socket
 * @param own this machine's addresses
 */
record NatClassifier(
        List<Reflector> reflectors, Map<Integer, Integer> localPorts, Endpoint local, List<IpAddress> own) {
    private static final int MAJORITY_OF = 3;

    NatReport report(Optional<Boolean> hairpin) {
        List<Reflector> voters =
                reflectors.stream().filter(Reflector::hasResponded).toList();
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
                !translates && !testedOtherAddress(voters) && filtering.equals(Optional.of(Filtering.ADDRESS_DEPENDENT))
                        ? Filtering.ENDPOINT_INDEPENDENT
                        : filtering.orElse(Filtering.ADDRESS_AND_PORT_DEPENDENT);
        Kind kind = Kind.of(
                new NatBehavior(mapping, likely),
                translates,
                allocation.orElse(preservesPort(voters) ? new Allocation.Preserved() : new Allocation.Random()),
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

    private boolean isOwn(IpAddress observed) {
        return observed.equals(local.ip()) || own.contains(observed);
    }

    /** Returns the most frequent vote, or the first in a tie. */
    private static <T> T majority(List<T> votes) {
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
        Endpoint winner = majority(voters.stream().map(Reflector::firstObserved).toList());
        return voters.stream()
                .filter(voter -> voter.firstObserved().equals(winner))
                .count();
    }

    private Mapping mapping(List<Reflector> voters) {
        int count = voters.size();
        if (count > 1 && 2 * agreeing(voters) > count) {
            return Mapping.ENDPOINT_INDEPENDENT;
        }
        if (count < MAJORITY_OF) {
            List<Boolean> consistent = voters.stream()
                    .flatMap(voter -> voter.sameEverywhere().stream())
                    .toList();
            // If two reflectors disagree but each is consistent in itself, one of them is wrong about the endpoint, but
            // not about the mapping.
            if (consistent.size() == count && !consistent.contains(false)) {
                return Mapping.ENDPOINT_INDEPENDENT;
            }
            if (count == 1 && consistent.isEmpty()) {
                return Observations.mapping(local.port(), voters.getFirst().firstObserved());
            }
        }
        List<Boolean> byAddress =
                voters.stream().flatMap(voter -> voter.sameByAddress().stream()).toList();
        return !byAddress.isEmpty() && majority(byAddress)
                ? Mapping.ADDRESS_DEPENDENT
                : Mapping.ADDRESS_AND_PORT_DEPENDENT;
    }

    private static Optional<Filtering> filtering(List<Reflector> voters) {
        boolean otherAddresses = voters.stream().anyMatch(voter -> voter.fromOtherAddress == Reflector.Outcome.CAME);
        boolean otherPorts = voters.stream().anyMatch(voter -> voter.fromOtherPort == Reflector.Outcome.CAME);
        boolean refused = voters.stream()
                .anyMatch(voter -> voter.fromOtherPort == Reflector.Outcome.FILTERED
                        || voter.fromOtherAddress == Reflector.Outcome.FILTERED);
        return otherAddresses || otherPorts || refused
                ? Optional.of(Filtering.of(otherAddresses, otherPorts))
                : Optional.empty();
    }

    private Optional<Allocation> allocation(List<Reflector> voters, Mapping mapping) {
        if (localPorts.isEmpty()) {
            return preservesPort(voters) ? Optional.of(new Allocation.Preserved()) : Optional.empty();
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
        Class<?> winner =
                majority(votes.stream().<Class<?>>map(Allocation::getClass).toList());
        return votes.stream().filter(winner::isInstance).findFirst();
    }

    private List<Allocation.Sample> samples(Reflector voter) {
        List<Allocation.Sample> samples = new ArrayList<>();
        voter.ports.forEach(
                (order, outer) -> samples.add(new Allocation.Sample(order, localPorts.getOrDefault(order, 0), outer)));
        samples.sort(Comparator.comparingInt(Allocation.Sample::order));
        return samples;
    }

    /** Returns whether most reflectors observed the first socket's local port. */
    boolean preservesPort(List<Reflector> voters) {
        return majority(voters.stream()
                .map(voter -> voter.firstObserved().port() == local.port())
                .toList());
    }

    /**
     * Returns the observed addresses. One that only a single reflector reports is omitted if others agree on an
     * address.
     */
    private static List<IpAddress> addresses(List<Reflector> voters) {
        Map<IpAddress, Long> votes = voters.stream()
                .flatMap(voter ->
                        voter.observed.values().stream().map(Endpoint::ip).distinct())
                .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()));
        boolean agreed = votes.values().stream().anyMatch(count -> count > 1);
        return votes.entrySet().stream()
                .filter(entry -> !agreed || entry.getValue() > 1)
                .sorted(Map.Entry.<IpAddress, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean testedOtherAddress(List<Reflector> voters) {
        return voters.stream().anyMatch(voter -> voter.fromOtherAddress != Reflector.Outcome.UNKNOWN);
    }

    private static Confidence confidence(List<Reflector> voters, Mapping mapping, Optional<Filtering> filtering) {
        boolean agreed = mapping.isHard() || 2 * agreeing(voters) > voters.size();
        boolean compared =
                voters.size() > 1 || voters.getFirst().sameEverywhere().isPresent();
        if (!agreed || !compared || filtering.isEmpty() || !testedOtherAddress(voters)) {
            return Confidence.LOW;
        }
        return voters.size() < MAJORITY_OF ? Confidence.MEDIUM : Confidence.HIGH;
    }
}
