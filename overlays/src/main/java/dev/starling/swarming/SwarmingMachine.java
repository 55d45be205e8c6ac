package dev.starling.swarming;

import dev.starling.bittorrent.swarm.Slots;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.swarming.SwarmingMessage.Choke;
import dev.starling.swarming.SwarmingMessage.Have;
import dev.starling.swarming.SwarmingMessage.Interest;
import dev.starling.swarming.SwarmingMessage.Piece;
import dev.starling.swarming.SwarmingMessage.Pieces;
import dev.starling.swarming.SwarmingMessage.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The state machine of a swarm peer. The package documentation describes the protocol. */
public final class SwarmingMachine
        implements Machine<
                OverlayInput<SwarmingMessage, SwarmingCommand>, OverlayOutput<SwarmingMessage, SwarmingEvent>> {
    private final SwarmingConfig config;
    private final long pieceNs;
    private final boolean gives;
    private final BitSet have;
    private final BitSet underWay = new BitSet();
    private final int[] copies;
    private final Slots slots;
    private final Map<Integer, Partner> partners = new LinkedHashMap<>();
    private long rechokeAtNs = Env.NEVER;
    private long sentAtNs = Env.NEVER;
    private int served;

    /**
     * Creates a peer.
     *
     * @param pieceTime the time that its uplink needs to send one piece
     * @param gives false for a free rider
     * @param have the initial pieces; the machine takes ownership of the set
     * @param neighbours the peers whose links are up from the start
     */
    public SwarmingMachine(SwarmingConfig config, Duration pieceTime, boolean gives, BitSet have, int... neighbours) {
        if (!pieceTime.isPositive() || have.length() > config.pieces()) {
            throw new IllegalArgumentException(
                    "pieceTime must be positive, and the initial pieces must be numbered below " + config.pieces());
        }
        this.config = config;
        pieceNs = pieceTime.toNanos();
        this.gives = gives;
        this.have = have;
        copies = new int[config.pieces()];
        slots = new Slots(config.slots(), config.optimisticRounds(), config.reciprocal());
        for (int neighbour : neighbours) {
            meet(neighbour);
        }
    }

    private boolean meet(int peer) {
        return partners.size() < config.neighboursMax() && partners.putIfAbsent(peer, new Partner(peer)) == null;
    }

    /** Returns whether the peer has all pieces. */
    public boolean complete() {
        return have.cardinality() == config.pieces();
    }

    @Override
    public long deadlineNs() {
        return Math.min(rechokeAtNs, sentAtNs);
    }

    @Override
    public void handle(
            OverlayInput<SwarmingMessage, SwarmingCommand> input,
            Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        switch (input) {
            case OverlayInput.Command<SwarmingMessage, SwarmingCommand> in -> {
                partners.values().forEach(partner -> greet(partner, env));
                // Randomize the first round, so that the peers are not synchronized.
                rechokeAtNs = env.nowNs()
                        + 1
                        + env.random().nextLong(config.rechokeEvery().toNanos());
            }
            case OverlayInput.LinkUp<SwarmingMessage, SwarmingCommand> in -> {
                Partner partner = meet(in.peer()) ? partners.get(in.peer()) : null;
                if (partner != null) {
                    greet(partner, env);
                }
            }
            case OverlayInput.LinkDown<SwarmingMessage, SwarmingCommand> in -> leave(in.peer());
            case OverlayInput.Received<SwarmingMessage, SwarmingCommand> in -> {
                Partner partner = partners.get(in.from());
                if (partner != null) {
                    received(partner, in.message(), env);
                }
            }
            case OverlayInput.Tick<SwarmingMessage, SwarmingCommand> in -> tick(env);
        }
    }

    private void greet(Partner partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        send(partner, new Pieces((BitSet) have.clone()), env);
    }

    private void leave(int peer) {
        Partner gone = partners.remove(peer);
        if (gone != null) {
            gone.pieces.stream().forEach(piece -> copies[piece]--);
            if (gone.asked != Partner.NOTHING) {
                underWay.clear(gone.asked);
            }
        }
    }

    private void received(
            Partner partner, SwarmingMessage message, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        switch (message) {
            case Pieces m -> {
                m.pieces().stream().limit(config.pieces()).forEach(piece -> has(partner, piece));
                wish(partner, env);
            }
            case Have m -> {
                has(partner, m.piece());
                wish(partner, env);
            }
            case Interest m -> {
                partner.interested = m.wanted();
                if (!m.wanted()) {
                    choke(partner, true, env);
                }
            }
            case Choke m -> {
                partner.open = !m.choked();
                if (m.choked() && partner.asked != Partner.NOTHING) {
                    underWay.clear(partner.asked);
                    partner.asked = Partner.NOTHING;
                }
                ask(partner, env);
            }
            case Request m -> {
                if (partner.unchoked && m.piece() >= 0 && have.get(m.piece())) {
                    partner.asks = m.piece();
                    if (sentAtNs == Env.NEVER) {
                        sentAtNs = env.nowNs() + pieceNs;
                    }
                }
            }
            case Piece m -> got(partner, m.piece(), env);
        }
    }

    private void has(Partner partner, int piece) {
        if (piece >= 0 && piece < config.pieces() && !partner.pieces.get(piece)) {
            partner.pieces.set(piece);
            copies[piece]++;
        }
    }

    /** Notifies the neighbour if this peer's interest has changed, and requests a piece if it is unchoked. */
    private void wish(Partner partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        boolean wanted = false;
        for (int piece = partner.pieces.nextSetBit(0);
                piece >= 0 && !wanted;
                piece = partner.pieces.nextSetBit(piece + 1)) {
            wanted = !have.get(piece);
        }
        if (wanted != partner.wanted) {
            partner.wanted = wanted;
            send(partner, new Interest(wanted), env);
        }
        ask(partner, env);
    }

    private void ask(Partner partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (!partner.open || partner.asked != Partner.NOTHING) {
            return;
        }
        int piece = choose(partner, env.random());
        if (piece != Partner.NOTHING) {
            partner.asked = piece;
            underWay.set(piece);
            send(partner, new Request(piece), env);
        }
    }

    /** Selects a piece that the neighbour has and that this peer neither has nor has requested. */
    private int choose(Partner partner, RandomGenerator random) {
        int chosen = Partner.NOTHING;
        int ties = 0;
        for (int piece = partner.pieces.nextSetBit(0); piece >= 0; piece = partner.pieces.nextSetBit(piece + 1)) {
            if (have.get(piece) || underWay.get(piece)) {
                continue;
            }
            boolean rarest = config.selection() == SwarmingConfig.Selection.RAREST;
            if (chosen == Partner.NOTHING || (rarest && copies[piece] < copies[chosen])) {
                chosen = piece;
                ties = 1;
            } else if (!rarest || copies[piece] == copies[chosen]) {
                // Reservoir sampling makes all tied pieces equally likely.
                ties++;
                chosen = random.nextInt(ties) == 0 ? piece : chosen;
            }
        }
        return chosen;
    }

    private void got(Partner partner, int piece, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (piece < 0 || piece >= config.pieces()) {
            return;
        }
        // A piece that was in flight when the neighbour choked this peer is also accepted.
        partner.gaveNow++;
        if (piece == partner.asked) {
            partner.asked = Partner.NOTHING;
            underWay.clear(piece);
        }
        if (!have.get(piece)) {
            have.set(piece);
            env.out(new OverlayOutput.Notify<>(new SwarmingEvent.Got(piece, partner.peer, have.cardinality())));
            for (Partner other : partners.values()) {
                send(other, new Have(piece), env);
                wish(other, env);
            }
            if (complete()) {
                env.out(new OverlayOutput.Notify<>(new SwarmingEvent.Complete()));
            }
        }
        ask(partner, env);
    }

    private void tick(Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (env.nowNs() >= sentAtNs) {
            sentAtNs = Env.NEVER;
            serve(env);
        }
        if (env.nowNs() >= rechokeAtNs) {
            rechokeAtNs = env.nowNs() + config.rechokeEvery().toNanos();
            rechoke(env);
        }
    }

    /** Sends one piece to the next waiting neighbour in round-robin order, once the uplink has had time for it. */
    private void serve(Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        List<Partner> waiting = new ArrayList<>();
        for (Partner partner : partners.values()) {
            if (partner.asks != Partner.NOTHING) {
                waiting.add(partner);
            }
        }
        if (waiting.isEmpty()) {
            return;
        }
        Partner next = waiting.get(served++ % waiting.size());
        send(next, new Piece(next.asks), env);
        next.asks = Partner.NOTHING;
        // Keep the uplink busy, because the receiver requests its next piece immediately.
        sentAtNs = env.nowNs() + pieceNs;
    }

    private void rechoke(Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        List<Partner> interested = new ArrayList<>();
        for (Partner partner : partners.values()) {
            if (partner.interested && gives) {
                interested.add(partner);
            }
        }
        Set<Integer> open = slots.next(interested, complete(), env.random());
        for (Partner partner : partners.values()) {
            choke(partner, !open.contains(partner.peer), env);
            partner.gaveBefore = partner.gaveNow;
            partner.gaveNow = 0;
        }
    }

    private void choke(
            Partner partner, boolean choked, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (!choked) {
            partner.lastTurn = slots.round();
        }
        if (partner.unchoked == choked) {
            partner.unchoked = !choked;
            partner.asks = choked ? Partner.NOTHING : partner.asks;
            send(partner, new Choke(choked), env);
        }
    }

    private static void send(
            Partner to, SwarmingMessage message, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        env.out(new OverlayOutput.Send<>(to.peer, message));
    }
}
