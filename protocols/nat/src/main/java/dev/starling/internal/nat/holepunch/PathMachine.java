package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.traversal.NatProfile;
import dev.starling.internal.nat.traversal.PortSpray;
import dev.starling.internal.nat.traversal.TraversalStrategy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One side of one UDP hole punching attempt with a peer that is connected through a relay. It begins when its first
 * socket is open, and ends with {@link PathEvent.Found} or {@link PathEvent.Failed}.
 *
 * <p>The remote peer's own claims cause only a few small datagrams to one public endpoint. Probes to many ports are
 * sent only to an address that a third party has confirmed ({@link PathCommand.AddressConfirmed}), and only within the
 * amplification limit ({@link AmplificationLimit}).
 */
public final class PathMachine implements Machine<DatagramInput<PathCommand>, DatagramOutput<PathEvent>> {
    /** The maximum size of a received datagram. */
    public static final int DATAGRAM_BYTES_MAX = 512;

    /** The maximum number of probes per input, so that a late timer does not cause a burst. */
    private static final int PROBES_PER_INPUT_MAX = 8;

    private static final int SOCKETS_MAX = 600;
    private static final int ADDRESSES_MAX = 16;

    private enum Stage {
        LOOKING,
        WAITING,
        TRYING,
        OVER
    }

    private final PathConfig config;
    private final boolean selectsPath;
    private final NatSampler sampler;
    private final Map<Integer, Integer> ports = new HashMap<>();
    /** A pair of a local and a remote socket between which a datagram has passed. */
    private record SocketPair(int local, int remote) {}

    /** The source endpoint of the remote peer's checks, for each socket pair. */
    private final Map<SocketPair, Endpoint> partners = new HashMap<>();

    private final Set<Endpoint> checkedEndpoints = new HashSet<>();
    /** The tag that a response from each address must echo. */
    private final Map<IpAddress, Long> proofs = new HashMap<>();

    private final Set<IpAddress> validatedAddresses = new HashSet<>();
    private final AmplificationLimit amplificationLimit = new AmplificationLimit();
    private final AmplificationPadding padding;
    /** The target ports of the probes whose sockets are still being opened. */
    private final Map<Integer, Integer> pendingProbes = new HashMap<>();

    private Stage stage = Stage.LOOKING;
    private long tag;
    private NatSampler.@Nullable Result localNat;
    private PathMessage.@Nullable NatInfo remoteNat;
    private Optional<IpAddress> confirmedAddress = Optional.empty();
    private @Nullable PortSpray spray;
    private long endNs = Env.NEVER;
    private long nextCheckNs = Env.NEVER;
    private long nextProbeNs = Env.NEVER;
    /** The time at which an ambiguous mapping is assumed to be address-dependent. */
    private long fallbackNs = Env.NEVER;

    private int checksSent;
    private boolean validated;
    private PathMessage.@Nullable Selection chosen;
    private boolean sprayed;
    private int sent;
    private @Nullable String diagnosis;

    /**
     * Creates one side of an attempt.
     *
     * @param selectsPath whether this side selects the path; exactly one of the two sides does
     * @param reflectors the STUN servers: at least two on different ports, preferably at different addresses
     */
    public PathMachine(boolean selectsPath, List<Endpoint> reflectors, PathConfig config) {
        this.selectsPath = selectsPath;
        this.config = config;
        sampler = new NatSampler(reflectors, config);
        padding = new AmplificationPadding(config);
    }

    /** Returns the number of datagrams sent to the remote peer, including responses. */
    public int sent() {
        return sent;
    }

    /**
     * Returns a human-readable diagnosis with advice after {@link PathEvent.Failed}, or empty if the network was not
     * the cause.
     */
    public Optional<String> diagnosis() {
        return Optional.ofNullable(diagnosis);
    }

    /** Returns the description of this side, once the reflectors have responded. */
    public Optional<NatDescription> ownSide() {
        return Optional.ofNullable(localNat).map(view -> TraversalDiagnosis.side(view.observed(), view.profile()));
    }

    /** Returns the description of the remote side, once it has sent its measurements. */
    public Optional<NatDescription> otherSide() {
        return Optional.ofNullable(remoteNat).map(facts -> TraversalDiagnosis.side(facts.observed(), facts.profile()));
    }

    @Override
    public long deadlineNs() {
        return switch (stage) {
            case LOOKING -> Math.min(endNs, sampler.deadlineNs());
            case WAITING -> endNs;
            case TRYING ->
                Math.min(Math.min(endNs, fallbackNs), Math.min(nextCheckNs, Math.min(nextProbeNs, nextPaddingNs())));
            case OVER -> Env.NEVER;
        };
    }

    @Override
    public void handle(DatagramInput<PathCommand> input, Env<? super DatagramOutput<PathEvent>> env) {
        if (stage == Stage.OVER) {
            return;
        }
        switch (input) {
            case DatagramInput.Received<PathCommand>(int socket, Endpoint from, byte[] data) -> {
                if (StunCodec.isStun(data)) {
                    sampler.received(socket, from, data, env);
                } else {
                    onCheck(socket, from, PathCheck.of(data), env);
                }
            }
            case DatagramInput.SocketOpened<PathCommand>(int socket, Endpoint local) -> opened(socket, local, env);
            case DatagramInput.SocketFailed<PathCommand>(int socket, String reason) -> {
                if (socket == 0) {
                    fail("no-socket", env);
                }
            }
            case DatagramInput.Tick<PathCommand>() -> {}
            case DatagramInput.Command<PathCommand>(PathCommand.MessageReceived(var message)) -> {
                amplificationLimit.addCredit(message.length());
                resumeSpray(env);
                try {
                    onMessage(PathMessage.of(message), env);
                } catch (IllegalArgumentException malformed) {
                    fail("malformed", env);
                }
            }
            case DatagramInput.Command<PathCommand>(PathCommand.AddressConfirmed(IpAddress address)) -> {
                confirmedAddress = Optional.of(address);
                resumeSpray(env);
            }
            case DatagramInput.Command<PathCommand>(PathCommand.RelayLost()) -> fail("alone", env);
        }
        advance(env);
    }

    private void opened(int socket, Endpoint local, Env<? super DatagramOutput<PathEvent>> env) {
        ports.put(socket, local.port());
        if (socket == 0) {
            tag = env.random().nextLong();
            endNs = env.nowNs() + config.messageNs();
        }
        Integer port = pendingProbes.remove(socket);
        PathMessage.NatInfo facts = remoteNat;
        if (port != null && facts != null) {
            sendCheck(socket, new Endpoint(facts.observed().ip(), port), facts.tag(), env);
        } else if (stage == Stage.LOOKING) {
            sampler.opened(socket, local, env);
        }
    }

    // ---- messages over the relay

    private void onMessage(PathMessage message, Env<? super DatagramOutput<PathEvent>> env) {
        switch (message) {
            case PathMessage.NatInfo facts -> {
                if (!isPublic(facts.observed())) {
                    fail("no-address", env);
                } else if (remoteNat == null) {
                    remoteNat = facts;
                }
            }
            case PathMessage.Selection selection -> {
                if (selectsPath
                        || !partners.containsKey(new SocketPair(selection.socket(), selection.senderSocket()))) {
                    fail("unexpected", env);
                } else {
                    chosen = selection;
                }
            }
            case PathMessage.NoUdp() -> {
                diagnosis = TraversalDiagnosis.NO_UDP_THERE;
                fail("no-udp-there", env);
            }
            case PathMessage.Padding paid -> {}
        }
    }

    /**
     * Returns whether an endpoint from the untrusted peer may be probed. Private addresses and well-known ports are
     * excluded.
     */
    private static boolean isPublic(Endpoint at) {
        IpAddress ip = at.ip().unwrapIpv4();
        return at.port() >= 1024
                && !ip.isWildcard()
                && !ip.isLoopback()
                && !ip.isPrivate()
                && !ip.isMulticastOrReserved();
    }

    // ---- progress

    private void advance(Env<? super DatagramOutput<PathEvent>> env) {
        if (stage == Stage.LOOKING && ports.containsKey(0) && sampler.isDone(env)) {
            announceNat(env);
        }
        PathMessage.NatInfo facts = remoteNat;
        NatSampler.Result view = localNat;
        if (stage == Stage.WAITING && facts != null && view != null) {
            stage = Stage.TRYING;
            nextCheckNs = env.nowNs();
            TraversalStrategy strategy = choose(view.profile(), facts.profile(), facts, env);
            boolean ambiguous = strategy == TraversalStrategy.DIRECT && (view.ambiguous() || facts.ambiguous());
            fallbackNs = ambiguous ? env.nowNs() + config.checks() * config.checkIntervalNs() : Env.NEVER;
        }
        if (facts != null && view != null && env.nowNs() >= fallbackNs) {
            fallbackNs = Env.NEVER;
            choose(
                    view.ambiguous() ? view.profile().assumingAddressDependent() : view.profile(),
                    facts.ambiguous() ? facts.profile().assumingAddressDependent() : facts.profile(),
                    facts,
                    env);
        }
        if (stage == Stage.TRYING && facts != null) {
            sendCheck(facts, env);
            sendProbes(facts, env);
            if (env.nowNs() >= nextPaddingNs()) {
                sendOverRelay(padding.take(env.nowNs()), env);
            }
        }
        if (stage != Stage.OVER && chosen != null) {
            adoptSelection(chosen, env);
        }
        if (stage != Stage.OVER && env.nowNs() >= endNs) {
            fail(stage == Stage.TRYING ? "no-way" : "timeout", env);
        }
    }

    /**
     * Returns when padding is next due. Without a third party's confirmation neither side sprays, so no padding is
     * needed.
     */
    private long nextPaddingNs() {
        return confirmedAddress.isPresent() && !validated ? padding.nextNs() : Env.NEVER;
    }

    /** Chooses the strategy. Both sides reach matching results, because they have the same information. */
    private TraversalStrategy choose(
            NatProfile ours, NatProfile others, PathMessage.NatInfo facts, Env<? super DatagramOutput<PathEvent>> env) {
        TraversalStrategy strategy = TraversalStrategy.of(ours, others);
        spray = PortSpray.of(strategy, ours, others, facts.observed().port());
        nextProbeNs = env.nowNs();
        padding.begin(
                PortSpray.of(TraversalStrategy.of(others, ours), others, ours, 0)
                        .probes(),
                env.nowNs());
        // Plain checks are sent even if no spray can succeed, because the NAT classification may be wrong.
        endNs = env.nowNs()
                + (strategy == TraversalStrategy.RELAY
                        ? config.checks() * config.checkIntervalNs()
                        : config.searchNs());
        return strategy;
    }

    private void announceNat(Env<? super DatagramOutput<PathEvent>> env) {
        Optional<NatSampler.Result> view = sampler.result();
        if (view.isEmpty()) {
            sendOverRelay(new PathMessage.NoUdp(), env);
            diagnosis = TraversalDiagnosis.NO_UDP_HERE;
            fail("no-udp", env);
            return;
        }
        localNat = view.get();
        stage = Stage.WAITING;
        endNs = env.nowNs() + config.messageNs();
        sendOverRelay(
                new PathMessage.NatInfo(
                        tag,
                        view.get().observed(),
                        view.get().profile(),
                        view.get().ambiguous()),
                env);
    }

    private static void sendOverRelay(PathMessage message, Env<? super DatagramOutput<PathEvent>> env) {
        env.out(new DatagramOutput.Notify<>(new PathEvent.SendMessage(message.encoded())));
    }

    private void sendCheck(PathMessage.NatInfo facts, Env<? super DatagramOutput<PathEvent>> env) {
        if (env.nowNs() >= nextCheckNs) {
            checksSent++;
            nextCheckNs = validated
                    ? Env.NEVER
                    : env.nowNs() + (checksSent < config.checks() ? 1 : 16) * config.checkIntervalNs();
            if (amplificationLimit.take()) {
                sendCheck(0, facts.observed(), facts.tag(), env);
            }
        }
    }

    /** Resumes the spray after credit or an address confirmation has arrived. */
    private void resumeSpray(Env<? super DatagramOutput<PathEvent>> env) {
        nextProbeNs = Math.min(nextProbeNs, env.nowNs());
    }

    private void sendProbes(PathMessage.NatInfo facts, Env<? super DatagramOutput<PathEvent>> env) {
        PortSpray all = spray;
        if (all == null
                || validated
                || !confirmedAddress.equals(Optional.of(facts.observed().ip()))) {
            nextProbeNs = Env.NEVER;
            return;
        }
        long gapNs = all.sockets() == 2 ? config.blockProbeIntervalNs() : config.probeIntervalNs();
        for (int i = 0; i < PROBES_PER_INPUT_MAX && nextProbeNs <= env.nowNs(); i++) {
            if (all.isOver()) {
                // Responses arrive soon or never. Another attempt will use different ports.
                endNs = all.probes() == 0 ? endNs : Math.min(endNs, env.nowNs() + config.settleNs());
                nextProbeNs = Env.NEVER;
                return;
            }
            if (!amplificationLimit.take()) {
                nextProbeNs = Env.NEVER;
                return;
            }
            nextProbeNs += gapNs;
            PortSpray.Probe probe = all.next(env.random());
            if (!isPublic(new Endpoint(facts.observed().ip(), probe.port()))) {
                // The port range also comes from the untrusted peer.
                continue;
            }
            if (!sprayed) {
                sprayed = true;
                env.out(new DatagramOutput.Notify<>(
                        new PathEvent.SprayStarted(facts.observed().ip())));
            }
            int socket = all.sockets() == 1 ? 0 : 1 + probe.socket();
            if (ports.containsKey(socket)) {
                sendCheck(socket, new Endpoint(facts.observed().ip(), probe.port()), facts.tag(), env);
            } else if (socket < SOCKETS_MAX) {
                pendingProbes.put(socket, probe.port());
                env.out(new DatagramOutput.OpenSocket<>(socket));
            }
        }
    }

    private void sendCheck(int socket, Endpoint to, long remoteTag, Env<? super DatagramOutput<PathEvent>> env) {
        if (proofs.size() < ADDRESSES_MAX || proofs.containsKey(to.ip())) {
            long proof = proofs.computeIfAbsent(to.ip(), ip -> env.random().nextLong());
            send(socket, to, new PathCheck(true, remoteTag, proof, socket, 0), env);
        }
    }

    private void send(int socket, Endpoint to, PathCheck check, Env<? super DatagramOutput<PathEvent>> env) {
        sent++;
        env.out(new DatagramOutput.Send<>(socket, to, check.encoded()));
    }

    // ---- received checks

    private void onCheck(
            int socket, Endpoint from, @Nullable PathCheck check, Env<? super DatagramOutput<PathEvent>> env) {
        boolean isProof = check != null && Long.valueOf(check.tag()).equals(proofs.get(from.ip()));
        if (check == null || (!isProof && (!check.isRequest() || check.tag() != tag))) {
            return;
        }
        if (check.isRequest()) {
            if (partners.size() < SOCKETS_MAX) {
                partners.put(new SocketPair(socket, check.from()), from);
            }
            // One request triggers two datagrams, which stays below the amplification limit if its source is spoofed.
            if (checkedEndpoints.size() < SOCKETS_MAX && checkedEndpoints.add(from)) {
                sendCheck(socket, from, check.responseTag(), env);
            }
            long proof = proofs.getOrDefault(from.ip(), 0L);
            send(socket, from, new PathCheck(false, check.responseTag(), proof, socket, check.from()), env);
            return;
        }
        validatedAddresses.add(from.ip());
        Integer port = ports.get(socket);
        if (!validated && port != null) {
            validated = true;
            fallbackNs = Env.NEVER;
            endNs = env.nowNs() + config.messageNs();
            if (selectsPath) {
                // The remote peer also needs a response, and this machine will not be running to send one later.
                send(socket, from, new PathCheck(false, check.responseTag(), 0, socket, check.from()), env);
                end(
                        new PathEvent.Found(
                                port, from, sprayed, new PathMessage.Selection(check.from(), socket).encoded()),
                        env);
            }
        }
    }

    /** Adopts the path that the remote peer has selected, once its address has responded to us too. */
    private void adoptSelection(PathMessage.Selection choice, Env<? super DatagramOutput<PathEvent>> env) {
        Endpoint partner = partners.get(new SocketPair(choice.socket(), choice.senderSocket()));
        Integer port = ports.get(choice.socket());
        if (partner != null && port != null && validatedAddresses.contains(partner.ip())) {
            end(new PathEvent.Found(port, partner, sprayed, Bytes.EMPTY), env);
        }
    }

    // ---- completion

    private void fail(String code, Env<? super DatagramOutput<PathEvent>> env) {
        if (localNat != null && remoteNat != null && !validated) {
            diagnosis = TraversalDiagnosis.between(localNat, remoteNat);
        }
        end(new PathEvent.Failed(code), env);
    }

    private void end(PathEvent last, Env<? super DatagramOutput<PathEvent>> env) {
        if (stage != Stage.OVER) {
            stage = Stage.OVER;
            env.out(new DatagramOutput.Notify<>(last));
        }
    }
}
