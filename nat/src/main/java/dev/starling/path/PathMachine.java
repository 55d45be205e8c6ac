package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.nat.traversal.TraversalStrategy;
import dev.starling.nat.traversal.NatProfile;
import dev.starling.nat.traversal.PortSpray;
import dev.starling.stun.StunCodec;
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
 * sent only to an address that a third party has confirmed ({@link PathCommand.Vouched}), and only within the
 * amplification limit ({@link Allowance}).
 */
public final class PathMachine implements Machine<DatagramInput<PathCommand>, DatagramOutput<PathEvent>> {
    /** The maximum size of a received datagram. */
    public static final int DATAGRAM_BYTES_MAX = 512;

    /** The maximum number of probes per input, so that a late timer does not cause a burst. */
    private static final int SHOTS_AT_ONCE = 8;

    private static final int SOCKETS_MAX = 600;
    private static final int ADDRESSES_MAX = 16;

    private enum Stage {
        LOOKING,
        WAITING,
        TRYING,
        OVER
    }

    private final PathConfig config;
    private final boolean chooses;
    private final Outlook outlook;
    private final Map<Integer, Integer> ports = new HashMap<>();
    /** A pair of a local and a remote socket between which a datagram has passed. */
    private record Ends(int own, int theirs) {}

    /** The source endpoint of the remote peer's checks, for each socket pair. */
    private final Map<Ends, Endpoint> partners = new HashMap<>();

    private final Set<Endpoint> asked = new HashSet<>();
    /** The tag that a response from each address must echo. */
    private final Map<IpAddress, Long> proofs = new HashMap<>();

    private final Set<IpAddress> answered = new HashSet<>();
    private final Allowance allowance = new Allowance();
    private final Payment payment;
    /** The target ports of the probes whose sockets are still being opened. */
    private final Map<Integer, Integer> loaded = new HashMap<>();

    private Stage stage = Stage.LOOKING;
    private long tag;
    private Outlook.@Nullable View own;
    private PathMessage.@Nullable Facts theirs;
    private Optional<IpAddress> vouched = Optional.empty();
    private @Nullable PortSpray spray;
    private long endNs = Env.NEVER;
    private long askNs = Env.NEVER;
    private long shotNs = Env.NEVER;
    /** The time at which an ambiguous mapping is assumed to be address-dependent. */
    private long doubtNs = Env.NEVER;

    private int asks;
    private boolean proven;
    private PathMessage.@Nullable GoOn chosen;
    private boolean sprayed;
    private int sent;
    private @Nullable String obstacle;

    /**
     * Creates one side of an attempt.
     *
     * @param chooses whether this side selects the path; exactly one of the two sides does
     * @param reflectors the STUN servers: at least two on different ports, preferably at different addresses
     */
    public PathMachine(boolean chooses, List<Endpoint> reflectors, PathConfig config) {
        this.chooses = chooses;
        this.config = config;
        outlook = new Outlook(reflectors, config);
        payment = new Payment(config);
    }

    /** Returns the number of datagrams sent to the remote peer, including responses. */
    public int sent() {
        return sent;
    }

    /**
     * Returns a human-readable diagnosis with advice after {@link PathEvent.Failed}, or empty if the network was not
     * the cause.
     */
    public Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** Returns the description of this side, once the reflectors have responded. */
    public Optional<Side> ownSide() {
        return Optional.ofNullable(own).map(view -> Obstacle.side(view.seen(), view.facing()));
    }

    /** Returns the description of the remote side, once it has sent its measurements. */
    public Optional<Side> otherSide() {
        return Optional.ofNullable(theirs).map(facts -> Obstacle.side(facts.seen(), facts.facing()));
    }

    @Override
    public long deadlineNs() {
        return switch (stage) {
            case LOOKING -> Math.min(endNs, outlook.deadlineNs());
            case WAITING -> endNs;
            case TRYING -> Math.min(Math.min(endNs, doubtNs), Math.min(askNs, Math.min(shotNs, payNs())));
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
                    outlook.received(socket, from, data, env);
                } else {
                    checked(socket, from, PathCheck.of(data), env);
                }
            }
            case DatagramInput.SocketOpened<PathCommand>(int socket, Endpoint local) -> opened(socket, local, env);
            case DatagramInput.SocketFailed<PathCommand>(int socket, String reason) -> {
                if (socket == 0) {
                    fail("no-socket", env);
                }
            }
            case DatagramInput.Tick<PathCommand>() -> {}
            case DatagramInput.Command<PathCommand>(PathCommand.Heard(var message)) -> {
                allowance.paid(message.length());
                shootOn(env);
                try {
                    heard(PathMessage.of(message), env);
                } catch (IllegalArgumentException malformed) {
                    fail("malformed", env);
                }
            }
            case DatagramInput.Command<PathCommand>(PathCommand.Vouched(IpAddress address)) -> {
                vouched = Optional.of(address);
                shootOn(env);
            }
            case DatagramInput.Command<PathCommand>(PathCommand.Alone()) -> fail("alone", env);
        }
        advance(env);
    }

    private void opened(int socket, Endpoint local, Env<? super DatagramOutput<PathEvent>> env) {
        ports.put(socket, local.port());
        if (socket == 0) {
            tag = env.random().nextLong();
            endNs = env.nowNs() + config.messageNs();
        }
        Integer port = loaded.remove(socket);
        PathMessage.Facts facts = theirs;
        if (port != null && facts != null) {
            ask(socket, new Endpoint(facts.seen().ip(), port), facts.tag(), env);
        } else if (stage == Stage.LOOKING) {
            outlook.opened(socket, local, env);
        }
    }

    // ---- messages over the relay

    private void heard(PathMessage message, Env<? super DatagramOutput<PathEvent>> env) {
        switch (message) {
            case PathMessage.Facts facts -> {
                if (!isPublic(facts.seen())) {
                    fail("no-address", env);
                } else if (theirs == null) {
                    theirs = facts;
                }
            }
            case PathMessage.GoOn goOn -> {
                if (chooses || !partners.containsKey(new Ends(goOn.socket(), goOn.theirs()))) {
                    fail("unexpected", env);
                } else {
                    chosen = goOn;
                }
            }
            case PathMessage.None() -> {
                obstacle = Obstacle.NO_UDP_THERE;
                fail("no-udp-there", env);
            }
            case PathMessage.Paid paid -> {}
        }
    }

    /**
     * Returns whether an endpoint from the untrusted peer may be probed. Private addresses and well-known ports are
     * excluded.
     */
    private static boolean isPublic(Endpoint at) {
        IpAddress ip = at.ip().leadsTo();
        return at.port() >= 1024 && !ip.isAny() && !ip.isLoopback() && !ip.isPrivate() && !ip.isMulticastOrReserved();
    }

    // ---- progress

    private void advance(Env<? super DatagramOutput<PathEvent>> env) {
        if (stage == Stage.LOOKING && ports.containsKey(0) && outlook.isDone(env)) {
            tell(env);
        }
        PathMessage.Facts facts = theirs;
        Outlook.View view = own;
        if (stage == Stage.WAITING && facts != null && view != null) {
            stage = Stage.TRYING;
            askNs = env.nowNs();
            TraversalStrategy approach = choose(view.facing(), facts.facing(), facts, env);
            boolean doubtful = approach == TraversalStrategy.DIRECT && (view.doubtful() || facts.doubtful());
            doubtNs = doubtful ? env.nowNs() + config.asks() * config.askNs() : Env.NEVER;
        }
        if (facts != null && view != null && env.nowNs() >= doubtNs) {
            doubtNs = Env.NEVER;
            choose(
                    view.doubtful() ? view.facing().assumingAddressDependent() : view.facing(),
                    facts.doubtful() ? facts.facing().assumingAddressDependent() : facts.facing(),
                    facts,
                    env);
        }
        if (stage == Stage.TRYING && facts != null) {
            ask(facts, env);
            shoot(facts, env);
            if (env.nowNs() >= payNs()) {
                say(payment.take(env.nowNs()), env);
            }
        }
        if (stage != Stage.OVER && chosen != null) {
            goOn(chosen, env);
        }
        if (stage != Stage.OVER && env.nowNs() >= endNs) {
            fail(stage == Stage.TRYING ? "no-way" : "timeout", env);
        }
    }

    /**
     * Returns when padding is next due. Without a third party's confirmation neither side sprays, so no padding is
     * needed.
     */
    private long payNs() {
        return vouched.isPresent() && !proven ? payment.nextNs() : Env.NEVER;
    }

    /** Chooses the strategy. Both sides reach matching results, because they have the same information. */
    private TraversalStrategy choose(
            NatProfile ours, NatProfile others, PathMessage.Facts facts, Env<? super DatagramOutput<PathEvent>> env) {
        TraversalStrategy approach = TraversalStrategy.of(ours, others);
        spray = PortSpray.of(approach, ours, others, facts.seen().port());
        shotNs = env.nowNs();
        payment.begin(PortSpray.of(TraversalStrategy.of(others, ours), others, ours, 0).probes(), env.nowNs());
        // Plain checks are sent even if no spray can succeed, because the NAT classification may be wrong.
        endNs = env.nowNs() + (approach == TraversalStrategy.RELAY ? config.asks() * config.askNs() : config.tryNs());
        return approach;
    }

    private void tell(Env<? super DatagramOutput<PathEvent>> env) {
        Optional<Outlook.View> view = outlook.view();
        if (view.isEmpty()) {
            say(new PathMessage.None(), env);
            obstacle = Obstacle.NO_UDP_HERE;
            fail("no-udp", env);
            return;
        }
        own = view.get();
        stage = Stage.WAITING;
        endNs = env.nowNs() + config.messageNs();
        say(
                new PathMessage.Facts(
                        tag, view.get().seen(), view.get().facing(), view.get().doubtful()),
                env);
    }

    private static void say(PathMessage message, Env<? super DatagramOutput<PathEvent>> env) {
        env.out(new DatagramOutput.Notify<>(new PathEvent.Say(message.encoded())));
    }

    private void ask(PathMessage.Facts facts, Env<? super DatagramOutput<PathEvent>> env) {
        if (env.nowNs() >= askNs) {
            asks++;
            askNs = proven ? Env.NEVER : env.nowNs() + (asks < config.asks() ? 1 : 16) * config.askNs();
            if (allowance.take()) {
                ask(0, facts.seen(), facts.tag(), env);
            }
        }
    }

    /** Resumes the spray after credit or an address confirmation has arrived. */
    private void shootOn(Env<? super DatagramOutput<PathEvent>> env) {
        shotNs = Math.min(shotNs, env.nowNs());
    }

    private void shoot(PathMessage.Facts facts, Env<? super DatagramOutput<PathEvent>> env) {
        PortSpray all = spray;
        if (all == null || proven || !vouched.equals(Optional.of(facts.seen().ip()))) {
            shotNs = Env.NEVER;
            return;
        }
        long gapNs = all.sockets() == 2 ? config.blockShotNs() : config.shotNs();
        for (int i = 0; i < SHOTS_AT_ONCE && shotNs <= env.nowNs(); i++) {
            if (all.isOver()) {
                // Responses arrive soon or never. Another attempt will use different ports.
                endNs = all.probes() == 0 ? endNs : Math.min(endNs, env.nowNs() + config.settleNs());
                shotNs = Env.NEVER;
                return;
            }
            if (!allowance.take()) {
                shotNs = Env.NEVER;
                return;
            }
            shotNs += gapNs;
            PortSpray.Probe shot = all.next(env.random());
            if (!isPublic(new Endpoint(facts.seen().ip(), shot.port()))) {
                // The port range also comes from the untrusted peer.
                continue;
            }
            if (!sprayed) {
                sprayed = true;
                env.out(new DatagramOutput.Notify<>(
                        new PathEvent.Sprays(facts.seen().ip())));
            }
            int socket = all.sockets() == 1 ? 0 : 1 + shot.socket();
            if (ports.containsKey(socket)) {
                ask(socket, new Endpoint(facts.seen().ip(), shot.port()), facts.tag(), env);
            } else if (socket < SOCKETS_MAX) {
                loaded.put(socket, shot.port());
                env.out(new DatagramOutput.OpenSocket<>(socket));
            }
        }
    }

    private void ask(int socket, Endpoint to, long theirTag, Env<? super DatagramOutput<PathEvent>> env) {
        if (proofs.size() < ADDRESSES_MAX || proofs.containsKey(to.ip())) {
            long proof = proofs.computeIfAbsent(to.ip(), ip -> env.random().nextLong());
            send(socket, to, new PathCheck(true, theirTag, proof, socket, 0), env);
        }
    }

    private void send(int socket, Endpoint to, PathCheck check, Env<? super DatagramOutput<PathEvent>> env) {
        sent++;
        env.out(new DatagramOutput.Send<>(socket, to, check.encoded()));
    }

    // ---- received checks

    private void checked(
            int socket, Endpoint from, @Nullable PathCheck check, Env<? super DatagramOutput<PathEvent>> env) {
        boolean isProof = check != null && Long.valueOf(check.tag()).equals(proofs.get(from.ip()));
        if (check == null || (!isProof && (!check.asks() || check.tag() != tag))) {
            return;
        }
        if (check.asks()) {
            if (partners.size() < SOCKETS_MAX) {
                partners.put(new Ends(socket, check.from()), from);
            }
            // One request triggers two datagrams, which stays below the amplification limit if its source is spoofed.
            if (asked.size() < SOCKETS_MAX && asked.add(from)) {
                ask(socket, from, check.answerTag(), env);
            }
            long proof = proofs.getOrDefault(from.ip(), 0L);
            send(socket, from, new PathCheck(false, check.answerTag(), proof, socket, check.from()), env);
            return;
        }
        answered.add(from.ip());
        Integer port = ports.get(socket);
        if (!proven && port != null) {
            proven = true;
            doubtNs = Env.NEVER;
            endNs = env.nowNs() + config.messageNs();
            if (chooses) {
                // The remote peer also needs a response, and this machine will not be running to send one later.
                send(socket, from, new PathCheck(false, check.answerTag(), 0, socket, check.from()), env);
                end(
                        new PathEvent.Found(port, from, sprayed, new PathMessage.GoOn(check.from(), socket).encoded()),
                        env);
            }
        }
    }

    /** Adopts the path that the remote peer has selected, once its address has responded to us too. */
    private void goOn(PathMessage.GoOn choice, Env<? super DatagramOutput<PathEvent>> env) {
        Endpoint partner = partners.get(new Ends(choice.socket(), choice.theirs()));
        Integer port = ports.get(choice.socket());
        if (partner != null && port != null && answered.contains(partner.ip())) {
            end(new PathEvent.Found(port, partner, sprayed, Bytes.EMPTY), env);
        }
    }

    // ---- completion

    private void fail(String code, Env<? super DatagramOutput<PathEvent>> env) {
        if (own != null && theirs != null && !proven) {
            obstacle = Obstacle.between(own, theirs);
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
