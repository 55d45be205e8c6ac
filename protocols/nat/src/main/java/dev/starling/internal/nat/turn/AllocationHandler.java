package dev.starling.internal.nat.turn;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.AllowList;
import dev.starling.config.Refusal;
import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.util.FairEviction;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles the authenticated TURN requests Allocate, Refresh, CreatePermission and ChannelBind (RFC 8656 §7 to §12), and
 * owns the allocations.
 */
final class AllocationHandler {
    private static final int SECONDS_DEFAULT = 600;
    private static final long RESERVED_NS = 30 * SECOND;
    private static final int TOKEN_BYTES = 8;
    private static final int FAMILY_4 = 1;
    private static final int FAMILY_6 = 2;

    /** The supported comprehension-required attributes. */
    private static final Set<Integer> KNOWN = Set.of(
            StunAttribute.USERNAME,
            StunAttribute.REALM,
            StunAttribute.NONCE,
            StunAttribute.CHANNEL_NUMBER,
            StunAttribute.LIFETIME,
            StunAttribute.XOR_PEER_ADDRESS,
            StunAttribute.DATA,
            StunAttribute.REQUESTED_ADDRESS_FAMILY,
            StunAttribute.EVEN_PORT,
            StunAttribute.REQUESTED_TRANSPORT,
            StunAttribute.RESERVATION_TOKEN);

    private TurnLimits limits;
    private final Refusals refusals;
    private final PeerAddressFilter peerFilter;
    private final RelaySockets sockets = new RelaySockets();
    private final ExpiringMap<FiveTuple, Allocation> byClient;
    private final Map<Integer, Allocation> bySocket = new HashMap<>();
    private final Map<Endpoint, Allocation> byRelayed = new HashMap<>();
    /** The clients whose relay sockets are being opened, with the Allocate request of each. */
    private final Map<FiveTuple, PendingAllocation> opening = new HashMap<>();
    /** The reserved second sockets of port pairs, by reservation token. */
    private final ExpiringMap<Bytes, Reserved> reserved;

    private final Map<Authenticator.User, Integer> socketsByUser = new HashMap<>();

    /**
     * A reserved socket.
     *
     * @param user the user whose quota it counts against until it is claimed
     */
    private record Reserved(RelaySockets.RelayPort relayPort, Authenticator.User user) {}

    /**
     * One socket that counts towards the limit on allocations.
     *
     * @param release frees the socket; it is null while the socket is being opened
     */
    private record Slot(
            IpAddress client, long usedNs, @Nullable Runnable release) {
        static Slot opening(IpAddress client) {
            return new Slot(client, Long.MAX_VALUE, null);
        }

        /** Returns the unit that counts as one address, which for IPv6 is the /64 prefix. */
        IpAddress holder() {
            return client.v4() ? client : client.prefix();
        }
    }

    AllocationHandler(TurnLimits limits, PeerAddressFilter peerFilter, Refusals refusals) {
        this.limits = limits;
        this.refusals = refusals;
        this.peerFilter = peerFilter;
        // allocate() enforces the limit on their sizes, which can change.
        byClient = new ExpiringMap<>(Integer.MAX_VALUE);
        reserved = new ExpiringMap<>(Integer.MAX_VALUE);
    }

    void limits(TurnLimits value) {
        limits = value;
    }

    /** Deletes the allocations of the clients that an allow-list excludes. */
    void revoke(AllowList allowed, Predicate<String> accounts, Env<? super DatagramOutput<Void>> env) {
        for (Allocation allocation : List.copyOf(bySocket.values())) {
            IpAddress client = allocation.client.endpoint().ip();
            if (!allowed.allows(client) || !accounts.test(allocation.user.account())) {
                refusals.add("allocation", Refusal.REVOKED, client);
                end(allocation, env);
            }
        }
    }

    @Nullable
    Allocation of(FiveTuple client, long nowNs) {
        return byClient.get(client, nowNs);
    }

    @Nullable
    Allocation ofRelayedAddress(Endpoint relayed) {
        return byRelayed.get(relayed);
    }

    @Nullable
    Allocation ofRelaySocket(int socket) {
        return bySocket.get(socket);
    }

    int size() {
        return bySocket.size();
    }

    /** Responds to a request. Returns false if the response was an error. */
    boolean handle(ResponseWriter reply, Authenticator.User user, Env<? super DatagramOutput<Void>> env) {
        StunMessage request = reply.request();
        List<Integer> unknown = request.unknown(KNOWN);
        if (!unknown.isEmpty()) {
            return reject(reply, env, 420, "Unknown Attribute", StunAttribute.unknown(unknown));
        }
        Allocation existing = byClient.get(reply.client(), env.nowNs());
        if (request.method() == TurnCodec.ALLOCATE) {
            return allocate(reply, user, existing, env);
        }
        if (existing == null) {
            boolean deletes = request.method() == TurnCodec.REFRESH
                    && request.number(StunAttribute.LIFETIME).equals(Optional.of(0));
            return deletes
                    ? succeed(reply, env, StunAttribute.number(StunAttribute.LIFETIME, 0))
                    : reject(reply, env, 437, "Allocation Mismatch");
        }
        if (!existing.user.account().equals(user.account())) {
            return reject(reply, env, 441, "Wrong Credentials");
        }
        return switch (request.method()) {
            case TurnCodec.REFRESH -> refresh(reply, existing, env);
            case TurnCodec.CREATE_PERMISSION -> permit(reply, existing, env);
            case TurnCodec.CHANNEL_BIND -> bind(reply, existing, env);
            default -> reject(reply, env, 400, "Bad Request");
        };
    }

    private boolean allocate(
            ResponseWriter reply,
            Authenticator.User user,
            @Nullable Allocation existing,
            Env<? super DatagramOutput<Void>> env) {
        StunMessage request = reply.request();
        if (existing != null) {
            return existing.transaction.equals(request.transaction())
                    ? succeed(reply, env, allocationAttributes(existing, reply, lifetimeSeconds(reply)))
                    : reject(reply, env, 437, "Allocation Mismatch");
        }
        PendingAllocation before = opening.get(reply.client());
        if (before != null) {
            // A retransmission while the socket is being opened needs no response, because one will follow.
            return before.reply.request().transaction().equals(request.transaction())
                    || reject(reply, env, 437, "Allocation Mismatch");
        }
        Optional<Integer> transport = request.number(StunAttribute.REQUESTED_TRANSPORT);
        Optional<Bytes> token = request.value(StunAttribute.RESERVATION_TOKEN);
        Optional<Bytes> even = request.value(StunAttribute.EVEN_PORT);
        Optional<Integer> family = request.number(StunAttribute.REQUESTED_ADDRESS_FAMILY);
        if (transport.isEmpty()
                || (token.isPresent() && (even.isPresent() || family.isPresent()))
                || isWrongSecondFamily(request)) {
            return reject(reply, env, 400, "Bad Request");
        }
        if ((transport.get() & 0xff << 24) != TurnCodec.UDP) {
            return reject(reply, env, 442, "Unsupported Transport Protocol");
        }
        if (family.map(value -> value >>> 24).filter(value -> value != family()).isPresent()) {
            return reject(reply, env, 440, "Address Family not Supported");
        }
        Reserved reservation =
                token.map(value -> reserved.get(value, env.nowNs())).orElse(null);
        int more = reservation != null && reservation.user().equals(user) ? 0 : count(port(even));
        if (socketsByUser.getOrDefault(user, 0) + more > limits.allocationsPerUser()) {
            refusals.add("allocation", Refusal.QUOTA, user.from());
            return reject(reply, env, 486, "Allocation Quota Reached");
        }
        if (token.isPresent()) {
            if (reservation == null) {
                return rejectAsFull("reservation", reply, env);
            }
            reserved.remove(token.get(), env.nowNs());
            releaseQuota(reservation.user(), 1);
            return createAllocation(reply, user, reservation.relayPort(), env);
        }
        if (!makeRoom(user.from(), more, env)) {
            return rejectAsFull("allocation", reply, env);
        }
        PendingAllocation pending = new PendingAllocation(reply, user, more);
        opening.put(reply.client(), pending);
        socketsByUser.merge(user, more, Integer::sum);
        sockets.find(port(even), pending, env);
        return true;
    }

    /**
     * Returns whether a client can have more sockets. A full server takes them from the address that holds the most
     * (ADR 76), and evicts nothing unless the whole request then fits.
     */
    private boolean makeRoom(IpAddress client, int count, Env<? super DatagramOutput<Void>> env) {
        int used = bySocket.size()
                + reserved.size()
                + opening.values().stream().mapToInt(pending -> pending.count).sum();
        if (used + count <= limits.allocations()) {
            return true;
        }
        if (used > limits.allocations()) {
            // The limit has been lowered, so an eviction would not free a slot.
            return false;
        }
        List<Slot> slots = slots(env);
        Slot wanted = Slot.opening(client);
        List<Runnable> evictions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (slots.size() >= limits.allocations()) {
                Slot victim = FairEviction.victim(
                                slots, Slot::holder, wanted.holder(), Comparator.comparingLong(Slot::usedNs))
                        .orElse(wanted);
                Runnable release = victim.release();
                if (release == null) {
                    return false;
                }
                slots.remove(victim);
                evictions.add(release);
                evictions.add(() -> refusals.add("eviction", Refusal.FULL, victim.client()));
            }
            slots.add(wanted);
        }
        evictions.forEach(Runnable::run);
        return true;
    }

    /** Lists the sockets. A reserved one has never been used, so it is evicted before an allocation. */
    private List<Slot> slots(Env<? super DatagramOutput<Void>> env) {
        List<Slot> slots = new ArrayList<>();
        for (Allocation allocation : bySocket.values()) {
            slots.add(new Slot(allocation.user.from(), allocation.usedNs, () -> end(allocation, env)));
        }
        reserved.forEach(
                env.nowNs(),
                (token, reservation) -> slots.add(new Slot(reservation.user().from(), Long.MIN_VALUE, () -> {
                    reserved.remove(token, env.nowNs());
                    delete(reservation, env);
                })));
        for (PendingAllocation pending : opening.values()) {
            slots.addAll(Collections.nCopies(pending.count, Slot.opening(pending.user.from())));
        }
        return slots;
    }

    /**
     * Returns whether ADDITIONAL-ADDRESS-FAMILY is invalid. It may only request IPv6, and not together with other
     * address options (§7.2, steps 5 to 9).
     */
    private static boolean isWrongSecondFamily(StunMessage request) {
        return request.value(StunAttribute.ADDITIONAL_ADDRESS_FAMILY).isPresent()
                && (request.number(StunAttribute.ADDITIONAL_ADDRESS_FAMILY).orElse(0) >>> 24 != FAMILY_6
                        || request.value(StunAttribute.RESERVATION_TOKEN).isPresent()
                        || request.value(StunAttribute.REQUESTED_ADDRESS_FAMILY).isPresent()
                        || port(request.value(StunAttribute.EVEN_PORT)) == RelaySockets.PortRequirement.PAIR);
    }

    /** Completes an Allocate request once its sockets have been opened or have failed. */
    private final class PendingAllocation implements RelaySockets.Callback {
        private final ResponseWriter reply;
        private final Authenticator.User user;
        private final int count;

        PendingAllocation(ResponseWriter reply, Authenticator.User user, int count) {
            this.count = count;
            this.reply = reply;
            this.user = user;
        }

        @Override
        public void onOpened(RelaySockets.RelayPort relayPort, Env<? super DatagramOutput<Void>> env) {
            finish();
            createAllocation(reply, user, relayPort, env);
        }

        @Override
        public void onUnavailable(Env<? super DatagramOutput<Void>> env) {
            finish();
            rejectAsFull("socket", reply, env);
        }

        private void finish() {
            opening.remove(reply.client());
            releaseQuota(user, count);
        }
    }

    private static RelaySockets.PortRequirement port(Optional<Bytes> even) {
        boolean pair =
                even.filter(value -> value.length() > 0 && value.at(0) < 0).isPresent();
        return pair
                ? RelaySockets.PortRequirement.PAIR
                : even.isPresent() ? RelaySockets.PortRequirement.EVEN : RelaySockets.PortRequirement.ANY;
    }

    private static int count(RelaySockets.PortRequirement port) {
        return port == RelaySockets.PortRequirement.PAIR ? 2 : 1;
    }

    private int family() {
        return peerFilter.relayAddress().v4() ? FAMILY_4 : FAMILY_6;
    }

    private boolean createAllocation(
            ResponseWriter reply,
            Authenticator.User user,
            RelaySockets.RelayPort relayPort,
            Env<? super DatagramOutput<Void>> env) {
        if (sockets.isBroken(relayPort.socket())) {
            sockets.close(relayPort.socket(), env);
            if (relayPort.isPair()) {
                sockets.close(relayPort.next(), env);
            }
            return rejectAsFull("socket", reply, env);
        }
        Endpoint relayed =
                new Endpoint(peerFilter.relayAddress(), relayPort.local().port());
        Allocation allocation = new Allocation(
                reply.client(), user, reply.request().transaction(), relayPort.socket(), relayed, limits.peers());
        int seconds = lifetimeSeconds(reply);
        byClient.put(reply.client(), allocation, env.nowNs() + seconds * SECOND);
        bySocket.put(relayPort.socket(), allocation);
        byRelayed.put(relayed, allocation);
        socketsByUser.merge(user, relayPort.isPair() ? 2 : 1, Integer::sum);
        Optional<Bytes> token = Optional.empty();
        if (relayPort.isPair()) {
            byte[] random = new byte[TOKEN_BYTES];
            env.random().nextBytes(random);
            token = Optional.of(Bytes.wrap(random));
            RelaySockets.RelayPort next = new RelaySockets.RelayPort(
                    relayPort.next(), new Endpoint(relayPort.local().ip(), relayed.port() + 1), -1);
            reserved.put(token.get(), new Reserved(next, user), env.nowNs() + RESERVED_NS);
        }
        allocation.token = token;
        allocation.sinceMs = env.epochMs();
        allocation.usedNs = env.nowNs();
        return succeed(reply, env, allocationAttributes(allocation, reply, seconds));
    }

    private static List<StunAttribute> allocationAttributes(Allocation allocation, ResponseWriter reply, int seconds) {
        Bytes transaction = reply.request().transaction();
        List<StunAttribute> all = new ArrayList<>();
        all.add(StunAttribute.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS, allocation.relayed, transaction));
        all.add(StunAttribute.number(StunAttribute.LIFETIME, seconds));
        if (reply.request().value(StunAttribute.ADDITIONAL_ADDRESS_FAMILY).isPresent()) {
            // The attribute holds the unavailable family, and error 440 as class and number (§18.12).
            int missing = allocation.relayed.ip().v4() ? FAMILY_6 : FAMILY_4;
            all.add(StunAttribute.number(StunAttribute.ADDRESS_ERROR_CODE, missing << 24 | 4 << 8 | 40));
        }
        allocation.token.ifPresent(value -> all.add(new StunAttribute(StunAttribute.RESERVATION_TOKEN, value)));
        all.add(StunAttribute.xorAddress(
                StunAttribute.XOR_MAPPED_ADDRESS, reply.client().endpoint(), transaction));
        return all;
    }

    private boolean refresh(ResponseWriter reply, Allocation existing, Env<? super DatagramOutput<Void>> env) {
        Optional<Integer> family = reply.request().number(StunAttribute.REQUESTED_ADDRESS_FAMILY);
        if (family.map(value -> value >>> 24).filter(value -> value != family()).isPresent()) {
            return reject(reply, env, 443, "Peer Address Family Mismatch");
        }
        int seconds =
                reply.request().number(StunAttribute.LIFETIME).equals(Optional.of(0)) ? 0 : lifetimeSeconds(reply);
        if (seconds == 0) {
            end(existing, env);
        } else {
            byClient.put(existing.client, existing, env.nowNs() + seconds * SECOND);
        }
        return succeed(reply, env, StunAttribute.number(StunAttribute.LIFETIME, seconds));
    }

    /** Returns the lifetime to grant: the requested one, raised to the default (§7.2) and capped at the limit. */
    private int lifetimeSeconds(ResponseWriter reply) {
        long requested = Integer.toUnsignedLong(
                reply.request().number(StunAttribute.LIFETIME).orElse(SECONDS_DEFAULT));
        return (int) Math.min(Math.max(requested, SECONDS_DEFAULT), limits.lifetimeSecondsMax());
    }

    private boolean permit(ResponseWriter reply, Allocation existing, Env<? super DatagramOutput<Void>> env) {
        List<Optional<Endpoint>> wanted = reply.request().xorAddresses(StunAttribute.XOR_PEER_ADDRESS);
        if (wanted.isEmpty() || wanted.contains(Optional.<Endpoint>empty())) {
            return reject(reply, env, 400, "Bad Request");
        }
        for (Optional<Endpoint> peer : wanted) {
            if (refusesPeer(reply, peer.orElseThrow().ip(), env)) {
                return false;
            }
        }
        for (Optional<Endpoint> peer : wanted) {
            if (!existing.permit(peer.orElseThrow().ip(), env.nowNs())) {
                return rejectAsFull("permission", reply, env);
            }
        }
        return succeed(reply, env);
    }

    private boolean bind(ResponseWriter reply, Allocation existing, Env<? super DatagramOutput<Void>> env) {
        int channel = reply.request().port(StunAttribute.CHANNEL_NUMBER).orElse(0);
        Optional<Endpoint> peer = reply.request().xorAddress(StunAttribute.XOR_PEER_ADDRESS);
        if (peer.isEmpty()) {
            return reject(reply, env, 400, "Bad Request");
        }
        // §12.2 has one code for all these mistakes, so only the reason phrase tells them apart.
        if (channel < TurnCodec.CHANNEL_MIN || channel > TurnCodec.OLD_CHANNEL_MAX) {
            return reject(reply, env, 400, "Invalid Channel Number");
        }
        Endpoint boundPeer = existing.peer(channel, env.nowNs());
        if (boundPeer != null && !boundPeer.equals(peer.get())) {
            return reject(reply, env, 400, "Channel Bound to Another Peer");
        }
        Integer boundChannel = existing.channel(peer.get(), env.nowNs());
        if (boundChannel != null && boundChannel != channel) {
            return reject(reply, env, 400, "Peer Bound to Another Channel");
        }
        if (refusesPeer(reply, peer.get().ip(), env)) {
            return false;
        }
        return existing.bind(channel, peer.get(), env.nowNs())
                ? succeed(reply, env)
                : rejectAsFull("permission", reply, env);
    }

    private boolean refusesPeer(ResponseWriter reply, IpAddress peer, Env<? super DatagramOutput<Void>> env) {
        if (peer.v4() != peerFilter.relayAddress().v4()) {
            reject(reply, env, 443, "Peer Address Family Mismatch");
            return true;
        }
        if (!peerFilter.allows(peer)) {
            reject(reply, env, 403, "Forbidden");
            return true;
        }
        return false;
    }

    /** Responds with error 508. The refusal names what was unavailable, because each cause has its own remedy. */
    private boolean rejectAsFull(String request, ResponseWriter reply, Env<? super DatagramOutput<Void>> env) {
        refusals.add(request, Refusal.FULL, reply.client().endpoint().ip());
        return reject(reply, env, 508, "Insufficient Capacity");
    }

    private static boolean reject(
            ResponseWriter reply,
            Env<? super DatagramOutput<Void>> env,
            int code,
            String reason,
            StunAttribute... more) {
        reply.refuse(env, code, reason, more);
        return false;
    }

    private static boolean succeed(
            ResponseWriter reply, Env<? super DatagramOutput<Void>> env, StunAttribute... attributes) {
        return succeed(reply, env, List.of(attributes));
    }

    private static boolean succeed(
            ResponseWriter reply, Env<? super DatagramOutput<Void>> env, List<StunAttribute> attributes) {
        reply.success(env, attributes);
        return true;
    }

    void opened(int socket, Endpoint local, Env<? super DatagramOutput<Void>> env) {
        sockets.opened(socket, local, env);
    }

    void failed(int socket, Env<? super DatagramOutput<Void>> env) {
        sockets.failed(socket, env);
        Allocation lost = bySocket.get(socket);
        if (lost != null) {
            end(lost, env);
        }
    }

    /** Removes the expired allocations and port reservations. */
    void expire(Env<? super DatagramOutput<Void>> env) {
        byClient.expire(env.nowNs()).forEach(left -> delete(left.value(), env));
        reserved.expire(env.nowNs()).forEach(left -> delete(left.value(), env));
    }

    private void end(Allocation allocation, Env<? super DatagramOutput<Void>> env) {
        byClient.remove(allocation.client, env.nowNs());
        delete(allocation, env);
    }

    private void delete(Reserved reservation, Env<? super DatagramOutput<Void>> env) {
        releaseQuota(reservation.user(), 1);
        sockets.close(reservation.relayPort().socket(), env);
    }

    private void delete(Allocation allocation, Env<? super DatagramOutput<Void>> env) {
        bySocket.remove(allocation.socket);
        byRelayed.remove(allocation.relayed, allocation);
        releaseQuota(allocation.user, 1);
        sockets.close(allocation.socket, env);
    }

    private void releaseQuota(Authenticator.User user, int fewer) {
        socketsByUser.computeIfPresent(user, (same, count) -> count == fewer ? null : count - fewer);
    }

    long nextNs() {
        return Math.min(byClient.nextExpiryNs(), reserved.nextExpiryNs());
    }
}
