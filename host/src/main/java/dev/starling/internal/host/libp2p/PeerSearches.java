package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.PeerSearch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects to peers that are given only by their id, or with addresses that may be outdated. It first dials the known addresses, and then those that the host's
 * protocols find. It waits for peers that could still help: bootstrap peers that are not connected yet, and dialed peers
 * whose identify is pending. Runs on the host's event loop.
 */
final class PeerSearches {

    /** The head start of the known addresses. It is limited because a stale address may never respond. */
    private static final long KNOWN_ADDRESS_HEAD_START_NS = 1_000_000_000L;
    /** The head start of the addresses in a record, which this host has never confirmed. Most dials in the public network take less. */
    private static final long RECORD_HEAD_START_NS = 500_000_000L;

    /** The time after which a peer that is not a bootstrap peer, and has not identified itself, stops delaying searches. */
    private static final long IDENTIFY_WAIT_NS = 30_000_000_000L;

    private final LinkLoop home;
    private final ConnectRequests requests;
    private final LongSupplier tokens;
    private final Consumer<PeerSearch> protocols;
    private final BootstrapDialer bootstrap;
    private final Map<Long, Search> open = new HashMap<>();
    /** The outbound connections whose identify has not finished. */
    private final Map<Long, LinkLoop.Timer> unidentified = new HashMap<>();

    /**
     * @param tokens supplies unique request ids
     * @param protocols passes a search to all protocols
     */
    PeerSearches(
            LinkLoop home,
            ConnectRequests requests,
            LongSupplier tokens,
            Consumer<PeerSearch> protocols,
            BootstrapDialer bootstrap) {
        this.home = home;
        this.requests = requests;
        this.tokens = tokens;
        this.protocols = protocols;
        this.bootstrap = bootstrap;
    }

    /** Starts a request. One that has addresses goes directly to {@link ConnectRequests#submit}, unless it asks for a search. */
    void submit(long token, ConnectRequests.ConnectRequest request) {
        Optional<PeerId> peer = request.peer();
        if (peer.isEmpty() || (!request.to().isEmpty() && !request.searches()) || request.forceNew()) {
            requests.submit(token, request);
            return;
        }
        Search search = new Search(token, peer.get(), request);
        open.put(token, search);
        search.begin();
    }

    void cancel(long token) {
        Search search = open.remove(token);
        if (search == null) {
            requests.cancel(token);
        } else {
            search.end();
        }
    }

    void connectionOpened(HostedConnection connection) {
        if (connection.outbound()) {
            LinkLoop.Timer timer = home.timer(() -> {
                if (!bootstrap.includes(connection.remote())) {
                    connectionIdentified(connection);
                }
            });
            timer.at(home.nowNs() + IDENTIFY_WAIT_NS);
            unidentified.put(connection.number(), timer);
        }
    }

    /** Called when the protocols have received a connection's identify information, or when none will arrive. */
    void connectionIdentified(HostedConnection connection) {
        LinkLoop.Timer timer = unidentified.remove(connection.number());
        if (timer != null) {
            timer.at(Env.NEVER);
            reevaluate();
        }
    }

    /** Returns whether a search is waiting. */
    boolean isSearching() {
        return !open.isEmpty();
    }

    /** Checks whether any search should now fail. */
    void reevaluate() {
        List.copyOf(open.values()).forEach(Search::reevaluate);
    }

    private final class Search implements PeerSearch {
        private final long token;
        private final PeerId peer;
        private final ConnectRequests.ConnectRequest request;
        private final long endNs;
        private final LinkLoop.Timer timer;
        private final Set<Multiaddr> found = new HashSet<>();
        private final Set<Long> dials = new HashSet<>();
        private final List<Runnable> cancelTasks = new ArrayList<>(0);
        private @Nullable PeerException failure;

        private boolean protocolsAsked;
        private int activeLookups;

        Search(long token, PeerId peer, ConnectRequests.ConnectRequest request) {
            this.token = token;
            this.peer = peer;
            this.request = request;
            endNs = home.nowNs() + request.timeoutNs();
            timer = home.timer(this::due);
        }

        /** Dials the known addresses and schedules the search for more. */
        void begin() {
            timer.at(home.nowNs() + (request.to().isEmpty() ? KNOWN_ADDRESS_HEAD_START_NS : RECORD_HEAD_START_NS));
            request.to().forEach(address -> found.add(address.withPeerId(peer)));
            dial(request.to(), request.source());
        }

        private void dial(List<Multiaddr> to, Optional<IpAddress> source) {
            long dial = tokens.getAsLong();
            dials.add(dial);
            long leftNs = Math.max(1, endNs - home.nowNs());
            requests.submit(
                    dial,
                    new ConnectRequests.ConnectRequest(
                            Optional.of(peer), to, source, false, leftNs, new ConnectRequests.Callback() {
                                @Override
                                public void reached(HostedConnection connection) {
                                    dials.remove(dial);
                                    if (open.remove(token) != null) {
                                        end();
                                        request.callback().reached(connection);
                                    }
                                }

                                @Override
                                public void tried(List<SwarmOutput.Unreachable.Attempt> attempts) {
                                    request.callback().tried(attempts);
                                }

                                @Override
                                public void namesUnanswered() {
                                    request.callback().namesUnanswered();
                                }

                                @Override
                                public void failed(PeerException why) {
                                    dials.remove(dial);
                                    // A relay that reconnects offers the same circuit address again.
                                    if (bootstrap.isJoining()) {
                                        to.forEach(found::remove);
                                    }
                                    // The failure of a discovered address is more informative than "no address known".
                                    failure = failure == null || !to.isEmpty() ? why : failure;
                                    due();
                                }
                            }));
        }

        private void due() {
            if (!protocolsAsked && !isOver()) {
                protocolsAsked = true;

                protocols.accept(this);
            }
            reevaluate();
        }

        private void reevaluate() {
            if (isOver() || !protocolsAsked) {
                return;
            }
            long nowNs = home.nowNs();
            boolean mayFindMore = activeLookups > 0 || bootstrap.isJoining() || !unidentified.isEmpty();
            // Running dials end at the same deadline, and then report how far they have got.
            if (dials.isEmpty() && (nowNs >= endNs || !mayFindMore)) {
                open.remove(token);
                end();
                request.callback().failed(failure());
            } else if (nowNs < endNs) {
                timer.at(endNs);
            }
        }

        private PeerException failure() {
            PeerException known = Objects.requireNonNull(failure);
            if (activeLookups == 0 && unidentified.isEmpty()) {
                return known;
            }
            String step = activeLookups > 0
                    ? "the lookup of its addresses did not finish"
                    : "a connected peer that might know it did not send its identify message";
            String message = known.getMessage() + "; " + step + " in time";
            return known.subcode().isPresent()
                    ? new PeerException(known.code(), message, known)
                    : Subcode.NO_RESPONSE.exception(known.code(), message);
        }

        private void end() {
            timer.at(Env.NEVER);
            List.copyOf(dials).forEach(requests::cancel);
            dials.clear();
            // A protocol may be in the middle of reporting the address that has ended the search.
            cancelTasks.forEach(home::execute);
        }

        @Override
        public PeerId peer() {
            return peer;
        }

        @Override
        public void found(List<Multiaddr> addresses) {
            add(addresses, Optional.empty());
        }

        @Override
        public void foundUntrusted(List<Multiaddr> addresses, IpAddress source) {
            add(addresses, Optional.of(source));
        }

        private void add(List<Multiaddr> addresses, Optional<IpAddress> source) {
            List<Multiaddr> fresh = addresses.stream().filter(found::add).toList();
            if (!isOver() && !fresh.isEmpty()) {
                dial(fresh, source);
            }
        }

        @Override
        public Runnable beginLookup() {
            activeLookups++;
            boolean[] finished = new boolean[1];
            return () -> {
                if (!finished[0]) {
                    finished[0] = true;
                    activeLookups--;
                    reevaluate();
                }
            };
        }

        @Override
        public void onCancel(Runnable task) {
            cancelTasks.add(task);
        }

        @Override
        public boolean isOver() {
            return !open.containsKey(token);
        }
    }
}
