package dev.starling.stun;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.nat.NatReport;
import dev.starling.nat.traversal.Observation;
import dev.starling.nat.traversal.Observations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs NAT behaviour discovery once for its first socket, by querying reflectors (RFC 5780 §4). It begins when that
 * socket is open, and emits one {@link NatReport} after two round trips and the timeout of the filtering tests.
 *
 * <pre>
 *   first socket     ──► every reflector                                  mapping, observed addresses
 *                    ──► the other sockets of three reflectors
 *   two new sockets  ──► each of the three, which responds from its other address or port: filtering
 *   two sockets      ──► each other's external endpoint: hairpinning
 *   sixteen sockets  ──► the three, if ports are not preserved: port assignment
 * </pre>
 *
 * <p>Three or more reflectors at different addresses outvote one that is faulty, malicious or offline.
 */
public final class NatCheckMachine implements Machine<DatagramInput<Void>, DatagramOutput<NatReport>> {
    /** The maximum number of reflectors. */
    public static final int REFLECTORS_MAX = 16;

    private static final long MS = 1_000_000L;
    private static final int JUDGES = 3;
    private static final int HAIRPIN = 1 + 2 * JUDGES;
    private static final int SAMPLES = HAIRPIN + 2;
    private static final int SAMPLES_COUNT = 16;
    private static final int SOCKETS = SAMPLES + SAMPLES_COUNT;

    private static final int CHANGE_PORT = 2;
    private static final int CHANGE_BOTH = 6;

    /**
     * The time after the first response within which other reflectors must respond to be selected for the further
     * tests.
     */
    private static final long SETTLE_NS = 600 * MS;

    private static final int GREETINGS = 3;
    private static final long GREETING_NS = 150 * MS;

    private enum What {
        MAPPING,
        OTHER_ADDRESS,
        OTHER_PORT,
        HAIRPIN,
        SAMPLE
    }

    /**
     * Identifies a test request.
     *
     * @param to the destination of the request
     * @param order the socket's index among the sockets of its test
     */
    private record Probe(What what, Reflector reflector, Endpoint to, int order) {}

    private final List<Endpoint> asked;
    private final List<IpAddress> own;
    private final Map<IpAddress, Reflector> reflectors = new LinkedHashMap<>();
    private final Questions<Probe> questions = new Questions<>(StunPatience.SHORT);
    private final Map<Integer, Endpoint> sockets = new LinkedHashMap<>();
    private final Map<Integer, Integer> sampled = new LinkedHashMap<>();
    private final List<List<Observation>> outside = List.of(new ArrayList<>(), new ArrayList<>());

    private int opening;
    private boolean settled;
    private boolean over;
    private long settleNs = Env.NEVER;
    private byte @Nullable [] greeting;
    private int greetings;
    private long greetNs = Env.NEVER;
    private Optional<Boolean> hairpin = Optional.empty();

    /**
     * Creates a check that has not begun yet.
     *
     * @param reflectors 1 to {@link #REFLECTORS_MAX} STUN servers of one address family, preferably ones that have an
     *     alternate address
     * @param own this machine's addresses, for a socket that is bound to the wildcard address
     */
    public NatCheckMachine(List<Endpoint> reflectors, List<IpAddress> own) {
        if (reflectors.isEmpty() || reflectors.size() > REFLECTORS_MAX) {
            throw new IllegalArgumentException("a NAT check needs 1 to 16 reflectors, not " + reflectors.size());
        }
        asked = reflectors.stream().distinct().toList();
        this.own = List.copyOf(own);
        for (Endpoint endpoint : asked) {
            this.reflectors.putIfAbsent(endpoint.ip(), new Reflector(endpoint));
        }
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<NatReport>> env) {
        if (over) {
            return;
        }
        switch (input) {
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                sockets.put(socket, local);
                opened(socket, env);
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> opened(socket, env);
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) -> received(socket, from, data);
            case DatagramInput.Tick<Void>() -> questions.again(env).forEach(NatCheckMachine::silent);
            case DatagramInput.Command<Void> none -> {}
        }
        if (sockets.containsKey(0) && opening == 0) {
            goOn(env);
        }
    }

    /**
     * Handles an opened socket. The driver provides the first one. All others are opened before any request is sent, so
     * that the tests can run in parallel.
     */
    private void opened(int socket, Env<? super DatagramOutput<NatReport>> env) {
        if (socket == 0) {
            opening = SOCKETS - 1;
            for (int next = 1; next < SOCKETS; next++) {
                env.out(new DatagramOutput.OpenSocket<>(next));
            }
        } else if (opening > 0 && --opening == 0) {
            for (Endpoint endpoint : asked) {
                ask(What.MAPPING, reflector(endpoint), endpoint, 0, env);
            }
        }
    }

    private Reflector reflector(Endpoint endpoint) {
        return Objects.requireNonNull(reflectors.get(endpoint.ip()));
    }

    private void ask(
            What what, Reflector reflector, Endpoint to, int order, Env<? super DatagramOutput<NatReport>> env) {
        int socket = switch (what) {
            case MAPPING -> 0;
            case HAIRPIN -> HAIRPIN + order;
            case SAMPLE -> SAMPLES + order;
            case OTHER_ADDRESS, OTHER_PORT -> 1 + order;
        };
        if (!sockets.containsKey(socket)) {
            return;
        }
        Probe probe = new Probe(what, reflector, to, order);
        switch (what) {
            case MAPPING, HAIRPIN, SAMPLE -> questions.ask(probe, Questions.Path.straight(socket, to), env);
            case OTHER_ADDRESS, OTHER_PORT -> {
                // A server that does not support CHANGE-REQUEST sends its error from the original endpoint.
                Predicate<Endpoint> from = source -> source.equals(to) || isWanted(probe, source);
                int flags = what == What.OTHER_PORT ? CHANGE_PORT : CHANGE_BOTH;
                questions.ask(
                        probe,
                        new Questions.Path(socket, to, socket, from),
                        env,
                        StunAttribute.number(StunAttribute.CHANGE_REQUEST, flags));
            }
        }
    }

    private static boolean isWanted(Probe probe, Endpoint source) {
        Endpoint far = probe.reflector.other;
        if (probe.what == What.OTHER_ADDRESS) {
            return source.equals(far);
        }
        return far == null
                ? source.ip().equals(probe.to.ip()) && source.port() != probe.to.port()
                : source.equals(probe.reflector.otherPort(far));
    }

    private void received(int socket, Endpoint from, byte[] data) {
        if (greeting != null && Arrays.equals(greeting, data)) {
            hairpin = Optional.of(true);
            greetNs = Env.NEVER;
            return;
        }
        Questions.Answer<Probe> answer = questions.received(socket, from, data);
        if (answer == null) {
            return;
        }
        Probe probe = answer.name();
        Reflector reflector = probe.reflector;
        boolean success = answer.message().type() == StunMessage.Type.SUCCESS;
        Endpoint seen = answer.message().mapped().orElse(null);
        if (!success || seen == null || !Reflector.isHost(seen)) {
            return;
        }
        switch (probe.what) {
            case MAPPING -> {
                reflector.seen.put(probe.to, seen);
                if (probe.to.equals(reflector.at)) {
                    reflector.other(answer.message().address(StunAttribute.OTHER_ADDRESS));
                }
            }
            case OTHER_ADDRESS -> {
                if (isWanted(probe, from)) {
                    reflector.fromOtherAddress = Reflector.Outcome.CAME;
                }
            }
            case OTHER_PORT -> {
                if (isWanted(probe, from)) {
                    reflector.fromOtherPort = Reflector.Outcome.CAME;
                }
            }
            case HAIRPIN -> {
                if (reflector.isNear(seen)) {
                    outside.get(probe.order).add(new Observation(probe.to, seen));
                }
            }
            case SAMPLE -> reflector.ports.put(probe.order, seen.port());
        }
    }

    private static void silent(Probe probe) {
        switch (probe.what) {
            case OTHER_ADDRESS -> probe.reflector.fromOtherAddress = Reflector.Outcome.FILTERED;
            case OTHER_PORT -> probe.reflector.fromOtherPort = Reflector.Outcome.FILTERED;
            case MAPPING, HAIRPIN, SAMPLE -> {}
        }
    }

    private void goOn(Env<? super DatagramOutput<NatReport>> env) {
        long now = env.nowNs();
        boolean any = reflectors.values().stream().anyMatch(Reflector::answers);
        if (any && settleNs == Env.NEVER) {
            settleNs = now + SETTLE_NS;
        }
        if (!settled && (now >= settleNs || questions.size() == 0)) {
            settled = true;
            askOn(env);
        }
        if (settled) {
            greet(env);
        }
        if (settled && questions.size() == 0 && greetNs == Env.NEVER) {
            over = true;
            reflectors.values().forEach(Reflector::doubt);
            env.out(new DatagramOutput.Notify<>(findings().report(hairpin)));
        }
    }

    private Findings findings() {
        return new Findings(List.copyOf(reflectors.values()), sampled, Objects.requireNonNull(sockets.get(0)), own);
    }

    /**
     * Runs the further tests against three reflectors that have responded, preferring those with an alternate address.
     */
    private void askOn(Env<? super DatagramOutput<NatReport>> env) {
        List<Reflector> judges = reflectors.values().stream()
                .filter(Reflector::answers)
                .sorted(Comparator.comparing(reflector -> reflector.other == null))
                .limit(JUDGES)
                .toList();
        for (int i = 0; i < judges.size(); i++) {
            Reflector judge = judges.get(i);
            for (Endpoint other : judge.others()) {
                ask(What.MAPPING, judge, other, 0, env);
            }
            if (judge.other != null) {
                ask(What.OTHER_ADDRESS, judge, judge.at, 2 * i, env);
            }
            ask(What.OTHER_PORT, judge, judge.at, 2 * i + 1, env);
            ask(What.HAIRPIN, judge, judge.at, 0, env);
            ask(What.HAIRPIN, judge, judge.at, 1, env);
        }
        if (judges.isEmpty() || findings().keepsPort(judges)) {
            return;
        }
        for (int order = 0; order < SAMPLES_COUNT; order++) {
            Endpoint local = sockets.get(SAMPLES + order);
            if (local != null) {
                sampled.put(order, local.port());
                for (Reflector judge : judges) {
                    ask(What.SAMPLE, judge, judge.at, order, env);
                }
            }
        }
    }

    /** Tests hairpinning. Two local sockets send to each other's external endpoints until one receives a datagram. */
    private void greet(Env<? super DatagramOutput<NatReport>> env) {
        if (greeting == null) {
            boolean known = outside.stream().noneMatch(List::isEmpty);
            if (!known || questions.any(probe -> probe.what == What.HAIRPIN)) {
                return;
            }
            StunMessage request = StunMessage.binding(env.random());
            greeting = StunCodec.encode(request.answer(StunMessage.Type.INDICATION, List.of()));
            greetNs = env.nowNs();
        }
        if (env.nowNs() < greetNs) {
            return;
        }
        if (greetings == GREETINGS) {
            greetNs = Env.NEVER;
            hairpin = Optional.of(false);
            return;
        }
        greetings++;
        greetNs = env.nowNs() + GREETING_NS;
        for (int i = 0; i < 2; i++) {
            Endpoint to = Observations.publicEndpoint(outside.get(1 - i));
            env.out(new DatagramOutput.Send<>(HAIRPIN + i, to, greeting.clone()));
        }
    }

    @Override
    public long deadlineNs() {
        return over ? Env.NEVER : Math.min(questions.nextNs(), Math.min(settled ? Env.NEVER : settleNs, greetNs));
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}
