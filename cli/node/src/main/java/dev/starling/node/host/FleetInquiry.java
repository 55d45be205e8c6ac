package dev.starling.node.host;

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
import java.util.function.Function;
import java.util.function.Predicate;

/** One attempt to get the fleet's state from the seeds and a few members. Each that fails is replaced by the next. This class is thread-safe. */
final class FleetInquiry {
    private static final int ASKED_AT_ONCE = 4;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(10);

    /** The first member to respond may have missed a removal, so the others get this much longer. */
    private static final Duration AFTER_FIRST_RESPONSE = Duration.ofMillis(250);

    /** The further wait for a member that is connected, and therefore likely to respond. */
    private static final Duration EXCHANGE_WAIT = Duration.ofSeconds(2);

    /**
     * A member or a seed that may know of a removal.
     *
     * @param name identifies it across inquiries
     * @param exchange gets the state over a connection, and returns whether that has succeeded
     * @param decisive whether its response shortens the wait for the others
     */
    record Source(String name, Function<Duration, Connection> dial, Predicate<Connection> exchange, boolean decisive) {}

    private final Peer peer;
    private final List<Source> seeds;
    private final Deque<Source> remaining;
    private final Set<String> silent;
    private final Set<String> dialing = new HashSet<>();
    private final Pending<Boolean> settled;
    private int exchanging;
    private boolean overdue;
    private boolean responded;

    /** @param silent the sources that have delayed an earlier inquiry, whose dials are not awaited again. This inquiry updates that concurrent set */
    FleetInquiry(Peer peer, List<Source> seeds, List<Source> members, Set<String> silent) {
        this.peer = peer;
        this.seeds = seeds;
        this.silent = silent;
        remaining = new ArrayDeque<>(members);
        settled = ProtocolHost.of(peer).pending();
    }

    synchronized void start() {
        peer.connections()
                .forEach(connection -> silent.remove(connection.remote().toString()));
        seeds.forEach(this::begin);
        for (int asked = 0; asked < ASKED_AT_ONCE; asked++) {
            askNext();
        }
        settleIfDone();
    }

    private void askNext() {
        Optional.ofNullable(remaining.poll()).ifPresent(this::begin);
    }

    private void begin(Source source) {
        dialing.add(source.name());
        ProtocolHost.of(peer).spawn("fleet inquiry", () -> ask(source));
    }

    private void ask(Source source) {
        Connection connection;
        try {
            connection = source.dial().apply(DIAL_TIMEOUT);
        } catch (PeerException offline) {
            dialEnded(source, /* connected= */ false);
            return;
        }
        dialEnded(source, /* connected= */ true);
        boolean success = source.exchange().test(connection);
        exchangeEnded(success);
        if (success && source.decisive()) {
            settleWithin(AFTER_FIRST_RESPONSE);
        }
    }

    private synchronized void dialEnded(Source source, boolean connected) {
        dialing.remove(source.name());
        if (connected) {
            silent.remove(source.name());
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

    /** Blocks until the sources have responded or failed. Those that are not connected within the given time may still respond later. */
    void await(Duration dialWait) {
        if (settled.await(dialWait).isEmpty()) {
            stopAwaitingDials();
            settleWithin(EXCHANGE_WAIT);
        }
    }

    /** Returns whether no source has responded, and none is still being asked. */
    synchronized boolean hasFailed() {
        return !responded && exchanging == 0 && dialing.isEmpty();
    }
}
