package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.libp2p.ConnectRequests.ConnectRequest;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes the caller's timeout the only deadline of a connection request. DNS lookups, transports, handshakes and relays
 * have time limits of their own, but these end only one round of dials. A request fails early only if it was rejected,
 * or if there is nothing left to try. Runs on the host's event loop.
 */
final class ConnectRetries {
    /** The delay between rounds. The swarm's backoff for each address applies as well. */
    private static final long RETRY_DELAY_NS = 1_000_000_000L;

    /** A peer rejects a handshake promptly. One that breaks after this time has more likely outlasted an outage or a suspension. */
    private static final long STALLED_NS = 2_000_000_000L;

    /** A relay cannot tell a peer that is starting from one that is offline. After this time, the peer counts as offline. */
    private static final long REGISTRATION_NS = 10_000_000_000L;

    private final LinkLoop home;
    private final PeerSearches searches;
    private final Map<Long, Retry> open = new LinkedHashMap<>();

    ConnectRetries(LinkLoop home, PeerSearches searches) {
        this.home = home;
        this.searches = searches;
    }

    /**
     * Starts a request.
     *
     * @param startNs the time of the call, from which the timeout counts even if the event loop takes the request later
     */
    void submit(long token, ConnectRequest request, long startNs) {
        Retry retry = new Retry(token, request, startNs);
        open.put(token, retry);
        retry.startRound();
    }

    void cancel(long token) {
        Retry retry = open.remove(token);
        if (retry != null) {
            retry.timer.at(Env.NEVER);
            searches.cancel(token);
        }
    }

    /** Notifies the requests that a dial may serve. */
    void transportConnected(Multiaddr address, Optional<PeerId> expected) {
        for (Retry retry : open.values()) {
            if (retry.request.peer().isEmpty() || retry.request.peer().equals(expected)) {
                retry.request.callback().transportConnected(address);
            }
        }
    }

    /** Fails all pending requests after the world has closed the links. */
    void closed(PeerException cause) {
        List<Retry> all = List.copyOf(open.values());
        open.clear();
        all.forEach(retry -> retry.request.callback().failed(cause));
    }

    private record FailedRound(PeerException cause, List<Attempt> attempts, boolean namesUnanswered, long tookNs) {
        boolean has(CloseCode reason) {
            return attempts.stream().anyMatch(attempt -> reason.isAtAnyLayer(attempt.code()));
        }

        boolean has(DialOutcome outcome) {
            return attempts.stream().anyMatch(attempt -> DialOutcome.of(attempt) == outcome);
        }

        boolean wasAnswered() {
            return has(DialOutcome.REJECTED) && !has(DialOutcome.SILENT);
        }

        boolean triedNothing() {
            return !namesUnanswered
                    && attempts.stream().allMatch(attempt -> DialOutcome.of(attempt) == DialOutcome.SKIPPED);
        }
    }

    private final class Retry implements ConnectRequests.Callback {
        private final long token;
        private final ConnectRequest request;
        private final long startNs;
        private final LinkLoop.Timer timer = home.timer(this::startRound);
        private final List<Attempt> attempts = new ArrayList<>(0);
        private boolean namesUnanswered;
        private boolean repeated;
        private long roundStartNs;
        private @Nullable FailedRound lastRound;

        Retry(long token, ConnectRequest request, long startNs) {
            this.token = token;
            this.request = request;
            this.startNs = startNs;
        }

        private long remainingNs() {
            return request.timeoutNs() - (home.nowNs() - startNs);
        }

        void startRound() {
            if (lastRound != null && remainingNs() <= 0) {
                fail(lastRound);
                return;
            }
            attempts.clear();
            roundStartNs = home.nowNs();
            namesUnanswered = false;
            searches.submit(token, request.with(Math.max(0, remainingNs()), this));
        }

        @Override
        public void reached(HostedConnection connection) {
            open.remove(token);
            request.callback().reached(connection);
        }

        @Override
        public void tried(List<Attempt> more) {
            attempts.addAll(more);
        }

        @Override
        public void namesUnanswered() {
            namesUnanswered = true;
        }

        @Override
        public void failed(PeerException cause) {
            FailedRound round =
                    new FailedRound(cause, List.copyOf(attempts), namesUnanswered, home.nowNs() - roundStartNs);
            // A round that met only the backoff of the previous one must not hide the real cause.
            // Neither must one that the deadline has cut short just after a clear response.
            if (lastRound == null || !(round.triedNothing() || (remainingNs() <= 0 && lastRound.wasAnswered()))) {
                lastRound = round;
            }
            boolean inconclusive = isInconclusive(lastRound);
            repeated |= inconclusive;
            if (remainingNs() > 0 && (inconclusive || mayBeRegistering(lastRound))) {
                timer.at(home.nowNs() + Math.min(delayNs(lastRound), remainingNs()));
            } else {
                fail(lastRound);
            }
        }

        /**
         * Addresses from remote peers get one round, so that they cannot amplify traffic to a third party. Only the application
         * waits for a route, because protocols dial many peers, and some of them never have one.
         */
        private boolean isInconclusive(FailedRound round) {
            if (!request.trusted()
                    && (request.source().isPresent() || request.to().isEmpty())) {
                return false;
            }
            // The outage that ended an earlier round may also have cost the peer its reservation, which it will renew.
            boolean awaitsReservation = repeated && round.has(CloseCode.RELAY_NO_RESERVATION);
            // A reset may come from a NAT that has lost its state, or from a peer that is restarting or briefly at its
            // limit.
            boolean interrupted = round.has(CloseCode.RESET) && (request.trusted() || round.tookNs() > STALLED_NS);
            return awaitsReservation
                    || round.namesUnanswered()
                    || interrupted
                    || round.has(DialOutcome.SILENT)
                    || (request.trusted() && round.has(DialOutcome.NO_ROUTE) && !round.has(DialOutcome.REJECTED));
        }

        /** A relay is asked less often the longer the peer stays away, and once at the end of the time for its registration. */
        private long delayNs(FailedRound round) {
            if (!round.has(CloseCode.RELAY_NO_RESERVATION)) {
                return RETRY_DELAY_NS;
            }
            long waitedNs = home.nowNs() - startNs;
            long delayNs = Math.clamp(waitedNs / 2, RETRY_DELAY_NS, REGISTRATION_NS);
            return waitedNs < REGISTRATION_NS ? Math.min(delayNs, REGISTRATION_NS - waitedNs) : delayNs;
        }

        private boolean mayBeRegistering(FailedRound round) {
            return request.trusted()
                    && round.has(CloseCode.RELAY_NO_RESERVATION)
                    && home.nowNs() - startNs < REGISTRATION_NS;
        }

        private void fail(FailedRound round) {
            open.remove(token);
            request.callback().tried(round.attempts());
            request.callback().failed(round.cause());
        }
    }
}
