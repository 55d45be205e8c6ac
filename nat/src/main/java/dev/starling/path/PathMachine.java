package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.nat.traversal.Approach;
import dev.starling.nat.traversal.Facing;
import dev.starling.nat.traversal.Spray;
import dev.starling.stun.StunCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One side of one attempt to find a way for datagrams to a peer that is connected over a relay. It begins when its first socket is open,
 * and is over with {@link PathEvent.Found} or {@link PathEvent.Failed}.
 *
 * <p>What a stranger says leads to few small datagrams to one public endpoint; shots at many ports leave only for an address at which a third
 * party has the peer ({@link PathCommand.Vouched}), and as fast as the peer pays for them ({@link Allowance}).
 */
public final class PathMachine implements Machine<DatagramInput<PathCommand>, DatagramOutput<PathEvent>> {
    /** The largest datagram that it takes. */
    public static final int DATAGRAM_BYTES_MAX = 512;

    /** Behind it at once: a timer that was late does not become a volley. */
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
    /** A socket of ours and one of theirs, between which something has passed. */
    private record Ends(int own, int theirs) {}

    /** Where the other side has asked from. */
    private final Map<Ends, Endpoint> partners = new HashMap<>();

    private final Set<Endpoint> asked = new HashSet<>();
    /** What an answer from there has to bring along. */
    private final Map<IpAddress, Long> proofs = new HashMap<>();

    private final Set<IpAddress> answered = new HashSet<>();
    private final Allowance allowance = new Allowance();
    private final Payment payment;
    /** Shots whose sockets are being opened. */
    private final Map<Integer, Integer> loaded = new HashMap<>();

    private Stage stage = Stage.LOOKING;
    private long tag;
    private Outlook.@Nullable View own;
    private PathMessage.@Nullable Facts theirs;
    private Optional<IpAddress> vouched = Optional.empty();
    private @Nullable Spray spray;
    private long endNs = Env.NEVER;
    private long askNs = Env.NEVER;
    private long shotNs = Env.NEVER;
    /** When what is doubtful is taken for the worse. */
    private long doubtNs = Env.NEVER;

    private int asks;
    private boolean proven;
    private PathMessage.@Nullable GoOn chosen;
    private boolean sprayed;
    private int sent;
    private @Nullable String obstacle;

    /**
     * A side that begins now.
     *
     * @param chooses whether this side decides which way is taken; exactly one of the two does
     * @param reflectors STUN servers, two at different ports at least, better at different addresses
     */
    public PathMachine(boolean chooses, List<Endpoint> reflectors, PathConfig config) {
        this.chooses = chooses;
        this.config = config;
        outlook = new Outlook(reflectors, config);
        payment = new Payment(config);
    }

    /** How many datagrams have gone to the other side, answers included. */
    public int sent() {
        return sent;
    }

    /** After {@link PathEvent.Failed}: what is in the way and what helps, for people; empty where the network was not the reason. */
    public Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** This side, once the reflectors have answered. */
    public Optional<Side> ownSide() {
        return Optional.ofNullable(own).map(view -> Obstacle.side(view.seen(), view.facing()));
    }

    /** The other side, once it has told. */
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

    // ---- what the other side says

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

    /** A stranger's word leads to no private place and to no service of a machine. */
    private static boolean isPublic(Endpoint at) {
        IpAddress ip = at.ip().leadsTo();
        return at.port() >= 1024 && !ip.isAny() && !ip.isLoopback() && !ip.isPrivate() && !ip.isMulticastOrReserved();
    }

    // ---- its course

    private void advance(Env<? super DatagramOutput<PathEvent>> env) {
        if (stage == Stage.LOOKING && ports.containsKey(0) && outlook.isDone(env)) {
            tell(env);
        }
        PathMessage.Facts facts = theirs;
        Outlook.View view = own;
        if (stage == Stage.WAITING && facts != null && view != null) {
            stage = Stage.TRYING;
            askNs = env.nowNs();
            Approach approach = choose(view.facing(), facts.facing(), facts, env);
            boolean doubtful = approach == Approach.DIRECT && (view.doubtful() || facts.doubtful());
            doubtNs = doubtful ? env.nowNs() + config.asks() * config.askNs() : Env.NEVER;
        }
        if (facts != null && view != null && env.nowNs() >= doubtNs) {
            doubtNs = Env.NEVER;
            choose(
                    view.doubtful() ? view.facing().suspected() : view.facing(),
                    facts.doubtful() ? facts.facing().suspected() : facts.facing(),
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

    /** Without a third party the other side shoots no more than we do. */
    private long payNs() {
        return vouched.isPresent() && !proven ? payment.nextNs() : Env.NEVER;
    }

    /** Both sides come to the same, since both know the same. */
    private Approach choose(
            Facing ours, Facing others, PathMessage.Facts facts, Env<? super DatagramOutput<PathEvent>> env) {
        Approach approach = Approach.of(ours, others);
        spray = Spray.of(approach, ours, others, facts.seen().port());
        shotNs = env.nowNs();
        payment.begin(Spray.of(Approach.of(others, ours), others, ours, 0).shots(), env.nowNs());
        // Without a spray there are plain questions all the same: what is known of a NAT may be wrong.
        endNs = env.nowNs() + (approach == Approach.RELAY ? config.asks() * config.askNs() : config.tryNs());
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

    /** Something that shots wait for has come. */
    private void shootOn(Env<? super DatagramOutput<PathEvent>> env) {
        shotNs = Math.min(shotNs, env.nowNs());
    }

    private void shoot(PathMessage.Facts facts, Env<? super DatagramOutput<PathEvent>> env) {
        Spray all = spray;
        if (all == null || proven || !vouched.equals(Optional.of(facts.seen().ip()))) {
            shotNs = Env.NEVER;
            return;
        }
        long gapNs = all.sockets() == 2 ? config.blockShotNs() : config.shotNs();
        for (int i = 0; i < SHOTS_AT_ONCE && shotNs <= env.nowNs(); i++) {
            if (all.isOver()) {
                // Answers come soon, or not at all; another attempt has other ports.
                endNs = all.shots() == 0 ? endNs : Math.min(endNs, env.nowNs() + config.settleNs());
                shotNs = Env.NEVER;
                return;
            }
            if (!allowance.take()) {
                shotNs = Env.NEVER;
                return;
            }
            shotNs += gapNs;
            Spray.Shot shot = all.next(env.random());
            if (!isPublic(new Endpoint(facts.seen().ip(), shot.port()))) {
                // The range of ports is the other side's word, too.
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

    // ---- what finds its way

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
            // Two datagrams for one: whoever has sent it in another's name gains less than he is allowed.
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
                // The other side needs an answer as well, and from now on nobody is here to give it.
                send(socket, from, new PathCheck(false, check.answerTag(), 0, socket, check.from()), env);
                end(
                        new PathEvent.Found(port, from, sprayed, new PathMessage.GoOn(check.from(), socket).encoded()),
                        env);
            }
        }
    }

    /** Takes what the other side has chosen, as soon as its address has answered us as well. */
    private void goOn(PathMessage.GoOn choice, Env<? super DatagramOutput<PathEvent>> env) {
        Endpoint partner = partners.get(new Ends(choice.socket(), choice.theirs()));
        Integer port = ports.get(choice.socket());
        if (partner != null && port != null && answered.contains(partner.ip())) {
            end(new PathEvent.Found(port, partner, sprayed, Bytes.EMPTY), env);
        }
    }

    // ---- the end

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
