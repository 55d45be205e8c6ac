package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.Ping;
import dev.starling.filesharing.gnutella.GnutellaMessage.Pong;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.GnutellaMessage.RoutePatch;
import dev.starling.filesharing.gnutella.GnutellaMessage.RouteReset;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ultrapeer and leaf behaviour of protocol 0.6: answering Pings from pong caches, and forwarding a query only to
 * the leaves whose routing tables may match it.
 */
final class UltrapeerRouting {
    private final GnutellaConfig config;
    private final GnutellaMachine.Self self;
    private final Library library;
    private final NeighbourTable peers;
    private @Nullable List<GnutellaMessage> table;
    private long pingAtNs = Env.NEVER;
    private final DynamicQueries dynamicQueries;

    UltrapeerRouting(GnutellaConfig config, GnutellaMachine.Self self, Library library, NeighbourTable peers) {
        this.config = config;
        this.self = self;
        this.library = library;
        this.peers = peers;
        dynamicQueries = new DynamicQueries(config.ttl());
    }

    long deadlineNs() {
        return Math.min(pingAtNs, dynamicQueries.deadlineNs());
    }

    void removePeer(int peer) {
        dynamicQueries.removePeer(peer);
    }

    void onQueryHit(GnutellaMessage.QueryHit hit) {
        dynamicQueries.onResults(hit.guid(), hit.results().size());
    }

    /**
     * Handles a new neighbour. A leaf sends its routing table to a new ultrapeer, and an ultrapeer starts its periodic
     * Pings.
     */
    void onNeighbourAdded(int peer, Role role, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (config.role() == Role.LEAF && role == Role.ULTRAPEER) {
            if (table == null) {
                table = RouteTable.of(library.matchingTerms(), config.tables().slots())
                        .messages(Guid.random(env.random()), config.tables());
            }
            for (GnutellaMessage message : table) {
                env.out(new OverlayOutput.Send<>(peer, message));
            }
        }
        if (config.role() == Role.ULTRAPEER && pingAtNs == Env.NEVER) {
            // Randomize the first Ping, so that ultrapeers that start together are not synchronized.
            long every = config.pongs().pingEvery().toNanos();
            pingAtNs = env.nowNs() + env.random().nextLong(every) + 1;
        }
    }

    /**
     * Advances the dynamic queries and, when it is due, pings the neighbouring ultrapeers, which answer from their
     * caches.
     */
    void tick(Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env, GuidRoutes pings) {
        dynamicQueries.tick(ultrapeers(-1).size(), env);
        if (env.nowNs() < pingAtNs) {
            return;
        }
        pingAtNs = env.nowNs() + config.pongs().pingEvery().toNanos();
        Ping ping = new Ping(Guid.random(env.random()), config.hopsMax(), 0, Bytes.EMPTY);
        for (int i = 0; i < peers.size(); i++) {
            if (!peers.isLeaf(peers.at(i))) {
                env.out(new OverlayOutput.Send<>(peers.at(i), ping));
            }
        }
    }

    /**
     * Answers a Ping with this servent's own Pong and, if the TTL is above 1, with Pongs cached from the other
     * neighbours.
     */
    void onPing(int from, Ping ping, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        NeighbourTable.NeighbourState asker = peers.state(from);
        if (asker == null || env.nowNs() < asker.answersFromNs) {
            return;
        }
        asker.answersFromNs = env.nowNs() + config.pongs().answerEvery().toNanos();
        int back = Math.min(config.hopsMax(), ping.hops() + 1);
        env.out(new OverlayOutput.Send<>(
                from,
                new Pong(ping.guid(), back, 0, self.address(), library.files(), library.kilobytes(), Bytes.EMPTY)));
        if (ping.ttl() < 2 || config.role() == Role.LEAF) {
            return;
        }
        int left = config.pongs().answered() - 1;
        int first = 0;
        if (self.rotatesPongs()) {
            first = asker.nextPongSource < 0 ? env.random().nextInt(peers.size()) : asker.nextPongSource;
            asker.nextPongSource = (first + left) % peers.size();
        }
        for (int rank = 0; rank < config.pongs().kept() && left > 0; rank++) {
            for (int i = 0; i < peers.size() && left > 0; i++) {
                left -= sendCachedPong(from, peers.at((first + i) % peers.size()), rank, ping, env) ? 1 : 0;
            }
        }
    }

    private boolean sendCachedPong(
            int from, int of, int rank, Ping ping, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        NeighbourTable.NeighbourState known = peers.state(of);
        if (of == from || known == null || rank >= known.pongs.size()) {
            return false;
        }
        Pong pong = known.pongs.at(rank);
        int hops = pong.hops() + 1;
        int ttl = config.hopsMax() - hops;
        if (ttl < Math.max(1, ping.hops())) {
            return false;
        }
        env.out(new OverlayOutput.Send<>(
                from, new Pong(ping.guid(), ttl, hops, pong.address(), pong.files(), pong.kilobytes(), Bytes.EMPTY)));
        return true;
    }

    void onPong(int from, Pong pong) {
        NeighbourTable.NeighbourState known = peers.state(from);
        if (known != null) {
            known.pongs.put(pong);
        }
    }

    private List<Integer> ultrapeers(int but) {
        List<Integer> all = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            if (peers.at(i) != but && !peers.isLeaf(peers.at(i))) {
                all.add(peers.at(i));
            }
        }
        return all;
    }

    /** Forwards a query to the ultrapeers if its TTL allows, and to the leaves whose routing tables may match it. */
    void forwardQuery(Query query, int from, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        Set<String> words = config.role() == Role.ULTRAPEER ? Library.words(query.text()) : Set.of();
        Query toLeaves = query.ttl() > 0 ? query : query.over(1, query.hops());
        boolean begins = config.role() == Role.ULTRAPEER && query.hops() == 0 && self.asksInTurn();
        boolean dynamic = begins && dynamicQueries.begin(query, from >= 0, ultrapeers(from), env);
        for (int i = 0; i < peers.size(); i++) {
            int peer = peers.at(i);
            NeighbourTable.NeighbourState known = peers.state(peer);
            if (peer == from || known == null) {
                continue;
            }
            if (known.role == Role.LEAF) {
                RouteTable leafTable = known.table.table();
                if (leafTable == null || leafTable.mayMatch(words)) {
                    env.out(new OverlayOutput.Send<>(peer, toLeaves));
                }
            } else if (query.ttl() > 0 && !dynamic) {
                env.out(new OverlayOutput.Send<>(peer, query));
            }
        }
    }

    /**
     * Handles a neighbour's RESET or PATCH. Returns a description of the protocol violation, or null if the message is
     * valid.
     */
    @Nullable
    String onRouteTableMessage(int from, GnutellaMessage message) {
        NeighbourTable.NeighbourState known = peers.state(from);
        if (known == null || config.role() != Role.ULTRAPEER) {
            return "received an unexpected query routing table";
        }
        try {
            if (message instanceof RouteReset reset) {
                known.table.accept(reset);
            } else if (message instanceof RoutePatch patch) {
                known.table.accept(patch);
            }
            return null;
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
