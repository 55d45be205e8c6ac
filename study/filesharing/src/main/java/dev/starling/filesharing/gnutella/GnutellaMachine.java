package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.Bye;
import dev.starling.filesharing.gnutella.GnutellaMessage.Other;
import dev.starling.filesharing.gnutella.GnutellaMessage.Ping;
import dev.starling.filesharing.gnutella.GnutellaMessage.Pong;
import dev.starling.filesharing.gnutella.GnutellaMessage.Push;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.GnutellaMessage.RoutePatch;
import dev.starling.filesharing.gnutella.GnutellaMessage.RouteReset;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of a Gnutella servent. Depending on its configuration, it is a servent of protocol 0.4, or an
 * ultrapeer or leaf of protocol 0.6. The package documentation describes the routing.
 */
public final class GnutellaMachine
        implements Machine<
                OverlayInput<GnutellaMessage, GnutellaCommand>, OverlayOutput<GnutellaMessage, GnutellaEvent>> {
    /** The route of a GUID that this servent originated. */
    private static final int SELF = -1;

    /** The properties of the local servent that may change while it runs. */
    public interface Self {
        /** Returns the address at which the servent serves files. */
        Endpoint address();

        /** Returns whether the servent cannot accept connections, so that downloaders must send a Push. */
        default boolean firewalled() {
            return false;
        }

        /**
         * Returns whether the servent uses dynamic querying, as modern ultrapeers do, instead of querying all
         * neighbours at once.
         */
        default boolean asksInTurn() {
            return false;
        }

        /** Returns whether successive responses to Pings use the cached Pongs of different neighbours, so that all neighbours become known. */
        default boolean rotatesPongs() {
            return false;
        }
    }

    private final GnutellaConfig config;
    private final Guid servent;
    private final Self self;
    private final Library library;
    private final NeighbourTable peers;
    private final GuidRoutes pings;
    private final GuidRoutes queries;
    private final GuidRoutes servents;
    private final UltrapeerRouting tiers;
    private boolean begun;
    private long pingAtNs;
    private int duplicates;
    private int unrouted;
    private int rejected;

    /**
     * Creates a servent with a fixed address.
     *
     * @param servent the servent id, to which Push messages are addressed
     * @param address the address at which it serves files
     * @param neighbours the protocol 0.4 peers whose links are up from the start
     */
    public GnutellaMachine(GnutellaConfig config, Guid servent, Endpoint address, Library library, int... neighbours) {
        this(config, servent, () -> address, library, neighbours);
    }

    /** Creates a servent whose address and firewall status may change while it runs. */
    public GnutellaMachine(GnutellaConfig config, Guid servent, Self self, Library library, int... neighbours) {
        this.config = config;
        this.servent = servent;
        this.self = self;
        this.library = library;
        peers = new NeighbourTable(config, neighbours);
        long ageNs = config.routeAge().toNanos();
        pings = new GuidRoutes(config.routesMax(), ageNs);
        queries = new GuidRoutes(config.routesMax(), ageNs);
        servents = new GuidRoutes(config.routesMax(), ageNs);
        tiers = new UltrapeerRouting(config, self, library, peers);
        pingAtNs = config.pingEvery().isZero() ? Env.NEVER : config.pingEvery().toNanos();
    }

    /** Returns the number of messages dropped as duplicates. */
    public int duplicates() {
        return duplicates;
    }

    /** Returns the number of responses and Push messages dropped for lack of a route. */
    public int unrouted() {
        return unrouted;
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns the number of remembered Query and Ping GUIDs. */
    int routes() {
        return pings.size() + queries.size();
    }

    @Override
    public long deadlineNs() {
        return Math.min(pingAtNs, tiers.deadlineNs());
    }

    @Override
    public void handle(
            OverlayInput<GnutellaMessage, GnutellaCommand> input,
            Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (!begun) {
            begin(env);
        }
        switch (input) {
            case OverlayInput.Received<GnutellaMessage, GnutellaCommand> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<GnutellaMessage, GnutellaCommand> in -> command(in.command(), env);
            case OverlayInput.LinkUp<GnutellaMessage, GnutellaCommand> in -> peers.add(in.peer());
            case OverlayInput.LinkDown<GnutellaMessage, GnutellaCommand> in -> {
                peers.remove(in.peer());
                tiers.removePeer(in.peer());
            }
            case OverlayInput.Tick<GnutellaMessage, GnutellaCommand> in -> tick(env);
        }
    }

    private void begin(Env<?> env) {
        begun = true;
        long secret = env.random().nextLong();
        pings.salt(secret);
        queries.salt(secret);
        servents.salt(secret);
    }

    private void tick(Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (env.nowNs() >= pingAtNs) {
            pingAtNs = env.nowNs() + config.pingEvery().toNanos();
            discover(Guid.random(env.random()), config.ttl(), env);
        }
        tiers.tick(env, pings);
    }

    private void command(GnutellaCommand command, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        switch (command) {
            case GnutellaCommand.Search c -> search(c.guid(), c.text(), env);
            case GnutellaCommand.Discover c -> discover(c.guid(), Math.clamp(c.ttl(), 1, config.ttl()), env);
            case GnutellaCommand.AskPush c ->
                forwardPush(
                        new Push(c.guid(), config.hopsMax(), 0, c.servent(), c.index(), c.address(), Bytes.EMPTY),
                        SELF,
                        env);
            case GnutellaCommand.Meet c -> {
                if (peers.addWithRole(c.peer(), c.role())) {
                    tiers.onNeighbourAdded(c.peer(), c.role(), env);
                }
            }
        }
    }

    private void search(Guid guid, Bytes text, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (text.length() > GnutellaCodec.QUERY_TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("the text of a query must be at most "
                    + GnutellaCodec.QUERY_TEXT_BYTES_MAX + " bytes, not " + text.length());
        }
        if (queries.add(guid, SELF, env.nowNs())) {
            int flags = config.role() == Role.SERVENT ? 0 : Query.FLAGS;
            forwardQuery(new Query(guid, config.ttl(), 0, flags, text, Bytes.EMPTY), SELF, env);
        }
    }

    private void discover(Guid guid, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (pings.add(guid, SELF, env.nowNs())) {
            broadcastExcept(SELF, new Ping(guid, ttl, 0, Bytes.EMPTY), env);
        }
    }

    private void received(
            int from, GnutellaMessage message, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        int ttl = Math.min(message.ttl(), config.hopsMax() - message.hops());
        boolean toAll = message instanceof Ping || message instanceof Query;
        if (ttl < 1 || (toAll && message.ttl() > config.ttlAcceptedMax())) {
            rejected++;
            return;
        }
        switch (message) {
            case Ping m -> ping(from, m, ttl, env);
            case Pong m -> pong(from, m, ttl, env);
            case Query m -> query(from, m, ttl, env);
            case QueryHit m -> hit(from, m, ttl, env);
            case Push m -> push(from, m, ttl, env);
            case Bye m -> peers.remove(from);
            case RouteReset m -> routeTable(from, m, env);
            case RoutePatch m -> routeTable(from, m, env);
            case Other m -> {}
        }
    }

    private void ping(int from, Ping ping, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (config.role() != Role.SERVENT) {
            tiers.onPing(from, ping, env);
            return;
        }
        if (!pings.add(ping.guid(), from, env.nowNs())) {
            duplicates++;
            return;
        }
        int back = Math.min(config.hopsMax(), ping.hops() + 1);
        env.out(new OverlayOutput.Send<>(
                from,
                new Pong(ping.guid(), back, 0, self.address(), library.files(), library.kilobytes(), Bytes.EMPTY)));
        if (ttl > 1) {
            broadcastExcept(from, ping.over(ttl - 1, ping.hops() + 1), env);
        }
    }

    private void pong(int from, Pong pong, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        tiers.onPong(from, pong);
        int to = pings.find(pong.guid(), env.nowNs());
        if (to == SELF) {
            env.out(new OverlayOutput.Notify<>(new GnutellaEvent.PeerFound(
                    pong.guid(), pong.address(), pong.files(), pong.kilobytes(), pong.hops() + 1)));
        } else {
            routeResponse(from, to, pong, ttl, env);
        }
    }

    private void query(int from, Query query, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (query.text().length() > GnutellaCodec.QUERY_TEXT_BYTES_MAX) {
            rejected++;
            return;
        }
        if (!queries.add(query.guid(), from, env.nowNs())) {
            duplicates++;
            return;
        }
        List<Result> found = library.find(query.text(), query.extensions(), config.resultsMax());
        env.out(new OverlayOutput.Notify<>(new GnutellaEvent.Asked(query, found.size())));
        if (!found.isEmpty()) {
            sendHits(from, query, found, env);
        }
        // The ultrapeer originates a leaf's query, so the hop from the leaf does not count.
        if (config.role() == Role.ULTRAPEER && peers.isLeaf(from)) {
            forwardQuery(query.over(config.ttl(), 0), from, env);
        } else if (config.role() != Role.LEAF) {
            forwardQuery(query.over(ttl - 1, query.hops() + 1), from, env);
        }
    }

    private void sendHits(
            int from, Query query, List<Result> found, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        // Allow one extra hop, because the hop count of a leaf's query starts at its ultrapeer.
        int back = Math.min(config.hopsMax(), query.hops() + 2);
        List<Result> part = new ArrayList<>();
        int bytes = 0;
        for (Result result : found) {
            int size = GnutellaCodec.sizeOf(result);
            if (!part.isEmpty() && bytes + size > HIT_BYTES_MAX) {
                env.out(new OverlayOutput.Send<>(from, hit(query, back, part)));
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(result);
            bytes += size;
        }
        env.out(new OverlayOutput.Send<>(from, hit(query, back, part)));
    }

    private QueryHit hit(Query query, int ttl, List<Result> results) {
        return new QueryHit(query.guid(), ttl, 0, self.address(), SPEED_KBPS, List.copyOf(results), vendor(), servent);
    }

    /**
     * The maximum size of the results in one QueryHit. Further results go into further messages, because servents of
     * that era close the connection on messages above 4 KiB.
     */
    private static final int HIT_BYTES_MAX = 4_000;

    /** The speed that 0.4 servents on a modem reported. */
    private static final long SPEED_KBPS = 56;

    /** Starling's vendor code, followed by flags that are all marked as not meaningful. */
    private static final Bytes VENDOR = Bytes.concat(Bytes.utf8("STAR"), Bytes.of((byte) 2, (byte) 0, (byte) 0));

    /** Starling's vendor code with the push flag set. */
    private static final Bytes VENDOR_FIREWALLED =
            Bytes.concat(Bytes.utf8("STAR"), Bytes.of((byte) 2, (byte) 1, (byte) 1));

    private Bytes vendor() {
        if (config.role() == Role.SERVENT) {
            return Bytes.EMPTY;
        }
        return self.firewalled() ? VENDOR_FIREWALLED : VENDOR;
    }

    /**
     * Forwards a query to the neighbours that should receive it. In protocol 0.4, these are all neighbours except the
     * sender.
     */
    private void forwardQuery(Query query, int from, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (config.role() != Role.SERVENT) {
            tiers.forwardQuery(query, from, env);
        } else if (query.ttl() > 0) {
            broadcastExcept(from, query, env);
        }
    }

    private void hit(int from, QueryHit hit, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        int to = queries.find(hit.guid(), env.nowNs());
        if (to == GuidRoutes.NONE) {
            unrouted++;
            return;
        }
        servents.put(hit.servent(), from, env.nowNs());
        tiers.onQueryHit(hit);
        if (to == SELF) {
            env.out(new OverlayOutput.Notify<>(new GnutellaEvent.Hit(hit)));
        } else {
            routeResponse(from, to, hit, ttl, env);
        }
    }

    private void push(int from, Push push, int ttl, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (push.servent().equals(servent)) {
            env.out(new OverlayOutput.Notify<>(new GnutellaEvent.PushAsked(push.index(), push.address())));
        } else if (ttl > 1) {
            forwardPush(push.over(ttl - 1, push.hops() + 1), from, env);
        }
    }

    private void forwardPush(Push push, int from, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        int to = servents.find(push.servent(), env.nowNs());
        if (to == GuidRoutes.NONE || to == from || !peers.contains(to)) {
            unrouted++;
            return;
        }
        env.out(new OverlayOutput.Send<>(to, push));
    }

    private void routeTable(
            int from, GnutellaMessage message, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        String broken = tiers.onRouteTableMessage(from, message);
        if (broken != null) {
            rejected++;
            peers.remove(from);
            env.out(new OverlayOutput.Notify<>(new GnutellaEvent.Broken(from, broken)));
        }
    }

    /** Routes a response to the neighbour from which its request came. */
    private void routeResponse(
            int from,
            int to,
            GnutellaMessage answer,
            int ttl,
            Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        if (to == GuidRoutes.NONE || to == from || !peers.contains(to)) {
            unrouted++;
        } else if (ttl > 1) {
            env.out(new OverlayOutput.Send<>(to, answer.over(ttl - 1, answer.hops() + 1)));
        }
    }

    private void broadcastExcept(
            int except, GnutellaMessage message, Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
        for (int i = 0; i < peers.size(); i++) {
            int peer = peers.at(i);
            if (peer != except) {
                env.out(new OverlayOutput.Send<>(peer, message));
            }
        }
    }
}
