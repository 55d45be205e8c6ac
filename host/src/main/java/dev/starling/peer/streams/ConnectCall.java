package dev.starling.peer.streams;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peerstore.PeerBook;
import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An application's call for a connection: it waits, and where nobody answers it learns what may be in the way. */
final class ConnectCall implements Connecting.Asker {
    private static final Set<String> UNANSWERED = Set.of(
            "unfinished",
            "timeout",
            "unreachable",
            "refused",
            "backing-off",
            "untried",
            "relay-unreachable",
            "relay-no-reservation",
            "relay-connection-failed",
            "relay-timeout");

    private final StreamHost host;
    private final PeerBook book;
    private final Bootstrap bootstrap;
    private final Optional<PeerId> peer;
    private final boolean anew;
    private final Pending<HostedConnection> result;
    /** On the home loop. */
    private final List<Attempt> attempts = new ArrayList<>(0);

    ConnectCall(StreamHost host, PeerBook book, Bootstrap bootstrap, Optional<PeerId> peer, boolean anew) {
        this.host = host;
        this.book = book;
        this.bootstrap = bootstrap;
        this.peer = peer;
        this.anew = anew;
        result = new Pending<>(host.waitPoint());
    }

    @Override
    public void reached(HostedConnection connection) {
        if (!result.complete(connection) && anew) {
            // He has given up in this moment, and nobody else knows of it.
            connection.close();
        }
    }

    @Override
    public void tried(List<Attempt> more) {
        attempts.addAll(more);
    }

    @Override
    public void failed(PeerException why) {
        // If every address has refused, the machine was reached, and advice about NATs would mislead.
        boolean refused = !attempts.isEmpty()
                && attempts.stream().allMatch(attempt -> attempt.code().equals("refused"));
        if (refused
                || why.code() != PeerException.Code.UNREACHABLE
                || !attempts.stream().allMatch(ConnectCall::isUnanswered)) {
            result.fail(why);
            return;
        }
        List<String> parts = new ArrayList<>(List.of(String.valueOf(why.getMessage())));
        Set<Multiaddr> addresses = new LinkedHashSet<>();
        attempts.forEach(attempt -> addresses.add(attempt.address()));
        peer.ifPresent(id ->
                addresses.addAll(book.addresses(id, host.transports().home().nowNs())));
        if (attempts.isEmpty()) {
            bootstrap.trouble().ifPresent(parts::add);
        }
        parts.addAll(host.protocols().whyUnreached(peer, List.copyOf(addresses)));
        result.fail(parts.size() == 1 ? why : new PeerException(why.code(), String.join("; ", parts), why));
    }

    /** Who has taken the connection, and then not made it secure, has no router in the way. */
    private static boolean isUnanswered(Attempt attempt) {
        return UNANSWERED.contains(attempt.code()) && !attempt.reason().contains("secure");
    }

    /**
     * On the application's thread.
     *
     * @param giveUp called when nobody waits any more
     */
    Connection await(List<Multiaddr> to, Duration timeout, Runnable giveUp) {
        // The machine ends it in time; the margin is for a loop that is busy.
        Optional<HostedConnection> connection;
        try {
            connection = result.await(timeout.plusSeconds(2));
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED) {
                result.fail(e);
                giveUp.run();
            }
            throw e;
        }
        if (connection.isPresent()) {
            return connection.get();
        }
        PeerException late = new PeerException(
                PeerException.Code.TIMEOUT,
                "no connection with " + peer.map(PeerId::toString).orElse(String.valueOf(to)) + " within " + timeout);
        if (!result.fail(late)) {
            // It has come in this moment: somebody has to own it.
            return result.await(Duration.ZERO).orElseThrow(() -> late);
        }
        giveUp.run();
        throw late;
    }
}
