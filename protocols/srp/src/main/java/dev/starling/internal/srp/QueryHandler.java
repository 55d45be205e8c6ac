package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.body.BodyType;
import dev.starling.internal.srp.body.DecimalField;
import dev.starling.internal.srp.body.SrpBodies;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.StrictGroupCipher.Kind;
import dev.starling.internal.srp.group.StrictGroupCipher.SignedContent;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles QUERY packets (§10). A query is multicast, and its responses return along the reverse path, for which each
 * hop remembers the sender. The reference implementation multicasts responses instead.
 */
final class QueryHandler {
    private static final Bytes QUESTION = Bytes.utf8("1");
    private static final Bytes ANSWER = Bytes.utf8("2");
    private static final int ID_LENGTH = 32;
    private static final int ROUTES_OWN_MAX = 1024;

    /** The time for which responses to a query of this peer are accepted. */
    private static final long LOCAL_QUERY_EXPIRY_NS = 60 * SECOND;

    /** The next hop for the responses to a query. */
    private record Route(Endpoint to, int socket) {}

    /**
     * A local query: either the application's, or a fetch of one packet.
     *
     * @param keys the group of an application's query, or null for a fetch
     */
    private record LocalQuery(long token, @Nullable ClusterKeys keys) {}

    /** The callback for packets that arrive in response to a fetch. */
    interface FetchListener {
        void packet(SrpPacket packet, Endpoint from);
    }

    private final SrpContext context;
    private final Multicast multicast;
    private final FetchListener fetched;
    private final ExpiringMap<Bytes, Route> routes;
    private final ExpiringMap<Bytes, LocalQuery> localQueries = new ExpiringMap<>(ROUTES_OWN_MAX);
    private final FragmentReassembler reassembler;

    QueryHandler(SrpContext context, Multicast multicast, FetchListener fetched) {
        this.context = context;
        this.multicast = multicast;
        this.fetched = fetched;
        routes = new ExpiringMap<>(context.config.limits().routeEntries());
        reassembler = new FragmentReassembler(
                context.config.limits().openCompositions(),
                context.config.limits().fragments(),
                max -> context.reached(SrpLimit.REASSEMBLY, max));
    }

    static int bytesMax(ClusterKeys keys) {
        return keys.isStrict() ? SealedQuery.PLAINTEXT_MAX : SrpPacket.MESSAGE_MAX;
    }

    /** Multicasts an application query. */
    void query(SrpCommand.Query command) {
        int bytes = command.json().length();
        int most = bytesMax(command.keys());
        if (bytes > most) {
            String reason = "a query must have at most " + most + " bytes, not " + bytes;
            context.emit(new SrpEvent.Failed(command.token(), reason));
            return;
        }
        Bytes queryId = context.randomBytes(ID_LENGTH);
        StrictGroup strict = strictGroup(command.keys());
        localQueries.put(
                queryId, new LocalQuery(command.token(), command.keys()), context.now() + LOCAL_QUERY_EXPIRY_NS);
        Bytes body = strict == null
                ? command.json()
                : SealedQuery.write(strict.sealForQuery(context, Kind.QUERY, queryId, command.json()));
        SrpPacket packet = queryPacket(queryId, body)
                .clusterId(command.keys().clusterId())
                .subclusterId(command.keys().subclusterId())
                .build();
        context.seenPackets.remember(
                packet.packetId(), context.now() + context.config.timers().keepalive());
        multicast.send(packet, List.of(), List.of());
    }

    /** Requests one packet from one neighbour. */
    void fetch(KnownPeer peer, Bytes packetId) {
        Bytes queryId = context.randomBytes(ID_LENGTH);
        localQueries.put(queryId, new LocalQuery(0, null), context.now() + LOCAL_QUERY_EXPIRY_NS);
        Bytes json = Bytes.utf8("{\"packetId\":\"" + packetId.hex() + "\"}");
        SrpPacket packet = queryPacket(queryId, json).hops(SrpContext.HOPS_MAX).build();
        context.send(peer, packet, SendClass.CONTROL);
    }

    private SrpPacket.Builder queryPacket(Bytes queryId, Bytes json) {
        Bytes salt = context.salt();
        return SrpPacket.of(SrpType.QUERY)
                .previousId(salt)
                .message(json)
                .packetId(PacketIds.control(salt, json, SrpPacket.UNSET))
                .usr1(DecimalField.of(context.epochMs()))
                .usr3(queryId)
                .usr4(QUESTION);
    }

    void onQuery(int socket, Endpoint from, SrpPacket packet) {
        KnownPeer sender = context.peers.at(from);
        if (sender == null || !sender.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "query");
            return;
        }
        if (packet.usr3().length() != ID_LENGTH) {
            context.reject(SrpRejection.BAD_BODY, "query id");
            return;
        }
        if (packet.usr4().equals(ANSWER)) {
            onResponse(from, packet);
        } else if (packet.usr4().equals(QUESTION)) {
            onRequest(socket, from, packet);
        } else {
            context.reject(SrpRejection.BAD_BODY, "neither question nor answer");
        }
    }

    private void onRequest(int socket, Endpoint from, SrpPacket packet) {
        Long asked = DecimalField.parse(packet.usr1());
        long age = context.config.timers().queryAge() / 1_000_000;
        if (asked == null || asked < context.epochMsOf(from) - age) {
            context.reject(SrpRejection.STALE, "question");
            return;
        }
        if (!(SrpBodies.parse(BodyType.QUERY, packet.message()) instanceof SrpBodies.Parsed.Ok(SrpBody body))
                || !(body instanceof SrpBody.QueryRequest question)) {
            context.reject(SrpRejection.BAD_BODY, "question");
            return;
        }
        if (localQueries.get(packet.usr3(), context.now()) != null
                || routes.get(packet.usr3(), context.now()) != null) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        if (routes.size() >= context.config.limits().routeEntries()) {
            routes.expire(context.now());
        }
        routes.put(
                packet.usr3(),
                new Route(from, socket),
                context.now() + context.config.timers().keepalive());
        Bytes wanted = question.packetId();
        SrpPacket cached = wanted == null ? null : context.cache.forSending(wanted, context.now());
        if (cached != null && !context.rotations.holdsCached(cached)) {
            // Send a copy, so that the cached packet retains its type (§10 S).
            context.send(
                    from,
                    socket,
                    cached.with()
                            .type(SrpType.QUERY)
                            .usr3(packet.usr3())
                            .usr4(ANSWER)
                            .build(),
                    SendClass.STREAM);
            return;
        }
        if (wanted == null) {
            ask(packet);
        }
        if (packet.hops() < SrpContext.HOPS_MAX) {
            multicast.send(packet, List.of(from), List.of());
        }
    }

    /** Passes a query to the application. In a strict group it must be a member's, and not a replay. */
    private void ask(SrpPacket packet) {
        Bytes queryId = packet.usr3();
        if (!(context.groups.get(packet) instanceof StrictGroup strict)) {
            context.emit(new SrpEvent.Asked(
                    queryId, packet.clusterId(), packet.subclusterId(), /* verified= */ false, packet.message()));
            return;
        }
        SignedContent signed = open(strict, Kind.QUERY, queryId, SealedQuery.read(packet.message()));
        // A query that has seemed expired is not retried, because its route is gone by then.
        if (signed != null && strict.admit(context, signed, () -> {})) {
            Bytes json = signed.content().payload();
            context.emit(
                    new SrpEvent.Asked(queryId, packet.clusterId(), packet.subclusterId(), /* verified= */ true, json));
        }
    }

    /** Opens a member's message for the given query. Returns null and counts a rejection for anything else. */
    private @Nullable SignedContent open(StrictGroup strict, Kind kind, Bytes queryId, @Nullable Bytes sealed) {
        SignedContent signed = sealed == null ? null : strict.open(kind, sealed);
        if (signed == null || !signed.content().about().equals(queryId)) {
            context.reject(SrpRejection.UNSEALABLE, "query");
            return null;
        }
        return signed;
    }

    private @Nullable StrictGroup strictGroup(ClusterKeys keys) {
        return keys.isStrict() && context.groups.of(keys) instanceof StrictGroup strict ? strict : null;
    }

    /** Sends the application's response along the reverse path of the query. */
    void respond(SrpCommand.Answer command) {
        Route route = routes.get(command.queryId(), context.now());
        if (route == null) {
            context.reject(SrpRejection.STALE, "answer without route");
            return;
        }
        SrpPacket template =
                SrpPacket.of(SrpType.QUERY).usr3(command.queryId()).usr4(ANSWER).build();
        StrictGroup strict = strictGroup(command.keys());
        Bytes message = strict == null
                ? command.message()
                : strict.sealForQuery(context, Kind.RESPONSE, command.queryId(), command.message());
        for (SrpPacket packet :
                Fragments.split(template, message, context.epochMs(), Fragments.distinctMeta(message))) {
            context.send(route.to(), route.socket(), packet, SendClass.STREAM);
        }
    }

    private void onResponse(Endpoint from, SrpPacket packet) {
        LocalQuery local = localQueries.get(packet.usr3(), context.now());
        if (local != null && local.keys() == null) {
            localQueries.remove(packet.usr3(), context.now());
            fetched.packet(
                    packet.with()
                            .type(SrpType.PUBLISH)
                            .usr3(SrpPacket.UNSET)
                            .usr4(SrpPacket.UNSET)
                            .build(),
                    from);
            return;
        }
        Bytes seen = Bytes.concat(packet.usr3(), packet.packetId());
        if (context.seenPackets.contains(seen, context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        context.seenPackets.remember(
                seen, context.now() + context.config.timers().keepalive());
        if (local != null) {
            // On a slow path, a long response can outlast the query's timeout, so each fragment extends it.
            localQueries.extend(packet.usr3(), context.now() + SrpTiming.FRAGMENT_GAP_NS, context.now());
            deliver(local, from, packet);
            return;
        }
        forward(packet);
    }

    private void forward(SrpPacket packet) {
        Route route = routes.get(packet.usr3(), context.now());
        if (route == null) {
            context.reject(SrpRejection.UNSOLICITED, "answer");
            return;
        }
        if (packet.hops() >= SrpContext.HOPS_MAX) {
            context.reject(SrpRejection.HOPS);
            return;
        }
        routes.extend(packet.usr3(), context.now() + SrpTiming.FRAGMENT_GAP_NS, context.now());
        context.send(
                route.to(),
                route.socket(),
                packet.with().hops(packet.hops() + 1).build(),
                SendClass.STREAM);
    }

    private void deliver(LocalQuery local, Endpoint from, SrpPacket packet) {
        Bytes message = packet.index() < 0 ? packet.message() : compose(packet);
        if (message == null) {
            return;
        }
        StrictGroup strict = strictGroup(Objects.requireNonNull(local.keys()));
        if (strict == null) {
            context.emit(new SrpEvent.Answered(local.token(), from, message));
            return;
        }
        SignedContent signed = open(strict, Kind.RESPONSE, packet.usr3(), message);
        if (signed != null && strict.admitOnce(context, signed)) {
            context.emit(
                    new SrpEvent.Answered(local.token(), from, signed.content().payload()));
        }
    }

    private @Nullable Bytes compose(SrpPacket packet) {
        try {
            FragmentReassembler.Reassembled whole = reassembler.add(packet, packet.usr3(), context.now());
            return whole == null ? null : whole.message();
        } catch (FragmentReassembler.ReassemblyException e) {
            context.reject(SrpRejection.BAD_COMPOSITION, String.valueOf(e.getMessage()));
            return null;
        }
    }

    void reset() {
        routes.clear();
    }
}
