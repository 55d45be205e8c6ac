package dev.starling.path;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.nat.Allocation;
import dev.starling.nat.Filtering;
import dev.starling.nat.Mapping;
import dev.starling.nat.NatBehavior;
import dev.starling.nat.traversal.Facing;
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
 * What reflectors see of the first socket, and where each sees another port of {@link #SAMPLES} further ones, which show how ports are chosen.
 * Whom the NAT lets in is not asked: it costs half a second, and whoever is asked without need answers at once.
 */
final class Outlook {
    /** The sockets 1 to this number are for samples, and of use afterwards. */
    static final int SAMPLES = 16;

    private static final long MS = 1_000_000L;
    private static final StunPatience PATIENCE = new StunPatience(200 * MS, 1, 3, 200 * MS);
    /** From the second answer on, how long others may take. */
    private static final long SETTLE_NS = 50 * MS;

    /** @param order of the socket among the samples; 0 for the first socket */
    private record Asked(int order, Endpoint reflector) {}

    /**
     * How others see us.
     *
     * @param doubtful whether a NAT that maps by address would look the same: reflectors at one address cannot tell
     */
    record View(Endpoint seen, Facing facing, boolean doubtful) {}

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

    /** A socket is open: the first one, or one for a sample. */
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

    /** Asks again, and goes on to the samples where they are needed; true once all is known that will be. */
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
                ? Observations.mapping(inner.getOrDefault(0, 0), first.seen())
                : Observations.mapping(observations);
    }

    /** Empty where nobody has answered. */
    Optional<View> view() {
        if (observations.isEmpty()) {
            return Optional.empty();
        }
        samples.sort((one, other) -> Integer.compare(one.order(), other.order()));
        NatBehavior nat = new NatBehavior(mapping(), Filtering.ADDRESS_AND_PORT_DEPENDENT);
        Facing facing = samples.isEmpty()
                ? Facing.of(nat)
                : new Facing(nat, Allocation.of(samples, 1), samples.getLast().outer());
        Endpoint seen = Observations.publicEndpoint(observations);
        long addresses = observations.stream()
                .map(one -> one.reflector().ip())
                .distinct()
                .count();
        boolean doubtful = !nat.mapping().isHard() && addresses == 1 && seen.port() != inner.getOrDefault(0, 0);
        return Optional.of(new View(seen, facing, doubtful));
    }
}
