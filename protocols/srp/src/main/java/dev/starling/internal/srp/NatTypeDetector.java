package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.Deadlines;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.traversal.Observation;
import dev.starling.internal.nat.traversal.Observations;
import dev.starling.internal.srp.body.PingBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.sending.SendClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects the local public endpoint and NAT type by reflection, from the addresses that two or three other peers
 * observe (§5).
 *
 * <pre>
 * IDLE --two candidates, or one after a wait--> PROBING --probe port seen, or timeout--> REFLECTING --> IDLE
 *   ^---------------- backoff 256·k ms -------------------------------------------------------'  (no responses)
 * </pre>
 *
 * <p>Unlike the reference implementation, it uses a separate id per reflector, binds each response to the queried
 * endpoint, retransmits requests, finishes as soon as all responses have arrived, and also works with a single
 * reflector.
 *
 * <p>A filter is inferred from probes that did not arrive, but they may only have been late or lost. Such a result is therefore checked
 * again at growing intervals. A recheck can only find the filter more open, because its own probes may be lost too.
 */
final class NatTypeDetector {
    private static final int REFLECTORS = 3;

    /** The first interval if there is reason to doubt the result. */
    private static final long RECHECK_IN_DOUBT_NS = 2_000 * MS;

    private static final long RECHECK_NS = 120_000 * MS;
    private static final long RECHECK_MAX_NS = 3_600_000 * MS;

    enum Stage {
        IDLE,
        PROBING,
        REFLECTING
    }

    private enum Timer {
        START,
        RESEND,
        END,
        RECHECK
    }

    /** A peer that is asked for the observed address. */
    private static final class Reflector {
        final Endpoint endpoint;
        final String id;

        @Nullable
        Endpoint seen;

        boolean probed;

        Reflector(Endpoint endpoint, String id) {
            this.endpoint = endpoint;
            this.id = id;
        }
    }

    /** The callback for the detected NAT type and public endpoint. */
    interface ResultListener {
        void reachable(int natBits, Endpoint endpoint);
    }

    private final SrpContext context;
    private final ResultListener listener;
    private final PortMappingVerifier portMapping;
    private int detectedBits;
    private @Nullable Endpoint seen;
    private final Deadlines<Timer> timers = new Deadlines<>(Timer.class);
    private final Map<String, Reflector> reflectors = new LinkedHashMap<>();
    private Stage stage = Stage.IDLE;
    private int attempt = 1;
    private long waitingSinceNs = Env.NEVER;
    private @Nullable Reflector first;
    private @Nullable Endpoint probeSeen;
    /** Whether the last result relies on a single reflector, so that the detection should be repeated. */
    private boolean singleReflector;

    /** Whether the last result relies on a single reflector only because the others did not respond in time. */
    private boolean reflectorsMissed;

    private Mapping mapping = Mapping.ENDPOINT_INDEPENDENT;
    private boolean rechecking;
    private long recheckIntervalNs;

    NatTypeDetector(SrpContext context, ResultListener listener) {
        this.context = context;
        this.listener = listener;
        portMapping = new PortMappingVerifier(context);
    }

    long deadlineNs() {
        return timers.nextNs();
    }

    /** Schedules a detection unless one is in progress. */
    void start() {
        if (rechecking) {
            stop();
        }
        if (!context.setup.indexed() && stage == Stage.IDLE) {
            waitingSinceNs = Math.min(waitingSinceNs, context.now());
            timers.setNoLaterThan(Timer.START, context.now());
        }
    }

    /** Discards the earlier result and starts again after a network change. */
    void restart() {
        stop();
        attempt = 1;
        seen = null;
        recheckIntervalNs = 0;
        waitingSinceNs = context.now();
        reflectors.clear();
        start();
    }

    private void stop() {
        stage = Stage.IDLE;
        rechecking = false;
        timers.clear(Timer.RESEND);
        timers.clear(Timer.END);
    }

    /** Sets the endpoint that a router has mapped to the main socket, or null if the mapping has ended. */
    void mapped(@Nullable Endpoint outer) {
        portMapping.mapped(outer);
        reportResult();
    }

    /** Reports the result. A verified port mapping takes precedence over the observed endpoint. */
    private void reportResult() {
        Endpoint own = seen;
        if (own == null) {
            return;
        }
        Endpoint open = portMapping.verifiedEndpoint();
        if (open == null) {
            listener.reachable(detectedBits, own);
            portMapping.verify(own);
        } else {
            listener.reachable(NatType.UNRESTRICTED.bits(), open);
        }
    }

    /**
     * Returns whether an observed endpoint differs from the detected one. Behind a symmetric NAT, only the address is
     * compared.
     */
    boolean isElsewhere(Endpoint now) {
        Endpoint before = seen;
        return before != null
                && (!now.ip().equals(before.ip()) || (!NatType.hard(detectedBits) && now.port() != before.port()));
    }

    boolean idle() {
        return stage == Stage.IDLE || rechecking;
    }

    /** Handles a newly connected candidate by retrying a detection that lacked reflectors. */
    void onCandidate() {
        if (stage == Stage.IDLE && (context.natBits == 0 || singleReflector) && waitingSinceNs != Env.NEVER) {
            timers.setNoLaterThan(Timer.START, context.now());
        } else if (idle() && singleReflector && candidates().size() > 1) {
            start();
        }
    }

    void tick() {
        long now = context.now();
        if (timers.pollExpired(Timer.START, now)) {
            begin();
        }
        if (timers.pollExpired(Timer.RECHECK, now)) {
            recheck();
        }
        if (timers.pollExpired(Timer.RESEND, now)) {
            resend();
        }
        if (timers.pollExpired(Timer.END, now)) {
            if (stage == Stage.PROBING) {
                reflect();
            } else if (stage == Stage.REFLECTING) {
                conclude();
            }
        }
    }

    private List<KnownPeer> candidates() {
        List<KnownPeer> found = context.peers.where(peer -> peer.direct()
                && (peer.indexed
                        || peer.natBits == NatType.UNRESTRICTED.bits()
                        || peer.natBits == NatType.ADDR_RESTRICTED.bits()));
        PeerTable.sample(found, found.size(), context.random());
        // Prefer configured peers, because peers that connected on their own may all belong to one attacker.
        found.sort(Comparator.comparing(peer -> !context.budget.isTrusted(peer.endpoint)));
        return found;
    }

    private void begin() {
        if (stage != Stage.IDLE) {
            return;
        }
        List<KnownPeer> candidates = candidates();
        boolean alone = candidates.size() == 1
                && context.now() - waitingSinceNs >= context.config.timers().soleReflectorWait();
        if (candidates.size() < 2 && !alone) {
            retry();
            return;
        }
        probe(candidates);
    }

    private void recheck() {
        if (waitingSinceNs != Env.NEVER) {
            // A full detection is pending, and schedules the next recheck.
            return;
        }
        if (reflectorsMissed) {
            start();
            return;
        }
        // A filter admits the hosts to which the probe socket has sent: the first reflector, and restricted peers whose
        // probes it has served.
        Endpoint contacted = first == null ? null : first.endpoint;
        List<KnownPeer> candidates = candidates();
        candidates.removeIf(peer -> !peer.indexed && peer.natBits != NatType.UNRESTRICTED.bits());
        candidates.sort(Comparator.comparing(peer -> !peer.endpoint.equals(contacted)));
        if (candidates.isEmpty()) {
            scheduleRecheck();
        } else {
            rechecking = true;
            probe(candidates);
        }
    }

    private void scheduleRecheck() {
        Endpoint own = seen;
        if (own == null
                || (!reflectorsMissed && (NatType.hard(detectedBits) || detectedBits == NatType.UNRESTRICTED.bits()))) {
            timers.clear(Timer.RECHECK);
            return;
        }
        boolean doubtful = reflectorsMissed || probeSeen == null || own.ip().isLoopback();
        recheckIntervalNs =
                Math.clamp(2 * recheckIntervalNs, doubtful ? RECHECK_IN_DOUBT_NS : RECHECK_NS, RECHECK_MAX_NS);
        timers.set(Timer.RECHECK, context.now() + recheckIntervalNs);
    }

    /** Corrects the result if probes have passed that it would rule out. */
    private void widenFiltering() {
        Endpoint own = seen;
        int bits = own == null ? detectedBits : detectedBits | NatType.bits(mapping, filtering(own));
        if (bits != detectedBits) {
            detectedBits = bits;
            reportResult();
        }
    }

    private void probe(List<KnownPeer> candidates) {
        reflectors.clear();
        probeSeen = null;
        stage = Stage.PROBING;
        first = new Reflector(candidates.getFirst().endpoint, context.nonce());
        for (KnownPeer other : differentAddressesFirst(candidates)) {
            String id = context.nonce();
            reflectors.put(id, new Reflector(other.endpoint, id));
        }
        timers.set(Timer.END, context.now() + context.config.timers().reflectionStage1());
        pingFromProbeSocket();
    }

    /** Selects up to three reflectors: the first candidate, then those at other addresses, then the rest. */
    private static List<KnownPeer> differentAddressesFirst(List<KnownPeer> candidates) {
        List<KnownPeer> chosen = new ArrayList<>();
        List<IpAddress> addresses = new ArrayList<>();
        for (boolean repeat : new boolean[] {false, true}) {
            for (KnownPeer peer : candidates) {
                if (chosen.size() < REFLECTORS
                        && !chosen.contains(peer)
                        && (repeat || !addresses.contains(peer.endpoint.ip()))) {
                    chosen.add(peer);
                    addresses.add(peer.endpoint.ip());
                }
            }
        }
        return chosen;
    }

    private void retry() {
        attempt = attempt >= 16 ? 1 : attempt + 1;
        timers.set(
                Timer.START, context.now() + attempt * context.config.timers().reflectionRetry());
    }

    private void resend() {
        if (stage == Stage.PROBING) {
            pingFromProbeSocket();
        } else if (stage == Stage.REFLECTING) {
            pingReflectors();
        }
    }

    private void pingFromProbeSocket() {
        Reflector target = first;
        if (target != null) {
            ping(
                    target,
                    SrpMachine.PROBE,
                    new PingBuilder(context.selfId)
                            .isReflection(true)
                            .reflectionId(target.id)
                            .isProbe(true));
            timers.set(Timer.RESEND, context.now() + 300 * MS);
        }
    }

    private void pingReflectors() {
        Integer port = probeSeen == null ? null : probeSeen.port();
        for (Reflector reflector : reflectors.values()) {
            if (reflector.seen == null) {
                ping(
                        reflector,
                        SrpMachine.MAIN,
                        new PingBuilder(context.selfId)
                                .isReflection(true)
                                .reflectionId(reflector.id)
                                .probeExternalPort(port));
            }
        }
        timers.set(Timer.RESEND, context.now() + 400 * MS);
    }

    private void ping(Reflector to, int socket, PingBuilder body) {
        SrpBody.Ping ping =
                body.uptime(context.uptimeMs()).timestamp(context.epochMs()).build();
        SrpPacket packet = context.control(SrpType.PING, ping)
                .clusterId(context.setup.clusterId())
                .usr4(context.mark())
                .build();
        context.send(to.endpoint, socket, packet, SendClass.CONTROL);
    }

    private void reflect() {
        stage = Stage.REFLECTING;
        timers.set(Timer.END, context.now() + context.config.timers().reflectionStage2());
        pingReflectors();
    }

    /** Handles a PONG with a reflection id. Returns false if it does not match a pending request. */
    boolean onPong(int socket, Endpoint from, SrpBody.Pong pong) {
        String id = pong.reflectionId();
        IpAddress address = pong.address();
        Integer port = pong.port();
        if (id == null || address == null || port == null || port < 1) {
            return false;
        }
        if (portMapping.onPong(socket, from, pong)) {
            if (portMapping.verifiedEndpoint() != null) {
                reportResult();
            }
            return true;
        }
        Reflector target = first;
        if (stage == Stage.PROBING && target != null && id.equals(target.id)) {
            if (socket == SrpMachine.PROBE && from.equals(target.endpoint)) {
                probeSeen = new Endpoint(address, port);
                reflect();
                return true;
            }
            return false;
        }
        Reflector reflector = reflectors.get(id);
        if (stage == Stage.IDLE
                && reflector != null
                && !reflector.probed
                && socket == SrpMachine.PROBE
                && from.ip().equals(reflector.endpoint.ip())) {
            reflector.probed = true;
            widenFiltering();
            return true;
        }
        if (stage != Stage.REFLECTING || reflector == null) {
            return false;
        }
        if (socket == SrpMachine.PROBE && from.ip().equals(reflector.endpoint.ip())) {
            reflector.probed = true;
        } else if (socket == SrpMachine.MAIN && from.equals(reflector.endpoint) && reflector.seen == null) {
            reflector.seen = new Endpoint(address, port);
        } else {
            return false;
        }
        concludeIfComplete();
        return true;
    }

    private void concludeIfComplete() {
        boolean seen = reflectors.values().stream().allMatch(reflector -> reflector.seen != null);
        if (!seen) {
            return;
        }
        if (probeSeen == null || reflectors.values().stream().allMatch(reflector -> reflector.probed)) {
            conclude();
        } else {
            timers.setNoLaterThan(
                    Timer.END, context.now() + context.config.timers().probeWait());
        }
    }

    private void conclude() {
        boolean wasRecheck = rechecking;
        stop();
        if (wasRecheck) {
            widenFiltering();
            scheduleRecheck();
            return;
        }
        List<Observation> answers = new ArrayList<>();
        for (Reflector reflector : reflectors.values()) {
            if (reflector.seen != null) {
                answers.add(new Observation(reflector.endpoint, reflector.seen));
            }
        }
        if (answers.isEmpty()) {
            retry();
            return;
        }
        singleReflector = answers.size() < 2;
        reflectorsMissed = singleReflector && reflectors.size() > 1;
        attempt = 1;
        waitingSinceNs = Env.NEVER;
        Endpoint own = Observations.publicEndpoint(answers);
        mapping = singleReflector ? mappingByPort(own) : Observations.mapping(answers);
        detectedBits = NatType.bits(mapping, filtering(own));
        if (seen != null && !own.ip().equals(seen.ip())) {
            portMapping.mapped(null);
        }
        seen = own;
        scheduleRecheck();
        reportResult();
    }

    private Mapping mappingByPort(Endpoint own) {
        Endpoint local = context.mainLocal;
        return Observations.mapping(local == null ? 0 : local.port(), own);
    }

    /** Derives the filtering behaviour. The probe socket has contacted only the main socket of the first reflector. */
    private Filtering filtering(Endpoint own) {
        Reflector contacted = first;
        boolean otherHosts = false;
        boolean otherPorts = false;
        for (Reflector reflector : reflectors.values()) {
            if (reflector.seen != null && reflector.probed && contacted != null) {
                boolean known = reflector.endpoint.equals(contacted.endpoint);
                otherPorts |= known;
                otherHosts |= !known;
            }
        }
        // With a single reflector on loopback, no filter can be in between.
        boolean unfiltered = (singleReflector || reflectors.size() == 1)
                && otherPorts
                && own.ip().isLoopback();
        return Filtering.of(otherHosts || unfiltered, otherPorts);
    }
}
