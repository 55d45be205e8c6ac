package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.stun.StunAttribute;
import dev.starling.stun.StunMessage;
import dev.starling.tables.ExpiringMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles the authenticated TURN requests Allocate, Refresh, CreatePermission and ChannelBind (RFC 8656 §7 to §12), and
 * owns the allocations.
 */
final class Desk {
    private static final long SECOND = 1_000_000_000L;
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

    private final TurnLimits limits;
    private final Peers peers;
    private final RelaySockets sockets = new RelaySockets();
    private final ExpiringMap<Client, Allocation> byClient;
    private final Map<Integer, Allocation> bySocket = new HashMap<>();
    /** The clients whose relay sockets are being opened, with the transaction id of each Allocate request. */
    private final Map<Client, Bytes> opening = new HashMap<>();
    /** The reserved second sockets of port pairs, by reservation token. */
    private final ExpiringMap<Bytes, Reserved> reserved;

    private final Map<Gate.User, Integer> held = new HashMap<>();

    /**
     * A reserved socket.
     *
     * @param user the user whose quota it counts against until it is claimed
     */
    private record Reserved(RelaySockets.Lot lot, Gate.User user) {}

    Desk(TurnLimits limits, Peers peers) {
        this.limits = limits;
        this.peers = peers;
        byClient = new ExpiringMap<>(limits.allocations());
        reserved = new ExpiringMap<>(limits.allocations());
    }

    @Nullable
    Allocation of(Client client, long nowNs) {
        return byClient.get(client, nowNs);
    }

    @Nullable
    Allocation behind(int socket) {
        return bySocket.get(socket);
    }

    int size() {
        return bySocket.size();
    }

    /** Responds to a request. Returns false if the response was an error. */
    boolean answer(Reply reply, Gate.User user, Env<? super DatagramOutput<Void>> env) {
        StunMessage request = reply.request();
        List<Integer> unknown = request.unknown(KNOWN);
        if (!unknown.isEmpty()) {
            return refused(reply, env, 420, "Unknown Attribute", StunAttribute.unknown(unknown));
        }
        Allocation present = byClient.get(reply.client(), env.nowNs());
        if (request.method() == Turn.ALLOCATE) {
            return allocate(reply, user, present, env);
        }
        if (present == null) {
            boolean leaves = request.method() == Turn.REFRESH
                    && request.number(StunAttribute.LIFETIME).equals(Optional.of(0));
            return leaves
                    ? done(reply, env, StunAttribute.number(StunAttribute.LIFETIME, 0))
                    : refused(reply, env, 437, "Allocation Mismatch");
        }
        if (!present.user.account().equals(user.account())) {
            return refused(reply, env, 441, "Wrong Credentials");
        }
        return switch (request.method()) {
            case Turn.REFRESH -> refresh(reply, present, env);
            case Turn.CREATE_PERMISSION -> permit(reply, present, env);
            case Turn.CHANNEL_BIND -> bind(reply, present, env);
            default -> refused(reply, env, 400, "Bad Request");
        };
    }

    private boolean allocate(
            Reply reply, Gate.User user, @Nullable Allocation present, Env<? super DatagramOutput<Void>> env) {
        StunMessage request = reply.request();
        if (present != null) {
            return present.transaction.equals(request.transaction())
                    ? done(reply, env, lent(present, reply, seconds(reply)))
                    : refused(reply, env, 437, "Allocation Mismatch");
        }
        Bytes before = opening.get(reply.client());
        if (before != null) {
            // A retransmission while the socket is being opened needs no response, because one will follow.
            return before.equals(request.transaction()) || refused(reply, env, 437, "Allocation Mismatch");
        }
        Optional<Integer> transport = request.number(StunAttribute.REQUESTED_TRANSPORT);
        Optional<Bytes> token = request.value(StunAttribute.RESERVATION_TOKEN);
        Optional<Bytes> even = request.value(StunAttribute.EVEN_PORT);
        Optional<Integer> family = request.number(StunAttribute.REQUESTED_ADDRESS_FAMILY);
        if (transport.isEmpty()
                || (token.isPresent() && (even.isPresent() || family.isPresent()))
                || isWrongSecondFamily(request)) {
            return refused(reply, env, 400, "Bad Request");
        }
        if ((transport.get() & 0xff << 24) != Turn.UDP) {
            return refused(reply, env, 442, "Unsupported Transport Protocol");
        }
        if (family.map(value -> value >>> 24).filter(value -> value != family()).isPresent()) {
            return refused(reply, env, 440, "Address Family not Supported");
        }
        Reserved kept = token.map(value -> reserved.get(value, env.nowNs())).orElse(null);
        int more = kept != null && kept.user().equals(user) ? 0 : count(port(even));
        if (held.getOrDefault(user, 0) + more > limits.ofUser()) {
            return refused(reply, env, 486, "Allocation Quota Reached");
        }
        if (token.isPresent()) {
            if (kept == null) {
                return full(reply, env);
            }
            reserved.remove(token.get(), env.nowNs());
            letGo(kept.user(), 1);
            return lend(reply, user, kept.lot(), env);
        }
        // Each pending request, including this one, may need two sockets.
        if (bySocket.size() + reserved.size() + 2 * opening.size() + 2 > limits.allocations()) {
            return full(reply, env);
        }
        opening.put(reply.client(), request.transaction());
        held.merge(user, more, Integer::sum);
        sockets.find(port(even), new Opening(reply, user, more), env);
        return true;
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
                        || port(request.value(StunAttribute.EVEN_PORT)) == RelaySockets.Port.PAIR);
    }

    /** Completes an Allocate request once its sockets have been opened or have failed. */
    private final class Opening implements RelaySockets.Answer {
        private final Reply reply;
        private final Gate.User user;
        private final int count;

        Opening(Reply reply, Gate.User user, int count) {
            this.count = count;
            this.reply = reply;
            this.user = user;
        }

        @Override
        public void found(RelaySockets.Lot lot, Env<? super DatagramOutput<Void>> env) {
            over();
            lend(reply, user, lot, env);
        }

        @Override
        public void none(Env<? super DatagramOutput<Void>> env) {
            over();
            full(reply, env);
        }

        private void over() {
            opening.remove(reply.client());
            letGo(user, count);
        }
    }

    private static RelaySockets.Port port(Optional<Bytes> even) {
        boolean pair =
                even.filter(value -> value.length() > 0 && value.at(0) < 0).isPresent();
        return pair ? RelaySockets.Port.PAIR : even.isPresent() ? RelaySockets.Port.EVEN : RelaySockets.Port.ANY;
    }

    private static int count(RelaySockets.Port port) {
        return port == RelaySockets.Port.PAIR ? 2 : 1;
    }

    private int family() {
        return peers.own().v4() ? FAMILY_4 : FAMILY_6;
    }

    private boolean lend(Reply reply, Gate.User user, RelaySockets.Lot lot, Env<? super DatagramOutput<Void>> env) {
        if (sockets.isBroken(lot.socket())) {
            sockets.close(lot.socket(), env);
            if (lot.isPair()) {
                sockets.close(lot.next(), env);
            }
            return full(reply, env);
        }
        Endpoint relayed = new Endpoint(peers.own(), lot.at().port());
        Allocation made = new Allocation(
                reply.client(), user, reply.request().transaction(), lot.socket(), relayed, limits.peers());
        int seconds = seconds(reply);
        byClient.put(reply.client(), made, env.nowNs() + seconds * SECOND);
        bySocket.put(lot.socket(), made);
        peers.lent(relayed.port());
        held.merge(user, lot.isPair() ? 2 : 1, Integer::sum);
        Optional<Bytes> token = Optional.empty();
        if (lot.isPair()) {
            byte[] random = new byte[TOKEN_BYTES];
            env.random().nextBytes(random);
            token = Optional.of(Bytes.wrap(random));
            RelaySockets.Lot next =
                    new RelaySockets.Lot(lot.next(), new Endpoint(lot.at().ip(), relayed.port() + 1), -1);
            reserved.put(token.get(), new Reserved(next, user), env.nowNs() + RESERVED_NS);
        }
        made.token = token;
        made.sinceMs = env.epochMs();
        return done(reply, env, lent(made, reply, seconds));
    }

    private static List<StunAttribute> lent(Allocation made, Reply reply, int seconds) {
        Bytes transaction = reply.request().transaction();
        List<StunAttribute> all = new ArrayList<>();
        all.add(StunAttribute.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS, made.relayed, transaction));
        all.add(StunAttribute.number(StunAttribute.LIFETIME, seconds));
        if (reply.request().value(StunAttribute.ADDITIONAL_ADDRESS_FAMILY).isPresent()) {
            // The attribute holds the unavailable family, and error 440 as class and number (§18.12).
            int missing = made.relayed.ip().v4() ? FAMILY_6 : FAMILY_4;
            all.add(StunAttribute.number(StunAttribute.ADDRESS_ERROR_CODE, missing << 24 | 4 << 8 | 40));
        }
        made.token.ifPresent(value -> all.add(new StunAttribute(StunAttribute.RESERVATION_TOKEN, value)));
        all.add(StunAttribute.xorAddress(
                StunAttribute.XOR_MAPPED_ADDRESS, reply.client().at(), transaction));
        return all;
    }

    private boolean refresh(Reply reply, Allocation present, Env<? super DatagramOutput<Void>> env) {
        Optional<Integer> family = reply.request().number(StunAttribute.REQUESTED_ADDRESS_FAMILY);
        if (family.map(value -> value >>> 24).filter(value -> value != family()).isPresent()) {
            return refused(reply, env, 443, "Peer Address Family Mismatch");
        }
        int seconds = reply.request().number(StunAttribute.LIFETIME).equals(Optional.of(0)) ? 0 : seconds(reply);
        if (seconds == 0) {
            byClient.remove(present.client, env.nowNs());
            end(present, env);
        } else {
            byClient.put(present.client, present, env.nowNs() + seconds * SECOND);
        }
        return done(reply, env, StunAttribute.number(StunAttribute.LIFETIME, seconds));
    }

    /** Returns the lifetime to grant: the requested one, raised to the default (§7.2) and capped at the limit. */
    private int seconds(Reply reply) {
        long asked = Integer.toUnsignedLong(
                reply.request().number(StunAttribute.LIFETIME).orElse(SECONDS_DEFAULT));
        return (int) Math.min(Math.max(asked, SECONDS_DEFAULT), limits.secondsMax());
    }

    private boolean permit(Reply reply, Allocation present, Env<? super DatagramOutput<Void>> env) {
        List<Optional<Endpoint>> wanted = reply.request().xorAddresses(StunAttribute.XOR_PEER_ADDRESS);
        if (wanted.isEmpty() || wanted.contains(Optional.<Endpoint>empty())) {
            return refused(reply, env, 400, "Bad Request");
        }
        for (Optional<Endpoint> peer : wanted) {
            if (refusesPeer(reply, peer.orElseThrow().ip(), env)) {
                return false;
            }
        }
        for (Optional<Endpoint> peer : wanted) {
            if (!present.permit(peer.orElseThrow().ip(), env.nowNs())) {
                return full(reply, env);
            }
        }
        return done(reply, env);
    }

    private boolean bind(Reply reply, Allocation present, Env<? super DatagramOutput<Void>> env) {
        int channel = reply.request().port(StunAttribute.CHANNEL_NUMBER).orElse(0);
        Optional<Endpoint> peer = reply.request().xorAddress(StunAttribute.XOR_PEER_ADDRESS);
        if (peer.isEmpty()
                || channel < Turn.CHANNEL_MIN
                || channel > Turn.OLD_CHANNEL_MAX
                || !present.fit(channel, peer.get(), env.nowNs())) {
            return refused(reply, env, 400, "Bad Request");
        }
        if (refusesPeer(reply, peer.get().ip(), env)) {
            return false;
        }
        return present.bind(channel, peer.get(), env.nowNs()) ? done(reply, env) : full(reply, env);
    }

    private boolean refusesPeer(Reply reply, IpAddress peer, Env<? super DatagramOutput<Void>> env) {
        if (peer.v4() != peers.own().v4()) {
            refused(reply, env, 443, "Peer Address Family Mismatch");
            return true;
        }
        if (!peers.mayBe(peer)) {
            refused(reply, env, 403, "Forbidden");
            return true;
        }
        return false;
    }

    private static boolean full(Reply reply, Env<? super DatagramOutput<Void>> env) {
        return refused(reply, env, 508, "Insufficient Capacity");
    }

    private static boolean refused(
            Reply reply, Env<? super DatagramOutput<Void>> env, int code, String reason, StunAttribute... more) {
        reply.refuse(env, code, reason, more);
        return false;
    }

    private static boolean done(Reply reply, Env<? super DatagramOutput<Void>> env, StunAttribute... attributes) {
        return done(reply, env, List.of(attributes));
    }

    private static boolean done(Reply reply, Env<? super DatagramOutput<Void>> env, List<StunAttribute> attributes) {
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
            byClient.remove(lost.client, env.nowNs());
            end(lost, env);
        }
    }

    /** Removes the expired allocations and port reservations. */
    void expire(Env<? super DatagramOutput<Void>> env) {
        byClient.expire(env.nowNs()).forEach(left -> end(left.value(), env));
        reserved.expire(env.nowNs()).forEach(left -> {
            letGo(left.value().user(), 1);
            sockets.close(left.value().lot().socket(), env);
        });
    }

    private void end(Allocation over, Env<? super DatagramOutput<Void>> env) {
        bySocket.remove(over.socket);
        peers.returned(over.relayed.port());
        letGo(over.user, 1);
        sockets.close(over.socket, env);
    }

    private void letGo(Gate.User user, int fewer) {
        held.computeIfPresent(user, (same, count) -> count == fewer ? null : count - fewer);
    }

    long nextNs() {
        return Math.min(byClient.nextExpiryNs(), reserved.nextExpiryNs());
    }
}
