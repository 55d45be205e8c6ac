package dev.starling.internal.nat.stun;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.traversal.Observation;
import dev.starling.internal.nat.traversal.Observations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    private static final int TESTERS = 3;
    private static final int HAIRPIN = 1 + 2 * TESTERS;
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

    private static final int HAIRPIN_TRIES = 3;
    private static final long HAIRPIN_INTERVAL_NS = 150 * MS;

    private enum ProbeKind {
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
    private record Probe(ProbeKind kind, Reflector reflector, Endpoint to, int order) {}

    private final List<Endpoint> servers;
    private final List<IpAddress> own;
    private final Map<IpAddress, Reflector> reflectors = new LinkedHashMap<>();
    private final Questions<Probe> transactions = new Questions<>(StunPatience.SHORT);
    private final Map<Integer, Endpoint> sockets = new LinkedHashMap<>();
    private final Map<Integer, Integer> sampled = new LinkedHashMap<>();
    private final List<List<Observation>> hairpinObservations = List.of(new ArrayList<>(), new ArrayList<>());

    private int opening;
    private boolean settled;
    private boolean finished;
    private long settleNs = Env.NEVER;
    private byte @Nullable [] hairpinProbe;
    private int hairpinTries;
    private long nextHairpinNs = Env.NEVER;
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
            throw new IllegalArgumentException(
                    "a NAT check needs 1 to 16 reflectors (STUN servers), not " + reflectors.size());
        }
        servers = reflectors.stream().distinct().toList();
        this.own = List.copyOf(own);
        for (Endpoint endpoint : servers) {
            this.reflectors.putIfAbsent(endpoint.ip(), new Reflector(endpoint));
        }
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<NatReport>> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                sockets.put(socket, local);
                opened(socket, env);
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> opened(socket, env);
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) -> received(socket, from, data);
            case DatagramInput.Tick<Void>() -> transactions.again(env).forEach(NatCheckMachine::onTimeout);
            case DatagramInput.Command<Void> none -> {}
        }
        if (sockets.containsKey(0) && opening == 0) {
            advance(env);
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
            for (Endpoint endpoint : servers) {
                sendProbe(ProbeKind.MAPPING, reflector(endpoint), endpoint, 0, env);
            }
        }
    }

    private Reflector reflector(Endpoint endpoint) {
        return Objects.requireNonNull(reflectors.get(endpoint.ip()));
    }

    private void sendProbe(
            ProbeKind kind, Reflector reflector, Endpoint to, int order, Env<? super DatagramOutput<NatReport>> env) {
        int socket = switch (kind) {
            case MAPPING -> 0;
            case HAIRPIN -> HAIRPIN + order;
            case SAMPLE -> SAMPLES + order;
            case OTHER_ADDRESS, OTHER_PORT -> 1 + order;
        };
        if (!sockets.containsKey(socket)) {
            return;
        }
        Probe probe = new Probe(kind, reflector, to, order);
        switch (kind) {
            case MAPPING, HAIRPIN, SAMPLE -> transactions.ask(probe, Questions.Path.straight(socket, to), env);
            case OTHER_ADDRESS, OTHER_PORT -> {
                // A server that does not support CHANGE-REQUEST sends its error from the original endpoint.
                Predicate<Endpoint> from = source -> source.equals(to) || isExpectedSource(probe, source);
                int flags = kind == ProbeKind.OTHER_PORT ? CHANGE_PORT : CHANGE_BOTH;
                transactions.ask(
                        probe,
                        new Questions.Path(socket, to, socket, from),
                        env,
                        StunAttribute.number(StunAttribute.CHANGE_REQUEST, flags));
            }
        }
    }

    private static boolean isExpectedSource(Probe probe, Endpoint source) {
        Endpoint alternate = probe.reflector.alternate;
        if (probe.kind == ProbeKind.OTHER_ADDRESS) {
            return source.equals(alternate);
        }
        return alternate == null
                ? source.ip().equals(probe.to.ip()) && source.port() != probe.to.port()
                : source.equals(probe.reflector.otherPort(alternate));
    }

    private void received(int socket, Endpoint from, byte[] data) {
        if (hairpinProbe != null && Arrays.equals(hairpinProbe, data)) {
            hairpin = Optional.of(true);
            nextHairpinNs = Env.NEVER;
            return;
        }
        Questions.Answer<Probe> response = transactions.received(socket, from, data);
        if (response == null) {
            return;
        }
        Probe probe = response.name();
        Reflector reflector = probe.reflector;
        boolean success = response.message().type() == StunMessage.Type.SUCCESS;
        Endpoint observed = response.message().mapped().orElse(null);
        if (!success || observed == null || !Reflector.isUnicast(observed)) {
            return;
        }
        switch (probe.kind) {
            case MAPPING -> {
                reflector.observed.put(probe.to, observed);
                if (probe.to.equals(reflector.endpoint)) {
                    reflector.setAlternate(response.message().address(StunAttribute.OTHER_ADDRESS));
                }
            }
            case OTHER_ADDRESS -> {
                if (isExpectedSource(probe, from)) {
                    reflector.fromOtherAddress = Reflector.Outcome.CAME;
                }
            }
            case OTHER_PORT -> {
                if (isExpectedSource(probe, from)) {
                    reflector.fromOtherPort = Reflector.Outcome.CAME;
                }
            }
            case HAIRPIN -> {
                if (reflector.isInSameScope(observed)) {
                    hairpinObservations.get(probe.order).add(new Observation(probe.to, observed));
                }
            }
            case SAMPLE -> reflector.ports.put(probe.order, observed.port());
        }
    }

    private static void onTimeout(Probe probe) {
        switch (probe.kind) {
            case OTHER_ADDRESS -> probe.reflector.fromOtherAddress = Reflector.Outcome.FILTERED;
            case OTHER_PORT -> probe.reflector.fromOtherPort = Reflector.Outcome.FILTERED;
            case MAPPING, HAIRPIN, SAMPLE -> {}
        }
    }

    private void advance(Env<? super DatagramOutput<NatReport>> env) {
        long now = env.nowNs();
        boolean any = reflectors.values().stream().anyMatch(Reflector::hasResponded);
        if (any && settleNs == Env.NEVER) {
            settleNs = now + SETTLE_NS;
        }
        if (!settled && (now >= settleNs || transactions.size() == 0)) {
            settled = true;
            runFurtherTests(env);
        }
        if (settled) {
            testHairpin(env);
        }
        if (settled && transactions.size() == 0 && nextHairpinNs == Env.NEVER) {
            finished = true;
            reflectors.values().forEach(Reflector::discardInconclusive);
            env.out(new DatagramOutput.Notify<>(classifier().report(hairpin)));
        }
    }

    private NatClassifier classifier() {
        return new NatClassifier(
                List.copyOf(reflectors.values()), sampled, Objects.requireNonNull(sockets.get(0)), own);
    }

    /**
     * Runs the further tests against three reflectors that have responded, preferring those with an alternate address.
     */
    private void runFurtherTests(Env<? super DatagramOutput<NatReport>> env) {
        List<Reflector> testers = reflectors.values().stream()
                .filter(Reflector::hasResponded)
                .sorted(Comparator.comparing(reflector -> reflector.alternate == null))
                .limit(TESTERS)
                .toList();
        for (int i = 0; i < testers.size(); i++) {
            Reflector tester = testers.get(i);
            for (Endpoint other : tester.others()) {
                sendProbe(ProbeKind.MAPPING, tester, other, 0, env);
            }
            if (tester.alternate != null) {
                sendProbe(ProbeKind.OTHER_ADDRESS, tester, tester.endpoint, 2 * i, env);
            }
            sendProbe(ProbeKind.OTHER_PORT, tester, tester.endpoint, 2 * i + 1, env);
            sendProbe(ProbeKind.HAIRPIN, tester, tester.endpoint, 0, env);
            sendProbe(ProbeKind.HAIRPIN, tester, tester.endpoint, 1, env);
        }
        if (testers.isEmpty() || classifier().preservesPort(testers)) {
            return;
        }
        for (int order = 0; order < SAMPLES_COUNT; order++) {
            Endpoint local = sockets.get(SAMPLES + order);
            if (local != null) {
                sampled.put(order, local.port());
                for (Reflector tester : testers) {
                    sendProbe(ProbeKind.SAMPLE, tester, tester.endpoint, order, env);
                }
            }
        }
    }

    /** Tests hairpinning. Two local sockets send to each other's external endpoints until one receives a datagram. */
    private void testHairpin(Env<? super DatagramOutput<NatReport>> env) {
        if (hairpinProbe == null) {
            boolean known = hairpinObservations.stream().noneMatch(List::isEmpty);
            if (!known || transactions.any(probe -> probe.kind == ProbeKind.HAIRPIN)) {
                return;
            }
            StunMessage request = StunMessage.binding(env.random());
            hairpinProbe = StunCodec.encode(request.answer(StunMessage.Type.INDICATION, List.of()));
            nextHairpinNs = env.nowNs();
        }
        if (env.nowNs() < nextHairpinNs) {
            return;
        }
        if (hairpinTries == HAIRPIN_TRIES) {
            nextHairpinNs = Env.NEVER;
            hairpin = Optional.of(false);
            return;
        }
        hairpinTries++;
        nextHairpinNs = env.nowNs() + HAIRPIN_INTERVAL_NS;
        for (int i = 0; i < 2; i++) {
            Endpoint to = Observations.publicEndpoint(hairpinObservations.get(1 - i));
            env.out(new DatagramOutput.Send<>(HAIRPIN + i, to, hairpinProbe.clone()));
        }
    }

    @Override
    public long deadlineNs() {
        return finished
                ? Env.NEVER
                : Math.min(transactions.nextNs(), Math.min(settled ? Env.NEVER : settleNs, nextHairpinNs));
    }
}
