package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.host.connect.DialOutcome;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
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
    private final ConnectRequest request;
    private final Consumer<HostedConnection> onReached;
    private final Pending<HostedConnection> result;
    /** Accessed on the host's event loop. */
    private Dialing running = () -> {};

    BlockingConnect(
            Libp2pHost host,
            PeerBook book,
            BootstrapDialer bootstrap,
            ConnectRequest request,
            Consumer<HostedConnection> onReached) {
        this.onReached = onReached;
        this.host = host;
        this.book = book;
        this.bootstrap = bootstrap;
        this.request = request;
        result = new DefaultPending<>(host.waitPoint());
    }

    @Override
    public void reached(HostedConnection connection) {
        onReached.accept(connection);
        if (!result.complete(connection) && request.has(ConnectRequest.Option.NEW_CONNECTION)) {
            // The caller has just timed out, and no one else owns this new connection.
            connection.close();
        }
    }

    @Override
    public void failed(ConnectFailure failure) {
        PeerException why = failure.cause();
        List<Attempt> attempts = failure.attempts();
        Optional<PeerId> peer = request.peer();
        boolean byId = request.to().isEmpty() && peer.isPresent();
        // If every address has refused, the machine was reached, and advice about NATs would mislead.
        boolean refused =
                !attempts.isEmpty() && attempts.stream().allMatch(attempt -> CloseCode.REFUSED.is(attempt.code()));
        if (refused
                || why.code() != PeerException.Code.UNREACHABLE
                || !attempts.stream().allMatch(attempt -> isUnanswered(attempt, failure.answered()))) {
            result.fail(why);
            return;
        }
        Optional<String> isolated = bootstrap.diagnosis();
        if (byId && isolated.isPresent()) {
            // This side is cut off, so the individual dials say nothing about the other peer.
            result.fail(Subcode.NO_BOOTSTRAP_PEER.exception(
                    why.code(), "cannot look for " + peer.orElseThrow() + ", because " + isolated.get(), why));
            return;
        }
        Optional<Attempt> circuit =
                attempts.stream().filter(BlockingConnect::isUnansweredCircuit).findFirst();
        if (byId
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
    private static boolean isUnanswered(Attempt attempt, Set<Multiaddr> answered) {
        return (DialOutcome.of(attempt) != DialOutcome.REJECTED || UNANSWERED.contains(CloseCode.of(attempt.code())))
                && !CloseCode.NO_TRANSPORT.is(attempt.code())
                && !CloseCode.NO_PORT.is(attempt.code())
                && (!answered.contains(attempt.address()) || attempt.address().has(MultiaddrProtocol.P2P_CIRCUIT));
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
    HostedConnection run(ConnectRequests requests) {
        Duration timeout = Duration.ofNanos(request.timeoutNs());
        LinkLoop home = host.transports().hostLoop();
        long startNs = home.nowNs();
        home.execute(() -> requests.submit(request, startNs, this, handle -> running = handle));
        Runnable cancel = () -> home.execute(() -> running.cancel());
        // The request's machine enforces the timeout. This wait ends only if the event loop is stuck.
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
                "no connection with " + request.peer().map(PeerId::toString).orElse(String.valueOf(request.to()))
                        + " within " + Timeouts.text(timeout) + "; check that the peer is running, or allow more time");
        if (!result.fail(timedOut)) {
            // The result has just arrived, so the caller must take ownership of the connection.
            return result.await(Duration.ZERO).orElseThrow(() -> timedOut);
        }
        cancel.run();
        throw timedOut;
    }
}
