package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.bootstrap.TicketSearch;
import dev.starling.internal.host.liveness.Claim;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each contact, so that a tunnel needs no lookup and no hole punch. A contact that comes online dials by itself if
 * it does the same, so the retries for an absent one can be rare. It works in either world. This class is thread-safe.
 */
public final class ContactLinks implements AutoCloseable {
    /** The number of contacts that are kept connected. The others are dialed when they are used. */
    public static final int CONTACTS_MAX = 256;

    private static final String PROTECTION = "contact";

    private final InstantSource clock;
    private final Peer peer;
    private final ProtocolHost host;
    private volatile Duration timeout;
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
        this(world.clock(), profile, timeout, seenBefore);
    }

    /** Creates an instance for a command that does not show when contacts were seen. */
    public ContactLinks(ProfileHost profile, Duration timeout) {
        this(InstantSource.fixed(Instant.EPOCH), profile, timeout, Map.of());
    }

    private ContactLinks(InstantSource clock, ProfileHost profile, Duration timeout, Map<PeerId, Instant> seenBefore) {
        this.clock = clock;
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
        // The fleet comes first, because its removals travel on these connections.
        Set<PeerId> members = Set.copyOf(contacts.memberIds());
        for (Ticket ticket : contacts.all().values().stream()
                .sorted(Comparator.comparing(one -> !members.contains(one.peerId())))
                .toList()) {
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

    /** Sets the time limit for later attempts. */
    public void timeout(Duration value) {
        timeout = value;
    }

    /** Returns the contacts that are kept connected. */
    public synchronized Set<PeerId> kept() {
        return Set.copyOf(links.keySet());
    }

    private Link start(Ticket ticket) {
        Link link = new Link(ticket);
        host.protect(ticket.peerId(), PROTECTION, true);
        host.eventLoop().execute(link::begin);
        return link;
    }

    private synchronized Optional<Link> link(PeerId contact) {
        return Optional.ofNullable(links.get(contact));
    }

    private synchronized void markSeen(PeerId id) {
        if (links.containsKey(id)) {
            lastSeen.put(id, clock.instant());
        }
    }

    /** Returns when each contact was last connected, which is now for those that are. */
    public synchronized Map<PeerId, Instant> lastSeen() {
        peer.connections().forEach(connection -> markSeen(connection.remote()));
        return new LinkedHashMap<>(lastSeen);
    }

    /** Returns why the last attempt to connect to a contact failed, unless a later one has succeeded. */
    Optional<String> problemOf(PeerId contact) {
        return link(contact).map(link -> link.problem).filter(text -> !text.isEmpty());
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
            markSeen(remote);
            link(remote).ifPresent(link -> link.problem = "");
        }

        @Override
        public void disconnected(PeerId remote) {
            markSeen(remote);
        }

        @Override
        public void search(PeerSearch search) {
            link(search.peer())
                    .map(link -> link.ticket)
                    .ifPresent(ticket -> new TicketSearch(
                                    peer, ticket.peerId(), ticket.addresses(), ticket.bootstrap(), timeout)
                            .search(search));
        }
    }

    /** The claim on one contact. */
    private final class Link implements Claim.Holder {
        private final Ticket ticket;
        private volatile String problem = "";
        private @Nullable Claim claim;

        Link(Ticket ticket) {
            this.ticket = ticket;
        }

        void begin() {
            claim = Liveness.of(host).claim(ticket.peerId(), Need.CONTACT, this);
            claim.set(Claim.Urgency.NORMAL);
        }

        void stop() {
            host.protect(ticket.peerId(), PROTECTION, false);
            host.eventLoop().execute(() -> Objects.requireNonNull(claim).close());
        }

        @Override
        public Duration searchTimeout() {
            return timeout;
        }

        @Override
        public void onSearchFailed(PeerException cause) {
            problem = InternalHost.of(host).bootstrapProblem().orElse(String.valueOf(cause.getMessage()));
        }
    }
}
