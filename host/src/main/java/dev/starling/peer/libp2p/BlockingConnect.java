package dev.starling.peer.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peerstore.PeerBook;
import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.text.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An application's blocking connect call. If no address responds, it adds the protocols' diagnostics to the exception.
 */
final class BlockingConnect implements ConnectRequests.Callback {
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

    private final Libp2pHost host;
    private final PeerBook book;
    private final BootstrapDialer bootstrap;
    private final Optional<PeerId> peer;
    private final boolean forceNew;
    private final Pending<HostedConnection> result;
    /** Accessed on the host's event loop. */
    private final List<Attempt> attempts = new ArrayList<>(0);

    BlockingConnect(
            Libp2pHost host, PeerBook book, BootstrapDialer bootstrap, Optional<PeerId> peer, boolean forceNew) {
        this.host = host;
        this.book = book;
        this.bootstrap = bootstrap;
        this.peer = peer;
        this.forceNew = forceNew;
        result = new Pending<>(host.waitPoint());
    }

    @Override
    public void reached(HostedConnection connection) {
        if (!result.complete(connection) && forceNew) {
            // The caller has just timed out, and no one else owns this new connection.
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
                || !attempts.stream().allMatch(BlockingConnect::isUnanswered)) {
            result.fail(why);
            return;
        }
        List<String> parts = new ArrayList<>(List.of(String.valueOf(why.getMessage())));
        Set<Multiaddr> addresses = new LinkedHashSet<>();
        attempts.forEach(attempt -> addresses.add(attempt.address()));
        peer.ifPresent(id ->
                addresses.addAll(book.addresses(id, host.transports().home().nowNs())));
        if (attempts.isEmpty()) {
            bootstrap.diagnosis().ifPresent(parts::add);
        } else if (attempts.stream().allMatch(BlockingConnect::isSilentQuicDial)) {
            parts.add(
                    "QUIC needs UDP, which a firewall may block: allow UDP to that port, or use the peer's TCP address");
        }
        parts.addAll(host.protocols().whyUnreached(peer, List.copyOf(addresses)));
        result.fail(parts.size() == 1 ? why : new PeerException(why.code(), String.join("; ", parts), why));
    }

    /**
     * Returns whether an attempt got no response. A failed handshake does not count, because it shows that no NAT is in
     * the way.
     */
    private static boolean isUnanswered(Attempt attempt) {
        return UNANSWERED.contains(attempt.code()) && !attempt.reason().contains("secure");
    }

    private static boolean isSilentQuicDial(Attempt attempt) {
        return (attempt.code().equals("unfinished") || attempt.code().equals("timeout"))
                && attempt.address().has(MultiaddrProtocol.QUIC_V1)
                && !attempt.address().has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /**
     * Blocks the application's thread until the result is available.
     *
     * @param cancel cancels the request after a timeout or an interrupt
     */
    Connection await(List<Multiaddr> to, Duration timeout, Runnable cancel) {
        // The swarm enforces the timeout. The margin allows for a busy event loop.
        Optional<HostedConnection> connection;
        try {
            connection = result.await(timeout.plusSeconds(2));
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED) {
                result.fail(e);
                cancel.run();
            }
            throw e;
        }
        if (connection.isPresent()) {
            return connection.get();
        }
        PeerException timedOut = new PeerException(
                PeerException.Code.TIMEOUT,
                "no connection with " + peer.map(PeerId::toString).orElse(String.valueOf(to)) + " within "
                        + Times.text(timeout) + "; check that the peer is running, or allow more time");
        if (!result.fail(timedOut)) {
            // The result has just arrived, so the caller must take ownership of the connection.
            return result.await(Duration.ZERO).orElseThrow(() -> timedOut);
        }
        cancel.run();
        throw timedOut;
    }
}
