package dev.starling.path;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.nat.Allocation;
import dev.starling.nat.Filtering;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import dev.starling.nat.traversal.NatProfile;
import dev.starling.nat.traversal.Observation;
import dev.starling.nat.traversal.Observations;
import dev.starling.stun.Questions;
import dev.starling.stun.StunCodec;
import dev.starling.stun.StunMessage;
import dev.starling.stun.StunPatience;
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
final class Outlook {
    /** The number of sample sockets. They are numbered from 1, and are reused for probing afterwards. */
    static final int SAMPLES = 16;

    private static final long MS = 1_000_000L;
    private static final StunPatience PATIENCE = new StunPatience(200 * MS, 1, 3, 200 * MS);
    /** The time to wait for further responses after the second one. */
    private static final long SETTLE_NS = 50 * MS;

    /**
     * Identifies a STUN request.
     *
     * @param order the socket's position among the samples; 0 for the first socket
     */
    private record Asked(int order, Endpoint reflector) {}

    /**
     * The result of the measurement.
     *
     * @param doubtful whether the mapping could also be address-dependent, which reflectors at a single address cannot
     *     reveal
     */
    record View(Endpoint seen, NatProfile facing, boolean doubtful) {}

    private final List<Endpoint> reflectors;
    private final PathConfig config;
    private final Questions<Asked> questions = new Questions<>(PATIENCE);
    private final List<Observation> observations = new ArrayList<>();
    private final Map<Integer, Integer> inner = new HashMap<>();
    private final List<Allocation.Sample> samples = new ArrayList<>();
    private int sampled;
    private boolean sampling;
    private long endNs = Env.NEVER;

    Outlook(List<Endpoint> reflectors, PathConfig config) {
        this.reflectors = List.copyOf(reflectors);
        this.config = config;
    }

    long deadlineNs() {
        return Math.min(endNs, questions.nextNs());
    }

    /** Handles an opened socket, which is either the first one or a sample socket. */
    void opened(int socket, Endpoint local, Env<? super DatagramOutput<PathEvent>> env) {
        if (socket == 0) {
            inner.put(0, local.port());
            endNs = env.nowNs() + config.lookNs();
            reflectors.forEach(reflector -> ask(0, new Asked(0, reflector), env));
        } else if (socket <= SAMPLES) {
            inner.put(++sampled, local.port());
            ask(socket, new Asked(sampled, observations.getFirst().reflector()), env);
        }
    }

    private void ask(int socket, Asked asked, Env<? super DatagramOutput<PathEvent>> env) {
        StunMessage request = StunMessage.binding(env.random());
        questions.ask(
                asked, Questions.Path.straight(socket, asked.reflector()), request, StunCodec.encode(request), env);
    }

    void received(int socket, Endpoint from, byte[] data, Env<? super DatagramOutput<PathEvent>> env) {
        Questions.Answer<Asked> answer = questions.received(socket, from, data);
        Optional<Endpoint> seen =
                answer == null ? Optional.empty() : answer.message().mapped();
        if (answer == null || seen.isEmpty()) {
            return;
        }
        int order = answer.name().order();
        if (order > 0) {
            samples.add(new Allocation.Sample(
                    order, inner.getOrDefault(order, 0), seen.get().port()));
        } else if (!sampling) {
            observations.add(new Observation(from, seen.get()));
            endNs = Math.min(endNs, observations.size() > 1 ? env.nowNs() + SETTLE_NS : Env.NEVER);
        }
    }

    /** Retransmits requests and starts the sampling if it is needed. Returns true once the measurement is complete. */
    boolean isDone(Env<? super DatagramOutput<PathEvent>> env) {
        questions.again(env);
        if (env.nowNs() < endNs && questions.nextNs() != Env.NEVER) {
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
                ? Observations.mapping(inner.getOrDefault(0, 0), first.observed())
                : Observations.mapping(observations);
    }

    /** Returns the result, or empty if no reflector has responded. */
    Optional<View> view() {
        if (observations.isEmpty()) {
            return Optional.empty();
        }
        samples.sort((one, other) -> Integer.compare(one.order(), other.order()));
        NatBehavior nat = new NatBehavior(mapping(), Filtering.ADDRESS_AND_PORT_DEPENDENT);
        NatProfile facing = samples.isEmpty()
                ? NatProfile.of(nat)
                : new NatProfile(nat, Allocation.of(samples, 1), samples.getLast().outer());
        Endpoint seen = Observations.publicEndpoint(observations);
        long addresses = observations.stream()
                .map(one -> one.reflector().ip())
                .distinct()
                .count();
        boolean doubtful = !nat.mapping().isHard() && addresses == 1 && seen.port() != inner.getOrDefault(0, 0);
        return Optional.of(new View(seen, facing, doubtful));
    }
}
