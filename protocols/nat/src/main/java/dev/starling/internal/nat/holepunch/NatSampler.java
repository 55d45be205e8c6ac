package dev.starling.internal.nat.holepunch;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.stun.Questions;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunPatience;
import dev.starling.internal.nat.traversal.NatProfile;
import dev.starling.internal.nat.traversal.Observation;
import dev.starling.internal.nat.traversal.Observations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the local NAT with STUN. It first queries the reflectors from one socket. If they observe different ports,
 * it samples {@link #SAMPLES} more sockets to classify the port assignment.
 *
 * <p>Filtering is not tested. That would take half a second, whereas an unnecessary probe is simply answered at once.
 */
final class NatSampler {
    /** The number of sample sockets. They are numbered from 1, and are reused for probing afterwards. */
    static final int SAMPLES = 16;

    private static final StunPatience RETRANSMISSION = new StunPatience(200 * MS, 1, 3, 200 * MS);
    /** The time to wait for further responses after the second one. */
    private static final long SETTLE_NS = 50 * MS;

    /**
     * Identifies a STUN request.
     *
     * @param order the socket's position among the samples; 0 for the first socket
     */
    private record RequestKey(int order, Endpoint reflector) {}

    /**
     * The result of the measurement.
     *
     * @param ambiguous whether the mapping could also be address-dependent, which reflectors at a single address cannot
     *     reveal
     */
    record Result(Endpoint observed, NatProfile profile, boolean ambiguous) {}

    private final List<Endpoint> reflectors;
    private final PathConfig config;
    private final Questions<RequestKey> transactions = new Questions<>(RETRANSMISSION);
    private final List<Observation> observations = new ArrayList<>();
    private final Map<Integer, Integer> localPorts = new HashMap<>();
    private final List<Allocation.Sample> samples = new ArrayList<>();
    private int sampled;
    private boolean sampling;
    private long endNs = Env.NEVER;

    NatSampler(List<Endpoint> reflectors, PathConfig config) {
        this.reflectors = List.copyOf(reflectors);
        this.config = config;
    }

    long deadlineNs() {
        return Math.min(endNs, transactions.nextNs());
    }

    /** Handles an opened socket, which is either the first one or a sample socket. */
    void opened(int socket, Endpoint local, Env<? super DatagramOutput<PathEvent>> env) {
        if (socket == 0) {
            localPorts.put(0, local.port());
            endNs = env.nowNs() + config.reflectNs();
            reflectors.forEach(reflector -> sendRequest(0, new RequestKey(0, reflector), env));
        } else if (socket <= SAMPLES) {
            localPorts.put(++sampled, local.port());
            sendRequest(socket, new RequestKey(sampled, observations.getFirst().reflector()), env);
        }
    }

    private void sendRequest(int socket, RequestKey key, Env<? super DatagramOutput<PathEvent>> env) {
        StunMessage request = StunMessage.binding(env.random());
        transactions.ask(
                key, Questions.Path.straight(socket, key.reflector()), request, StunCodec.encode(request), env);
    }

    void received(int socket, Endpoint from, byte[] data, Env<? super DatagramOutput<PathEvent>> env) {
        Questions.Answer<RequestKey> response = transactions.received(socket, from, data);
        Optional<Endpoint> observed =
                response == null ? Optional.empty() : response.message().mapped();
        if (response == null || observed.isEmpty()) {
            return;
        }
        int order = response.name().order();
        if (order > 0) {
            samples.add(new Allocation.Sample(
                    order, localPorts.getOrDefault(order, 0), observed.get().port()));
        } else if (!sampling) {
            observations.add(new Observation(from, observed.get()));
            endNs = Math.min(endNs, observations.size() > 1 ? env.nowNs() + SETTLE_NS : Env.NEVER);
        }
    }

    /** Retransmits requests and starts the sampling if it is needed. Returns true once the measurement is complete. */
    boolean isDone(Env<? super DatagramOutput<PathEvent>> env) {
        transactions.again(env);
        if (env.nowNs() < endNs && transactions.nextNs() != Env.NEVER) {
            return false;
        }
        if (sampling || observations.isEmpty() || !mapping().isHard()) {
            return true;
        }
        sampling = true;
        endNs = env.nowNs() + config.sampleNs();
        for (int socket = 1; socket <= SAMPLES; socket++) {
            env.out(new DatagramOutput.OpenSocket<>(socket));
        }
        return false;
    }

    private Mapping mapping() {
        Observation first = observations.getFirst();
        return observations.size() == 1
                ? Observations.mapping(localPorts.getOrDefault(0, 0), first.observed())
                : Observations.mapping(observations);
    }

    /** Returns the result, or empty if no reflector has responded. */
    Optional<Result> result() {
        if (observations.isEmpty()) {
            return Optional.empty();
        }
        samples.sort((one, other) -> Integer.compare(one.order(), other.order()));
        NatBehavior nat = new NatBehavior(mapping(), Filtering.ADDRESS_AND_PORT_DEPENDENT);
        NatProfile profile = samples.isEmpty()
                ? NatProfile.of(nat)
                : new NatProfile(
                        nat, Allocation.of(samples, 1), samples.getLast().outer());
        Endpoint observed = Observations.publicEndpoint(observations);
        long addresses = observations.stream()
                .map(one -> one.reflector().ip())
                .distinct()
                .count();
        boolean ambiguous =
                !nat.mapping().isHard() && addresses == 1 && observed.port() != localPorts.getOrDefault(0, 0);
        return Optional.of(new Result(observed, profile, ambiguous));
    }
}
