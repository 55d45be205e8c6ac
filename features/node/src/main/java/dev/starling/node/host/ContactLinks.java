package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a connection to each contact, so that a tunnel needs no lookup and no hole punch. A contact that comes online dials by itself if
 * it does the same, so the retries for an absent one can be rare. It works in either world. This class is thread-safe.
 */
public final class ContactLinks implements AutoCloseable {
    /** The number of contacts that are kept connected. The others are dialed when they are used. */
    public static final int CONTACTS_MAX = 256;

    private static final Duration RETRY_MIN = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);

    /** A connection that ends sooner counts as a failure, so a peer that closes it at once is not dialed in a loop. */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(20);

    private static final String PROTECTION = "contact";

    private final World world;
    private final Peer peer;
    private final ProtocolHost host;
    private final Duration timeout;
    private final Subscription protocol;
    private final Subscription notices;
    private final Map<PeerId, Link> links = new LinkedHashMap<>();
    private final Map<PeerId, Instant> lastSeen;

    /**
     * Creates an instance, which dials nobody before {@link #update}.
     *
     * @param timeout the time limit for each attempt to connect
     * @param seenBefore when the contacts were last seen by earlier runs
     */
    public ContactLinks(World world, ProfileHost profile, Duration timeout, Map<PeerId, Instant> seenBefore) {
        this.world = world;
        this.timeout = timeout;
        peer = profile.peer();
        host = ProtocolHost.of(peer);
        lastSeen = new LinkedHashMap<>(seenBefore);
        protocol = host.add(new Presence());
        // A contact's commands may also connect under temporary identities.
        notices = profile.listen(
                notice -> notice.exposed() && notice.reason().isEmpty(), notice -> markSeen(notice.peer()));
    }

    /** Starts and stops links, so that there is one for each contact. Does not block. */
    public synchronized void update(Contacts contacts) {
        Map<PeerId, Ticket> wanted = new LinkedHashMap<>();
        for (Ticket ticket : contacts.all().values()) {
            if (wanted.size() < CONTACTS_MAX && !ticket.peerId().equals(peer.peerId())) {
                wanted.putIfAbsent(ticket.peerId(), ticket);
            }
        }
        for (Link link : List.copyOf(links.values())) {
            if (!link.ticket.equals(wanted.get(link.ticket.peerId()))) {
                links.remove(link.ticket.peerId());
                link.stop();
            }
        }
        wanted.forEach((id, ticket) -> links.computeIfAbsent(id, _ -> start(ticket)));
        if (!wanted.isEmpty()) {
            lastSeen.keySet().retainAll(wanted.keySet());
        }
    }

    private Link start(Ticket ticket) {
        Link link = new Link(ticket);
        host.protect(ticket.peerId(), PROTECTION, true);
        host.spawn("contact", link::run);
        return link;
    }

    private synchronized void markSeen(PeerId id) {
        if (links.containsKey(id)) {
            lastSeen.put(id, world.clock().instant());
        }
    }

    /** Returns when each contact was last connected, which is now for those that are. */
    public synchronized Map<PeerId, Instant> lastSeen() {
        peer.connections().forEach(connection -> markSeen(connection.remote()));
        return new LinkedHashMap<>(lastSeen);
    }

    /** Returns why the last attempt to connect to a contact failed, unless a later one has succeeded. */
    synchronized Optional<String> problemOf(PeerId contact) {
        return Optional.ofNullable(links.get(contact)).map(link -> link.problem).filter(text -> !text.isEmpty());
    }

    @Override
    public synchronized void close() {
        links.values().forEach(Link::stop);
        links.clear();
        notices.close();
        protocol.close();
    }

    /** Runs on the host's event loop. */
    private final class Presence implements HostProtocol {
        @Override
        public void connected(PeerId remote) {
            // A bootstrap peer that is connected again means that this machine's network has returned.
            changed(remote, host.isBootstrapPeer(remote));
        }

        @Override
        public void disconnected(PeerId remote) {
            changed(remote, /* retryAll= */ false);
        }

        private void changed(PeerId remote, boolean retryAll) {
            synchronized (ContactLinks.this) {
                markSeen(remote);
                links.forEach((id, link) -> {
                    if (retryAll || id.equals(remote)) {
                        link.wake(retryAll);
                    }
                });
            }
        }
    }

    /** The thread that keeps one contact connected. */
    private final class Link {
        private final Ticket ticket;
        private volatile Pending<Boolean> change = world.pending();
        private volatile boolean networkReturned;
        private volatile boolean stopped;
        private volatile String problem = "";
        private Duration retry = RETRY_MIN;

        Link(Ticket ticket) {
            this.ticket = ticket;
        }

        void wake(boolean retryNow) {
            if (retryNow) {
                networkReturned = true;
            }
            change.complete(true);
        }

        void stop() {
            stopped = true;
            host.protect(ticket.peerId(), PROTECTION, false);
            change.complete(true);
        }

        void run() {
            try {
                while (!stopped) {
                    if (!connections().isEmpty() || connect()) {
                        problem = "";
                        awaitDisconnection();
                    }
                    pause();
                }
            } catch (PeerException closed) {
                // The world has been closed.
            }
        }

        private List<Connection> connections() {
            return peer.connections().stream()
                    .filter(one -> one.remote().equals(ticket.peerId()))
                    .toList();
        }

        private boolean connect() {
            networkReturned = false;
            try {
                ticket.connect(peer, timeout);
                return true;
            } catch (PeerException e) {
                problem = String.valueOf(e.getMessage());
                return false;
            }
        }

        private void awaitDisconnection() {
            Duration began = world.elapsed();
            boolean limited = false;
            while (!stopped) {
                change = world.pending();
                List<Connection> open = connections();
                if (open.isEmpty()) {
                    break;
                }
                limited = open.stream().allMatch(one -> one.relayLimit().isPresent());
                change.await(limited ? STABLE_AFTER : RETRY_MAX);
            }
            networkReturned = false;
            // A public relay ends its circuits after two minutes, and must not be asked for a new one each time.
            if (limited) {
                retry = RETRY_MAX;
            } else if (world.elapsed().minus(began).compareTo(STABLE_AFTER) >= 0) {
                retry = RETRY_MIN;
            }
        }

        /** Waits for the next attempt. The jitter keeps two contacts from dialing each other in step. */
        private void pause() {
            Duration end = world.elapsed()
                    .plusMillis(retry.toMillis() / 2 + world.random().nextLong(retry.toMillis() / 2));
            retry = retry.compareTo(RETRY_MAX.dividedBy(2)) < 0 ? retry.multipliedBy(2) : RETRY_MAX;
            while (true) {
                change = world.pending();
                Duration left = end.minus(world.elapsed());
                if (networkReturned) {
                    retry = RETRY_MIN;
                    return;
                }
                if (stopped || !left.isPositive() || !connections().isEmpty()) {
                    return;
                }
                change.await(left);
            }
        }
    }
}
