package tug;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * One player's side of a tug of war. The first player who is ten pulls ahead wins, and the host is the referee.
 *
 * <p>Each datagram carries the totals and not single pulls. A lost datagram therefore needs no retransmission, and one that was overtaken
 * does no harm, because totals only grow.
 */
public final class Game {
    public static final Duration TICK = Duration.ofMillis(50);
    public static final int LEAD = 10;

    private final PeerDatagramSocket socket;
    private final boolean hosting;
    private PeerId opponent;
    private int pulls;

    // The score as the referee has counted it.
    private int hostScore;
    private int guestScore;

    private Game(Peer peer, PeerId opponent) {
        this.opponent = opponent;
        hosting = opponent == null;
        socket = PeerDatagramSocket.bind(peer, "/tug-of-war/1.0.0");
    }

    /** Starts a game against the first peer that sends a datagram. */
    public static Game host(Peer peer) {
        return new Game(peer, null);
    }

    /** Joins a game. The peer id is enough, because the socket finds a path and keeps it. */
    public static Game join(Peer peer, PeerId host) {
        return new Game(peer, host);
    }

    public synchronized void pull() {
        pulls++;
    }

    /** Applies what has arrived, and sends the state. Call this once per {@link #TICK}. It does not block. */
    public synchronized void tick() {
        for (Optional<Datagram> next = poll(); next.isPresent(); next = poll()) {
            apply(next.get());
        }
        if (opponent == null) {
            return;
        }
        if (hosting && !isOver()) {
            hostScore = pulls;
        }
        ByteBuffer state = ByteBuffer.allocate(8).putInt(hostScore).putInt(hosting ? guestScore : pulls);
        socket.send(opponent, state.array());
    }

    private Optional<Datagram> poll() {
        return socket.receive(Duration.ZERO);
    }

    private void apply(Datagram datagram) {
        if (opponent == null) {
            opponent = datagram.sender();
        }
        if (!datagram.sender().equals(opponent) || datagram.payload().length != 8 || (hosting && isOver())) {
            return;
        }
        ByteBuffer state = ByteBuffer.wrap(datagram.payload());
        if (!hosting) {
            hostScore = Math.max(hostScore, state.getInt(0));
        }
        guestScore = Math.max(guestScore, state.getInt(4));
    }

    /** Returns how far this player is ahead, from {@code -LEAD} to {@code LEAD}. */
    public synchronized int lead() {
        return Math.clamp(hosting ? hostScore - guestScore : guestScore - hostScore, -LEAD, LEAD);
    }

    public boolean isOver() {
        return Math.abs(lead()) == LEAD;
    }
}
