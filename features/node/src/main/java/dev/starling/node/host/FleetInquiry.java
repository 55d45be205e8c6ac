package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.node.fleet.Member;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** One attempt to get the fleet's state from a few members. Each that fails is replaced by the next. This class is thread-safe. */
final class FleetInquiry {
    private static final int ASKED_AT_ONCE = 4;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(10);

    /** The first member to respond may have missed a removal, so the others get this much longer. */
    private static final Duration AFTER_FIRST_RESPONSE = Duration.ofMillis(250);

    /** The further wait for a member that is connected, and therefore likely to respond. */
    private static final Duration EXCHANGE_WAIT = Duration.ofSeconds(2);

    private final Peer peer;
    private final Predicate<Connection> exchange;
    private final Deque<Member> remaining;
    private final Set<PeerId> silent;
    private final Set<PeerId> dialing = new HashSet<>();
    private final Pending<Boolean> settled;
    private int exchanging;
    private boolean overdue;
    private boolean responded;

    /**
     * @param silent the members that have delayed an earlier inquiry, whose dials are not awaited again. This inquiry updates that concurrent set
     * @param exchange exchanges the state on a connection, and returns whether that has succeeded
     */
    FleetInquiry(Peer peer, List<Member> members, Set<PeerId> silent, Predicate<Connection> exchange) {
        this.peer = peer;
        this.silent = silent;
        this.exchange = exchange;
        remaining = new ArrayDeque<>(members);
        settled = ProtocolHost.of(peer).pending();
    }

    synchronized void start() {
        peer.connections().forEach(connection -> silent.remove(connection.remote()));
        for (int asked = 0; asked < ASKED_AT_ONCE; asked++) {
            askNext();
        }
        settleIfDone();
    }

    private void askNext() {
        Optional.ofNullable(remaining.poll()).ifPresent(member -> {
            dialing.add(member.id());
            ProtocolHost.of(peer).spawn("fleet inquiry", () -> ask(member));
        });
    }

    private void ask(Member member) {
        Connection connection;
        try {
            connection = member.ticket().connect(peer, DIAL_TIMEOUT);
        } catch (PeerException offline) {
            dialEnded(member, /* connected= */ false);
            return;
        }
        dialEnded(member, /* connected= */ true);
        boolean success = exchange.test(connection);
        exchangeEnded(success);
        if (success) {
            settleWithin(AFTER_FIRST_RESPONSE);
        }
    }

    private synchronized void dialEnded(Member member, boolean connected) {
        dialing.remove(member.id());
        if (connected) {
            silent.remove(member.id());
            exchanging++;
        } else {
            askNext();
            settleIfDone();
        }
    }

    private synchronized void exchangeEnded(boolean success) {
        exchanging--;
        responded |= success;
        if (!success) {
            askNext();
        }
        settleIfDone();
    }

    private void settleIfDone() {
        if (exchanging == 0 && (overdue || silent.containsAll(dialing))) {
            settled.complete(true);
        }
    }

    private void settleWithin(Duration time) {
        if (settled.await(time).isEmpty()) {
            stopAwaitingDials();
            settled.complete(true);
        }
    }

    private synchronized void stopAwaitingDials() {
        overdue = true;
        silent.addAll(dialing);
        settleIfDone();
    }

    /** Blocks until the members have responded or failed. Those that are not connected within the given time may still respond later. */
    void await(Duration dialWait) {
        if (settled.await(dialWait).isEmpty()) {
            stopAwaitingDials();
            settleWithin(EXCHANGE_WAIT);
        }
    }

    /** Returns whether no member has responded, and none is still being asked. */
    synchronized boolean hasFailed() {
        return !responded && exchanging == 0 && dialing.isEmpty();
    }
}
