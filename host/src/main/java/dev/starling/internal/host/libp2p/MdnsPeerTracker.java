package dev.starling.internal.host.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.protocol.LinkLoop;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Adds the peers that multicast DNS discovers to the peer store. If the application has enabled it, they are also
 * dialed for as long as they are present. Runs on the host's event loop.
 */
final class MdnsPeerTracker {
    private static final long DIAL_TIMEOUT_NS = 30_000_000_000L;
    private static final long RETRY_NS = 30_000_000_000L;

    /** The maximum number of concurrent dials. The swarm limits the number of connections. */
    private static final int DIALED_MAX = 64;

    private boolean dials;
    private final PeerBook book;
    private final Predicate<PeerId> connected;
    private final BiConsumer<ConnectRequest, ConnectRequests.Callback> connect;
    private final LinkLoop home;
    private final LinkLoop.Timer retryTimer;
    private final Map<PeerId, List<Multiaddr>> found = new LinkedHashMap<>();
    private boolean waiting;
    private final Set<PeerId> dialing = new HashSet<>();
    private boolean deferred;
    private int open;
    private long lost;
    private boolean stopped;

    MdnsPeerTracker(
            boolean dials,
            LinkLoop home,
            PeerBook book,
            Predicate<PeerId> connected,
            BiConsumer<ConnectRequest, ConnectRequests.Callback> connect) {
        this.dials = dials;
        this.home = home;
        this.book = book;
        this.connected = connected;
        this.connect = connect;
        retryTimer = home.timer(this::dialAll);
    }

    void onEvent(MdnsEvent event) {
        switch (event) {
            case MdnsEvent.Found(PeerId peer, List<Multiaddr> addresses) -> {
                found.put(peer, addresses);
                long nowNs = home.nowNs();
                for (Multiaddr address : addresses) {
                    // The mDNS machine accepts only addresses in the sender's own network, so each address can be its
                    // own source.
                    book.learned(peer, List.of(address), address.endpoint().map(Endpoint::ip), nowNs);
                }
                dial(peer);
            }
            case MdnsEvent.Lost(PeerId peer) -> {
                found.remove(peer);
                lost++;
            }
        }
    }

    /** Starts to dial the peers, even if the application has not enabled that. */
    void enableDials() {
        dials = true;
        List.copyOf(found.keySet()).forEach(this::dial);
    }

    private void dialAll() {
        waiting = false;
        List.copyOf(found.keySet()).forEach(this::dial);
    }

    private void dial(PeerId peer) {
        List<Multiaddr> addresses = found.get(peer);
        if (!dials || stopped || addresses == null || connected.test(peer) || !dialing.add(peer)) {
            return;
        }
        if (open >= DIALED_MAX) {
            dialing.remove(peer);
            deferred = true;
        } else {
            open++;
            connect.accept(new ConnectRequest(Optional.of(peer), addresses, DIAL_TIMEOUT_NS), new DialCallback(peer));
        }
    }

    /** Called when a dial has finished, and starts any dial that was deferred. */
    private void dialFinished(PeerId peer) {
        open--;
        dialing.remove(peer);
        if (deferred) {
            deferred = false;
            List.copyOf(found.keySet()).forEach(this::dial);
        }
    }

    private final class DialCallback implements ConnectRequests.Callback {
        private final PeerId peer;

        private DialCallback(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void reached(HostedConnection connection) {
            dialFinished(peer);
        }

        @Override
        public void failed(ConnectFailure failure) {
            dialFinished(peer);
            dialLater(peer);
        }
    }

    /** Repeats the dial of a peer that is still present, after the dial or its connection has failed. */
    void dialLater(PeerId peer) {
        if (dials && found.containsKey(peer) && !waiting && !stopped) {
            waiting = true;
            retryTimer.at(home.nowNs() + RETRY_NS);
        }
    }

    void stop() {
        stopped = true;
        retryTimer.at(Env.NEVER);
    }

    /** Adds this object's counters to {@code all}. */
    void counters(Map<String, Long> all) {
        if (lost + found.size() > 0) {
            all.put("mdns.now.peers", (long) found.size());
            all.put("mdns.lost", lost);
        }
    }
}
