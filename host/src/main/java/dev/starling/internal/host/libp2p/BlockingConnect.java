package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An application's blocking connect call. If no address responds, it adds the protocols' diagnostics to the exception.
 */
final class BlockingConnect implements ConnectRequests.Callback {
    /** The rejections that do not come from the peer itself. */
    private static final Set<CloseCode> UNANSWERED = Set.of(CloseCode.REFUSED, CloseCode.RELAY_NO_RESERVATION);

    private final Libp2pHost host;
    private final PeerBook book;
    private final BootstrapDialer bootstrap;
    private final Optional<PeerId> peer;
    private final List<Multiaddr> to;
    private final boolean forceNew;
    private final Consumer<HostedConnection> onReached;
    private final Pending<HostedConnection> result;
    /** Accessed on the host's event loop. */
    private final List<Attempt> attempts = new ArrayList<>(0);

    /** The addresses at which a handshake has begun. Accessed on the host's event loop. */
    private final Set<Multiaddr> answered = new LinkedHashSet<>();

    BlockingConnect(
            Libp2pHost host,
            PeerBook book,
            BootstrapDialer bootstrap,
            Optional<PeerId> peer,
            List<Multiaddr> to,
            boolean forceNew,
            Consumer<HostedConnection> onReached) {
        this.onReached = onReached;
        this.host = host;
        this.book = book;
        this.bootstrap = bootstrap;
        this.peer = peer;
        this.to = to;
        this.forceNew = forceNew;
        result = new DefaultPending<>(host.waitPoint());
    }

    @Override
    public void reached(HostedConnection connection) {
        onReached.accept(connection);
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
    public void transportConnected(Multiaddr address) {
        answered.add(ConnectRequests.location(address));
    }

    @Override
    public void failed(PeerException why) {
        // If every address has refused, the machine was reached, and advice about NATs would mislead.
        boolean refused =
                !attempts.isEmpty() && attempts.stream().allMatch(attempt -> CloseCode.REFUSED.is(attempt.code()));
        if (refused
                || why.code() != PeerException.Code.UNREACHABLE
                || !attempts.stream().allMatch(this::isUnanswered)) {
            result.fail(why);
            return;
        }
        Optional<String> isolated = bootstrap.diagnosis();
        if (to.isEmpty() && peer.isPresent() && isolated.isPresent()) {
            // This side is cut off, so the individual dials say nothing about the other peer.
            result.fail(Subcode.NO_BOOTSTRAP_PEER.exception(
                    why.code(), "cannot look for " + peer.orElseThrow() + ", because " + isolated.get(), why));
            return;
        }
        Optional<Attempt> circuit =
                attempts.stream().filter(BlockingConnect::isUnansweredCircuit).findFirst();
        if (to.isEmpty()
                && peer.isPresent()
                && circuit.isPresent()
                && attempts.stream().noneMatch(attempt -> CloseCode.RELAY_NO_RESERVATION.is(attempt.code()))) {
            // Advice about NATs and relays would mislead, because a relay is already in use.
            result.fail(new PeerException(
                    why.code(),
                    "no response from " + peer.get() + " in time, neither directly nor through the relay"
                            + circuit.get()
                                    .address()
                                    .endpoint()
                                    .map(relay -> " at " + relay)
                                    .orElse("") + "; one of the two networks or the relay may be down",
                    why));
            return;
        }
        List<String> parts = new ArrayList<>(List.of(String.valueOf(why.getMessage())));
        Set<Multiaddr> addresses = new LinkedHashSet<>();
        attempts.forEach(attempt -> addresses.add(attempt.address()));
        peer.ifPresent(id ->
                addresses.addAll(book.addresses(id, host.transports().hostLoop().nowNs())));
        if (!attempts.isEmpty() && attempts.stream().allMatch(BlockingConnect::isSilentQuicDial)) {
            parts.add(
                    "QUIC needs UDP, which a firewall may block: allow UDP to that port, or use the peer's TCP address");
        }
        List<String> diagnostics = host.protocols().whyUnreached(peer, List.copyOf(addresses));
        parts.addAll(diagnostics);
        String message = String.join("; ", parts);
        if (diagnostics.isEmpty() || Subcode.NO_RESERVATION.is(why)) {
            result.fail(parts.size() == 1 ? why : new PeerException(why.code(), message, why));
        } else {
            result.fail(Subcode.BEHIND_NAT.exception(why.code(), message, why));
        }
    }

    /**
     * Returns whether an attempt got no response. A failed handshake does not count, because it shows that no NAT is in
     * the way. A circuit starts its handshake before the relay has responded. */
    private boolean isUnanswered(Attempt attempt) {
        return (DialOutcome.of(attempt) != DialOutcome.REJECTED || UNANSWERED.contains(CloseCode.of(attempt.code())))
                && !CloseCode.NO_TRANSPORT.is(attempt.code())
                && !CloseCode.NO_PORT.is(attempt.code())
                && (!answered.contains(ConnectRequests.location(attempt.address()))
                        || attempt.address().has(MultiaddrProtocol.P2P_CIRCUIT));
    }

    private static boolean isUnansweredCircuit(Attempt attempt) {
        return attempt.address().has(MultiaddrProtocol.P2P_CIRCUIT) && DialOutcome.of(attempt) == DialOutcome.SILENT;
    }

    private static boolean isSilentQuicDial(Attempt attempt) {
        return (CloseCode.UNFINISHED.is(attempt.code()) || CloseCode.TIMEOUT.is(attempt.code()))
                && attempt.address().has(MultiaddrProtocol.QUIC_V1)
                && !attempt.address().has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /** Submits the request, and blocks the application's thread until the result is available. */
    HostedConnection run(ConnectRetries retries, long token, Duration timeout) {
        LinkLoop home = host.transports().hostLoop();
        long startNs = home.nowNs();
        home.execute(() -> retries.submit(
                token,
                new ConnectRequests.ConnectRequest(peer, to, forceNew, timeout.toNanos(), this).asTrusted(),
                startNs));
        Runnable cancel = () -> home.execute(() -> retries.cancel(token));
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
                        + Timeouts.text(timeout) + "; check that the peer is running, or allow more time");
        if (!result.fail(timedOut)) {
            // The result has just arrived, so the caller must take ownership of the connection.
            return result.await(Duration.ZERO).orElseThrow(() -> timedOut);
        }
        cancel.run();
        throw timedOut;
    }
}
