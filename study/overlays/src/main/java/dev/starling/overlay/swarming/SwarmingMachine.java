package dev.starling.overlay.swarming;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.torrent.swarm.Slots;
import dev.starling.overlay.swarming.SwarmingMessage.Choke;
import dev.starling.overlay.swarming.SwarmingMessage.Have;
import dev.starling.overlay.swarming.SwarmingMessage.Interest;
import dev.starling.overlay.swarming.SwarmingMessage.Piece;
import dev.starling.overlay.swarming.SwarmingMessage.Pieces;
import dev.starling.overlay.swarming.SwarmingMessage.Request;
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
    private final boolean uploads;
    private final BitSet have;
    private final BitSet inFlight = new BitSet();
    private final int[] copies;
    private final Slots slots;
    private final Map<Integer, SwarmNeighbour> partners = new LinkedHashMap<>();
    private long rechokeAtNs = Env.NEVER;
    private long sentAtNs = Env.NEVER;
    private int served;

    /**
     * Creates a peer.
     *
     * @param pieceTime the time that its uplink needs to send one piece
     * @param uploads false for a free rider
     * @param have the initial pieces; the machine takes ownership of the set
     * @param neighbours the peers whose links are up from the start
     */
    public SwarmingMachine(SwarmingConfig config, Duration pieceTime, boolean uploads, BitSet have, int... neighbours) {
        if (!pieceTime.isPositive() || have.length() > config.pieces()) {
            throw new IllegalArgumentException(
                    "pieceTime must be positive, and the initial pieces must be numbered below " + config.pieces()
                            + ", but pieceTime is " + pieceTime + " and the highest piece is " + (have.length() - 1));
        }
        this.config = config;
        pieceNs = pieceTime.toNanos();
        this.uploads = uploads;
        this.have = have;
        copies = new int[config.pieces()];
        slots = new Slots(config.slots(), config.optimisticRounds(), config.reciprocal());
        for (int neighbour : neighbours) {
            addNeighbour(neighbour);
        }
    }

    private boolean addNeighbour(int peer) {
        return partners.size() < config.neighboursMax() && partners.putIfAbsent(peer, new SwarmNeighbour(peer)) == null;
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
                partners.values().forEach(partner -> sendBitfield(partner, env));
                // Randomize the first round, so that the peers are not synchronized.
                rechokeAtNs = env.nowNs()
                        + 1
                        + env.random().nextLong(config.rechokeEvery().toNanos());
            }
            case OverlayInput.LinkUp<SwarmingMessage, SwarmingCommand> in -> {
                SwarmNeighbour partner = addNeighbour(in.peer()) ? partners.get(in.peer()) : null;
                if (partner != null) {
                    sendBitfield(partner, env);
                }
            }
            case OverlayInput.LinkDown<SwarmingMessage, SwarmingCommand> in -> removeNeighbour(in.peer());
            case OverlayInput.Received<SwarmingMessage, SwarmingCommand> in -> {
                SwarmNeighbour partner = partners.get(in.from());
                if (partner != null) {
                    received(partner, in.message(), env);
                }
            }
            case OverlayInput.Tick<SwarmingMessage, SwarmingCommand> in -> tick(env);
        }
    }

    private void sendBitfield(SwarmNeighbour partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        send(partner, new Pieces((BitSet) have.clone()), env);
    }

    private void removeNeighbour(int peer) {
        SwarmNeighbour gone = partners.remove(peer);
        if (gone != null) {
            gone.pieces.stream().forEach(piece -> copies[piece]--);
            if (gone.outgoingRequest != SwarmNeighbour.NONE) {
                inFlight.clear(gone.outgoingRequest);
            }
        }
    }

    private void received(
            SwarmNeighbour partner,
            SwarmingMessage message,
            Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        switch (message) {
            case Pieces m -> {
                m.pieces().stream().limit(config.pieces()).forEach(piece -> recordPiece(partner, piece));
                updateInterest(partner, env);
            }
            case Have m -> {
                recordPiece(partner, m.piece());
                updateInterest(partner, env);
            }
            case Interest m -> {
                partner.interested = m.wanted();
                if (!m.wanted()) {
                    choke(partner, true, env);
                }
            }
            case Choke m -> {
                partner.unchokesUs = !m.choked();
                if (m.choked() && partner.outgoingRequest != SwarmNeighbour.NONE) {
                    inFlight.clear(partner.outgoingRequest);
                    partner.outgoingRequest = SwarmNeighbour.NONE;
                }
                requestPiece(partner, env);
            }
            case Request m -> {
                if (partner.unchoked && m.piece() >= 0 && have.get(m.piece())) {
                    partner.incomingRequest = m.piece();
                    if (sentAtNs == Env.NEVER) {
                        sentAtNs = env.nowNs() + pieceNs;
                    }
                }
            }
            case Piece m -> onPiece(partner, m.piece(), env);
        }
    }

    private void recordPiece(SwarmNeighbour partner, int piece) {
        if (piece >= 0 && piece < config.pieces() && !partner.pieces.get(piece)) {
            partner.pieces.set(piece);
            copies[piece]++;
        }
    }

    /** Notifies the neighbour if this peer's interest has changed, and requests a piece if it is unchoked. */
    private void updateInterest(
            SwarmNeighbour partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        boolean wanted = false;
        for (int piece = partner.pieces.nextSetBit(0);
                piece >= 0 && !wanted;
                piece = partner.pieces.nextSetBit(piece + 1)) {
            wanted = !have.get(piece);
        }
        if (wanted != partner.amInterested) {
            partner.amInterested = wanted;
            send(partner, new Interest(wanted), env);
        }
        requestPiece(partner, env);
    }

    private void requestPiece(SwarmNeighbour partner, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (!partner.unchokesUs || partner.outgoingRequest != SwarmNeighbour.NONE) {
            return;
        }
        int piece = choose(partner, env.random());
        if (piece != SwarmNeighbour.NONE) {
            partner.outgoingRequest = piece;
            inFlight.set(piece);
            send(partner, new Request(piece), env);
        }
    }

    /** Selects a piece that the neighbour has and that this peer neither has nor has requested. */
    private int choose(SwarmNeighbour partner, RandomGenerator random) {
        int chosen = SwarmNeighbour.NONE;
        int ties = 0;
        for (int piece = partner.pieces.nextSetBit(0); piece >= 0; piece = partner.pieces.nextSetBit(piece + 1)) {
            if (have.get(piece) || inFlight.get(piece)) {
                continue;
            }
            boolean rarest = config.selection() == SwarmingConfig.Selection.RAREST;
            if (chosen == SwarmNeighbour.NONE || (rarest && copies[piece] < copies[chosen])) {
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

    private void onPiece(
            SwarmNeighbour partner, int piece, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (piece < 0 || piece >= config.pieces()) {
            return;
        }
        // A piece that was in flight when the neighbour choked this peer is also accepted.
        partner.receivedThisRound++;
        if (piece == partner.outgoingRequest) {
            partner.outgoingRequest = SwarmNeighbour.NONE;
            inFlight.clear(piece);
        }
        if (!have.get(piece)) {
            have.set(piece);
            env.out(new OverlayOutput.Notify<>(new SwarmingEvent.Got(piece, partner.peer, have.cardinality())));
            for (SwarmNeighbour other : partners.values()) {
                send(other, new Have(piece), env);
                updateInterest(other, env);
            }
            if (complete()) {
                env.out(new OverlayOutput.Notify<>(new SwarmingEvent.Complete()));
            }
        }
        requestPiece(partner, env);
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
        List<SwarmNeighbour> waiting = new ArrayList<>();
        for (SwarmNeighbour partner : partners.values()) {
            if (partner.incomingRequest != SwarmNeighbour.NONE) {
                waiting.add(partner);
            }
        }
        if (waiting.isEmpty()) {
            return;
        }
        SwarmNeighbour next = waiting.get(served++ % waiting.size());
        send(next, new Piece(next.incomingRequest), env);
        next.incomingRequest = SwarmNeighbour.NONE;
        // Keep the uplink busy, because the receiver requests its next piece immediately.
        sentAtNs = env.nowNs() + pieceNs;
    }

    private void rechoke(Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        List<SwarmNeighbour> interested = new ArrayList<>();
        for (SwarmNeighbour partner : partners.values()) {
            if (partner.interested && uploads) {
                interested.add(partner);
            }
        }
        Set<Integer> open = slots.next(interested, complete(), env.random());
        for (SwarmNeighbour partner : partners.values()) {
            choke(partner, !open.contains(partner.peer), env);
            partner.receivedLastRound = partner.receivedThisRound;
            partner.receivedThisRound = 0;
        }
    }

    private void choke(
            SwarmNeighbour partner, boolean choked, Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        if (!choked) {
            partner.lastTurn = slots.round();
        }
        if (partner.unchoked == choked) {
            partner.unchoked = !choked;
            partner.incomingRequest = choked ? SwarmNeighbour.NONE : partner.incomingRequest;
            send(partner, new Choke(choked), env);
        }
    }

    private static void send(
            SwarmNeighbour to,
            SwarmingMessage message,
            Env<? super OverlayOutput<SwarmingMessage, SwarmingEvent>> env) {
        env.out(new OverlayOutput.Send<>(to.peer, message));
    }
}
