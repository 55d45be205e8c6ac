package dev.starling.internal.nat.turn;

import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.Subnet;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.util.FairRate;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunServerMachine;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A TURN server (RFC 8656). It creates allocations for authenticated clients, and relays datagrams between them and
 * their permitted peers. Binding requests are passed to a {@link StunServerMachine}, with which it shares the first
 * four sockets. A further socket is opened for each allocation.
 */
public final class TurnServerMachine implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
    /** The reason why a datagram was not relayed or got no response. */
    private enum DropReason {
        /** The datagram is not a valid TURN message from a client. */
        MALFORMED,
        /** The sender's network exceeded the request rate limit. */
        RATE,
        /** The sender or the relay socket has no allocation. */
        NO_ALLOCATION,
        /** The allocation has no current permission or channel for this peer. */
        NO_PERMISSION,
        /** The user exceeded the data rate limit. */
        USER_RATE,
        /** All users together exceeded the total data rate. */
        TOTAL_RATE,
        /** The data would not fit into a datagram together with the TURN header. */
        TOO_LONG,
        /** The error response would have been more than three times as large as the request. */
        TOO_SHORT;

        String code() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final int USERS = 4096;
    private static final int DATAGRAM_BYTES_MAX = 65_536;

    /**
     * The maximum UDP payload over IPv4, less the overhead of a Data indication with an IPv6 address and maximum
     * padding.
     */
    private static final int CONTENT_BYTES_MAX = 65_507 - 51;

    private final StunServerMachine stun = new StunServerMachine(StunServerMachine.Config.DEFAULT);
    private final Authenticator authenticator;
    private final AllocationHandler allocations;
    private final PeerAddressFilter peerFilter;
    private final Refusals refusals = new Refusals();
    private TurnLimits limits;
    private ServicePolicy policy = ServicePolicy.OPEN;
    /** Whether the allocations have yet to be checked against a new allow-list. */
    private boolean revocationDue;
    /** The users against which the allocations were last checked. */
    private TurnUsers checkedUsers;

    private RateTable<IpAddress> requestRates;
    private RateTable<Authenticator.User> dataRates;
    private final FairRate totalRate = new FairRate(() -> this.policy.totalBytesPerSecond(), DATAGRAM_BYTES_MAX);
    private final Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);
    private long answered;
    private long refused;
    private long toPeers;
    private long toClients;
    private long bytesToPeers;
    private long bytesToClients;

    /**
     * Creates a server without allocations.
     *
     * @param own the public address of the relay sockets if a NAT maps it to the first socket's address; otherwise
     *     {@link IpAddress#ANY}
     */
    public TurnServerMachine(TurnUsers users, TurnLimits limits, IpAddress own) {
        this(users, limits, own, List.of());
    }

    /**
     * Creates a server that also refuses to relay to the other addresses of its machine, which it cannot learn from a
     * wildcard socket.
     *
     * @param local all addresses of the machine
     */
    public TurnServerMachine(TurnUsers users, TurnLimits limits, IpAddress own, Collection<IpAddress> local) {
        authenticator = new Authenticator(users);
        checkedUsers = users;
        peerFilter = new PeerAddressFilter(own, local);
        allocations = new AllocationHandler(limits, peerFilter, refusals);
        this.limits = limits;
        requestRates = requestRates(limits);
        dataRates = dataRates(limits);
    }

    /** Replaces the users, and ends the allocations whose credentials are no longer accepted. Call this between two inputs. */
    public void replaceUsers(TurnUsers users) {
        authenticator.users(users);
        revocationDue = true;
    }

    /** Lets clients exchange datagrams with peers in these private networks. By default, the server relays into none. */
    public void allowPrivatePeers(List<Subnet> networks) {
        peerFilter.open(networks);
    }

    private static RateTable<IpAddress> requestRates(TurnLimits limits) {
        return RateTable.perSecond(limits.requestsPerSecond(), 4L * limits.requestsPerSecond(), USERS);
    }

    private static RateTable<Authenticator.User> dataRates(TurnLimits limits) {
        return RateTable.perSecond(limits.bytesPerSecond(), burstBytes(limits.bytesPerSecond()), USERS);
    }

    private static long burstBytes(long bytesPerSecond) {
        return Math.max(bytesPerSecond, DATAGRAM_BYTES_MAX);
    }

    /**
     * Replaces the limits and the policy. Call this between two inputs. An authenticated client whose address the
     * allow-list excludes gets error 403 and loses its allocations. Binding requests are not restricted. Allocations
     * beyond the new limits remain until they end.
     */
    public void configure(TurnLimits limits, ServicePolicy policy) {
        if (!limits.equals(this.limits)) {
            this.limits = limits;
            allocations.limits(limits);
            requestRates = requestRates(limits);
            dataRates = dataRates(limits);
        }
        this.policy = policy;
        revocationDue |= allocations.size() > 0;
    }

    /**
     * Returns the refusals since the last call, for the driver to log. At most 64 are held; the counters have all. A
     * client that a full server has evicted for a new one appears with the request {@code eviction} and the reason
     * {@link Refusal#FULL}. With that reason, the request {@code socket} means that the system has refused a relay
     * socket, and {@code reservation} that a reservation token is unknown or has expired.
     */
    public List<Refusal> takeRefusals() {
        return refusals.take();
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
        allocations.expire(env);
        if (revocationDue) {
            revocationDue = false;
            allocations.revoke(
                    policy.allowed(), account -> authenticator.users().stillAccepts(account, checkedUsers), env);
            checkedUsers = authenticator.users();
        }
        switch (input) {
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) -> {
                if (socket >= RelaySockets.FIRST) {
                    fromPeer(socket, from, data, env);
                } else if (TurnCodec.isChannelData(data)) {
                    fromChannel(new FiveTuple(socket, from), data, env);
                } else if (TurnCodec.isTurn(data)) {
                    message(new FiveTuple(socket, from), data, env);
                } else if (!TurnCodec.isKeepAlive(data)) {
                    stun.handle(input, env);
                }
            }
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                if (socket >= RelaySockets.FIRST) {
                    allocations.opened(socket, local, env);
                } else {
                    peerFilter.addListenAddress(local.ip());
                    stun.handle(input, env);
                }
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> {
                if (socket >= RelaySockets.FIRST) {
                    allocations.failed(socket, env);
                } else {
                    stun.handle(input, env);
                }
            }
            case DatagramInput.Tick<Void>() -> {}
            case DatagramInput.Command<Void> none -> {}
        }
    }

    private void message(FiveTuple client, byte[] data, Env<? super DatagramOutput<Void>> env) {
        StunMessage message;
        try {
            message = StunCodec.decode(data);
        } catch (IllegalArgumentException malformed) {
            drop(DropReason.MALFORMED);
            return;
        }
        if (message.type() == StunMessage.Type.INDICATION && message.method() == TurnCodec.SEND) {
            Optional<Endpoint> peer = message.xorAddress(StunAttribute.XOR_PEER_ADDRESS);
            Optional<Bytes> content = message.value(StunAttribute.DATA);
            if (peer.isEmpty()
                    || content.isEmpty()
                    || !message.unknown(TurnCodec.INDICATION_ATTRIBUTES).isEmpty()) {
                drop(DropReason.MALFORMED);
            } else {
                toPeer(client, peer.get(), content.get().toArray(), env);
            }
        } else if (message.type() != StunMessage.Type.REQUEST) {
            drop(DropReason.MALFORMED);
        } else if (!requestRates.take(client.endpoint().ip().prefix(), 1, env.nowNs())) {
            drop(DropReason.RATE);
        } else {
            request(client, message, data, env);
        }
    }

    private void request(FiveTuple client, StunMessage request, byte[] data, Env<? super DatagramOutput<Void>> env) {
        switch (authenticator.check(request, data, client.endpoint(), allocations.of(client, env.nowNs()), env)) {
            case Authenticator.Authenticated(Authenticator.User user, Bytes key) -> {
                ResponseWriter reply = new ResponseWriter(client, request, data, key);
                if (!policy.allowed().allows(user.from())) {
                    refusals.add("request", Refusal.NOT_ALLOWED, user.from());
                    reply.refuse(env, 403, "Forbidden");
                    refused++;
                } else if (allocations.handle(reply, user, env)) {
                    answered++;
                } else {
                    refused++;
                }
            }
            case Authenticator.Rejected(int code, String reason, boolean challenge) -> {
                // A first request has no user name. Its error is the usual challenge, and not a refusal.
                if (code == TurnCodec.UNAUTHORIZED
                        && request.value(StunAttribute.USERNAME).isPresent()) {
                    refusals.add(
                            "request", Refusal.CREDENTIALS, client.endpoint().ip());
                }
                StunAttribute[] more =
                        challenge ? authenticator.challenge(client.endpoint(), env) : new StunAttribute[0];
                if (new ResponseWriter(client, request, data, null).refuse(env, code, reason, more)) {
                    refused++;
                } else {
                    drop(DropReason.TOO_SHORT);
                }
            }
        }
    }

    private void fromChannel(FiveTuple client, byte[] data, Env<? super DatagramOutput<Void>> env) {
        Allocation allocation = allocations.of(client, env.nowNs());
        Endpoint peer = allocation == null ? null : allocation.peer(TurnCodec.channel(data), env.nowNs());
        if (peer == null) {
            drop(allocation == null ? DropReason.NO_ALLOCATION : DropReason.NO_PERMISSION);
        } else {
            toPeer(client, peer, TurnCodec.content(data), env);
        }
    }

    private void toPeer(FiveTuple client, Endpoint peer, byte[] content, Env<? super DatagramOutput<Void>> env) {
        Allocation allocation = allocations.of(client, env.nowNs());
        Allocation target = allocations.ofRelayedAddress(peer);
        if (allocation == null) {
            drop(DropReason.NO_ALLOCATION);
        } else if (!allocation.isPermitted(peer.ip(), env.nowNs()) || (target == null && !peerFilter.allows(peer))) {
            drop(DropReason.NO_PERMISSION);
        } else if (takeQuota(allocation, content, env)) {
            toPeers++;
            bytesToPeers += content.length;
            if (target == null) {
                env.out(new DatagramOutput.Send<>(allocation.socket, peer, content));
            } else {
                // A server behind a NAT without hairpinning cannot send to its own public address.
                fromPeer(target.socket, allocation.relayed, content, env);
            }
        }
    }

    private void fromPeer(int socket, Endpoint from, byte[] data, Env<? super DatagramOutput<Void>> env) {
        Allocation allocation = allocations.ofRelaySocket(socket);
        if (allocation == null) {
            drop(DropReason.NO_ALLOCATION);
        } else if (!allocation.isPermitted(from.ip(), env.nowNs())) {
            drop(DropReason.NO_PERMISSION);
        } else if (data.length > CONTENT_BYTES_MAX) {
            drop(DropReason.TOO_LONG);
        } else if (takeQuota(allocation, data, env)) {
            toClients++;
            bytesToClients += data.length;
            FiveTuple client = allocation.client;
            env.out(new DatagramOutput.Send<>(client.socket(), client.endpoint(), framed(allocation, from, data, env)));
        }
    }

    private static byte[] framed(Allocation allocation, Endpoint from, byte[] data, Env<?> env) {
        Integer channel = allocation.channel(from, env.nowNs());
        if (channel != null) {
            return TurnCodec.channelData(channel, data);
        }
        Bytes transaction = TurnCodec.transaction(env.random());
        return StunCodec.encode(new StunMessage(
                StunMessage.Type.INDICATION,
                TurnCodec.DATA,
                transaction,
                List.of(
                        StunAttribute.xorAddress(StunAttribute.XOR_PEER_ADDRESS, from, transaction),
                        new StunAttribute(StunAttribute.DATA, Bytes.wrap(data)))));
    }

    private boolean takeQuota(Allocation allocation, byte[] content, Env<?> env) {
        int bytes = Math.max(1, content.length);
        if (!dataRates.take(allocation.user, bytes, env.nowNs())) {
            drop(DropReason.USER_RATE);
            return false;
        }
        if (allocation.share == null) {
            allocation.share = totalRate.newFlow();
        }
        if (!allocation.share.tryTake(bytes, env.nowNs())) {
            drop(DropReason.TOTAL_RATE);
            refusals.add("datagram", Refusal.BANDWIDTH, allocation.user.from());
            return false;
        }
        allocation.usedNs = env.nowNs();
        return true;
    }

    private void drop(DropReason reason) {
        dropped.merge(reason, 1L, Long::sum);
    }

    @Override
    public long deadlineNs() {
        return revocationDue ? 0 : allocations.nextNs();
    }

    /**
     * Returns the counters: current allocations, responses, datagrams and bytes relayed in each direction, drops and
     * refusals by reason, and those of the STUN server.
     */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> counters = new TreeMap<>(stun.counters());
        counters.put("turn.allocations", (long) allocations.size());
        counters.put("turn.answered", answered);
        counters.put("turn.refused", refused);
        counters.put("turn.to-peers", toPeers);
        counters.put("turn.to-clients", toClients);
        counters.put("turn.bytes-to-peers", bytesToPeers);
        counters.put("turn.bytes-to-clients", bytesToClients);
        refusals.putInto(counters);
        dropped.forEach((reason, count) -> counters.put("turn.dropped." + reason.code(), count));
        return counters;
    }
}
