package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The connection manager of one peer. It dials, admits inbound connections, enforces limits and trims the least
 * valuable connections. It only makes decisions; the driver provides byte streams and handshakes. The package
 * documentation shows the life cycle of a link.
 */
public final class SwarmMachine implements Machine<SwarmInput, SwarmOutput> {
    /** The interval at which expired entries are removed from the peer store. */
    private static final long SWEEP_NS = 600_000_000_000L;

    private final PeerId self;
    private final DefaultPeerBook peerStore;
    private final TimerQueue timers = new TimerQueue();
    private final SwarmCounters events = new SwarmCounters();
    private final BanList bans;
    private final PeerTags tags;
    private final DialRules rules;
    private final Dialer dialer;
    private final InboundGate gate;
    private final ConnectionTable connections;
    private long sweptNs = Long.MIN_VALUE / 2;

    /**
     * Creates a swarm without connections.
     *
     * @param self our own peer id
     * @param peerStore the peer store, which provides addresses and records dial results; it must be used only by the
     *     machine's thread
     * @param dialable tests whether the driver has a transport for an address
     */
    public SwarmMachine(PeerId self, SwarmConfig config, DefaultPeerBook peerStore, Predicate<Multiaddr> dialable) {
        this.self = self;
        this.peerStore = peerStore;
        bans = new BanList(config.inbound().prefixesMax());
        tags = new PeerTags(config.connections().taggedMax());
        rules = new DialRules(dialable, bans);
        InboundIpLimiter ips = new InboundIpLimiter(config.inbound());
        gate = new InboundGate(config.inbound(), bans, ips, timers, events);
        connections = new ConnectionTable(self, config.connections(), peerStore, tags, ips, timers, events);
        dialer = new Dialer(config.dialing(), peerStore, connections::best, rules, timers, events);
    }

    @Override
    public long deadlineNs() {
        return timers.nextNs();
    }

    @Override
    public void handle(SwarmInput input, Env<? super SwarmOutput> env) {
        switch (input) {
            case SwarmInput.Listens(List<Multiaddr> addresses) -> rules.setListenAddresses(addresses);
            case SwarmInput.Connect connect -> connect(connect, /* redial= */ false, env);
            case SwarmInput.Redial(SwarmInput.Connect connect) -> connect(connect, /* redial= */ true, env);
            case SwarmInput.GiveUp(long token) -> dialer.cancel(token, env);
            case SwarmInput.Incoming(long link, Multiaddr remote) -> incoming(link, remote, env);
            case SwarmInput.Arrived(long link) -> onTransportConnected(link);
            case SwarmInput.Secured(long link, PeerId peer) -> onSecured(link, peer, env);
            case SwarmInput.Streams(long link, int count) -> connections.setStreamCount(link, count, env);
            case SwarmInput.Leaving(long link) -> connections.markLeaving(link);
            case SwarmInput.Gone(long link, String code, String reason) -> onLinkEnded(link, code, reason, env);
            case SwarmInput.Disconnect(PeerId peer) ->
                connections.dropAll(k -> k.peer.equals(peer), "disconnected", "closed by the application", env);
            case SwarmInput.Tag(PeerId peer, String name, int value, boolean protect) -> {
                if (!tags.tag(peer, name, value, protect)) {
                    events.add("tags.refused");
                }
            }
            case SwarmInput.Ban(PeerId peer, long durationNs) -> ban(peer, durationNs, env);
            case SwarmInput.BanPrefix ban -> ban(ban, env);
            case SwarmInput.Tick() -> {}
        }
        long nowNs = env.nowNs();
        for (TimerQueue.Timer due = timers.poll(nowNs); due != null; due = timers.poll(nowNs)) {
            due.onDeadline(env);
        }
        connections.trim(env);
        dialer.grantSlots(env);
        if (nowNs - sweptNs >= SWEEP_NS) {
            sweptNs = nowNs;
            peerStore.sweep(nowNs);
        }
    }

    // ---- outbound

    private void connect(SwarmInput.Connect connect, boolean redial, Env<? super SwarmOutput> env) {
        long token = connect.token();
        if (dialer.isPending(token)) {
            events.add("connects.token-in-use");
            return;
        }
        events.add("connects");
        Optional<PeerId> peer = connect.peer().or(() -> commonPeerId(connect.addresses()));
        if (peer.isPresent()) {
            if (peer.get().equals(self)) {
                dialer.unreachable(token, CloseCode.SELF.code, "that is this peer itself", List.of(), env);
                return;
            }
            if (bans.isBanned(peer.get(), env.nowNs())) {
                dialer.unreachable(token, "banned", peer.get() + " is banned", List.of(), env);
                return;
            }
            Optional<ConnectionEntry> best = connect.anew() ? Optional.empty() : connections.best(peer.get());
            if (best.isPresent()) {
                dialer.reached(token, best.get().link, env);
                return;
            }
        }
        if (dialer.isFull()) {
            dialer.unreachable(
                    token, CloseCode.TOO_MANY_CONNECTS.code, "too many connect requests are pending", List.of(), env);
        } else if (!connections.hasRoomOutbound(env)) {
            dialer.unreachable(
                    token, CloseCode.TOO_MANY.code, "there is no room for another connection", List.of(), env);
        } else {
            dialer.connect(connect, peer, redial, env);
        }
    }

    /**
     * Records that all streams of the last {@link SwarmInput.Streams} of a link are expendable. At the limit of outbound connections, that
     * connection then makes room for a new one, as an idle connection does.
     */
    public void markExpendable(long link) {
        connections.markExpendable(link);
    }

    /**
     * Sets whether the host prefers another connection to this one, whose path is silent or slow. No other connection is then closed as its
     * duplicate. This takes effect with the next {@link SwarmInput.Streams} of the link.
     */
    public void setSuperseded(long link, boolean superseded) {
        connections.setSuperseded(link, superseded);
    }

    /**
     * Sets the test for spare links, which the application has no use for, such as those that a DHT lookup leaves behind. Unless their
     * peers are tagged, they are trimmed at the watermarks of {@link SwarmConfig#STRICT}, however high the configured ones are. By
     * default, no link is spare.
     */
    public void setSpareTest(LongPredicate test) {
        connections.setSpareTest(test);
    }

    /** Returns the peer id in which all the addresses end, if they agree on one. */
    private static Optional<PeerId> commonPeerId(List<Multiaddr> addresses) {
        Set<Optional<PeerId>> named = new HashSet<>();
        addresses.forEach(address -> named.add(address.peerId()));
        return named.size() == 1 ? named.iterator().next() : Optional.empty();
    }

    private void onTransportConnected(long link) {
        DialRace.Dial dial = dialer.dialOf(link);
        if (dial != null) {
            dialer.onTransportConnected(dial);
        }
    }

    private void onSecured(DialRace.Dial dial, PeerId peer, Env<? super SwarmOutput> env) {
        dialer.onTransportConnected(dial);
        Optional<PeerId> expected = dial.candidate.expected();
        Optional<String> refusal;
        if (expected.isPresent() && !expected.get().equals(peer)) {
            refusal = Optional.of(CloseCode.WRONG_PEER.code);
        } else if (peer.equals(self)) {
            refusal = Optional.of(CloseCode.SELF.code);
        } else if (bans.isBanned(peer, env.nowNs())) {
            refusal = Optional.of("banned");
        } else {
            Multiaddr address = dial.candidate.address();
            refusal = connections.admit(
                    new ConnectionEntry.Origin(
                            dial.link,
                            peer,
                            true,
                            InboundGate.address(address),
                            address.has(MultiaddrProtocol.P2P_CIRCUIT),
                            dial.race().additional),
                    env);
        }
        if (refusal.isEmpty()) {
            dialer.onDialSucceeded(dial, peer, env);
        } else {
            String reason = "rejected the connection to " + peer + ": " + refusal.get();
            events.add("dropped", refusal.get());
            env.out(new SwarmOutput.Drop(dial.link, refusal.get(), reason));
            boolean badAddress = CloseCode.WRONG_PEER.is(refusal.get()) || CloseCode.SELF.is(refusal.get());
            if (badAddress) {
                dialer.onDialFailed(dial, refusal.get(), reason, env);
            } else {
                dialer.onDialRejected(dial, refusal.get(), reason, env);
            }
            dial.race().advance(env);
        }
    }

    // ---- inbound

    private void incoming(long link, Multiaddr remote, Env<? super SwarmOutput> env) {
        if (gate.get(link) != null || connections.get(link) != null || dialer.dialOf(link) != null) {
            events.add("in.link-in-use");
            return;
        }
        gate.incoming(link, remote, env);
    }

    private void onSecured(long link, PeerId peer, Env<? super SwarmOutput> env) {
        DialRace.Dial dial = dialer.dialOf(link);
        if (dial != null) {
            onSecured(dial, peer, env);
            return;
        }
        InboundGate.Pending pending = gate.get(link);
        if (pending == null) {
            return;
        }
        Optional<String> refusal;
        if (peer.equals(self)) {
            refusal = Optional.of(CloseCode.SELF.code);
        } else if (bans.isBanned(peer, env.nowNs())) {
            refusal = Optional.of("banned");
        } else {
            boolean relayed = pending.remote.has(MultiaddrProtocol.P2P_CIRCUIT);
            refusal = connections.admit(new ConnectionEntry.Origin(link, peer, false, pending.ip, relayed, false), env);
        }
        if (refusal.isPresent()) {
            gate.drop(pending, refusal.get(), "rejected the connection from " + peer + ": " + refusal.get(), env);
        } else {
            gate.remove(pending, true);
            dialer.connected(peer, link, self.compareTo(peer) < 0, env);
        }
    }

    // ---- closing and bans

    private void onLinkEnded(long link, String code, String reason, Env<? super SwarmOutput> env) {
        DialRace.Dial dial = dialer.dialOf(link);
        InboundGate.Pending pending = gate.get(link);
        if (dial != null) {
            if (code.equals(SwarmInput.RESOURCE_LIMIT) || code.equals(SwarmInput.GATED)) {
                dialer.onDialRejected(dial, code, reason, env);
            } else {
                dialer.onDialFailed(dial, code, reason, env);
            }
            dial.race().advance(env);
        } else if (pending != null) {
            events.add("in.failed", code);
            gate.remove(pending, false);
        } else if (connections.onClosed(link, env)) {
            events.add("gone", code);
        }
    }

    private void ban(PeerId peer, long durationNs, Env<? super SwarmOutput> env) {
        bans.banPeer(peer, durationNs, env.nowNs());
        if (durationNs > 0) {
            connections.dropAll(k -> k.peer.equals(peer), "banned", peer + " is banned", env);
            dialer.banned(peer, env);
        }
    }

    private void ban(SwarmInput.BanPrefix ban, Env<? super SwarmOutput> env) {
        bans.banPrefix(IpPrefix.of(ban.address(), ban.bits()), ban.durationNs(), env.nowNs());
        if (ban.durationNs() > 0) {
            gate.dropBanned(env);
            connections.dropAll(
                    k -> k.ip.isPresent() && bans.isBanned(k.ip.get(), env.nowNs()),
                    "banned",
                    "its address is banned",
                    env);
        }
    }

    // ---- inspection

    /** Returns the link of the preferred connection with a peer, which {@link SwarmInput.Connect} would return. */
    public Optional<Long> connection(PeerId peer) {
        return connections.best(peer).map(entry -> entry.link);
    }

    /** Returns whether a tag protects a peer, or gives it a weight. */
    public boolean isValued(PeerId peer) {
        return tags.isValued(peer);
    }

    /** Returns the number of tags that were refused because their table was full. */
    public long refusedTags() {
        return events.get("tags.refused");
    }

    /** Returns the number of connections. */
    public int connections() {
        return connections.count();
    }

    /**
     * Returns the number of timers and of entries in the tables that are empty when there are no connections or dials.
     */
    int entries() {
        return dialer.size() + gate.size() + connections.size() + timers.size();
    }

    /**
     * Returns the counters, such as {@code connects.reached}, {@code dials.refused}, {@code in.refused.too-fast} and
     * {@code dropped.trimmed}. Names that begin with {@code now.}, such as {@code now.connections.in}, are gauges.
     */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = events.snapshot();
        all.put("now.connections.in", (long) connections.inbound());
        all.put("now.connections.out", (long) connections.count() - connections.inbound());
        all.put("now.peers", (long) connections.peers());
        all.put("now.pending.in", (long) gate.size());
        all.put("now.dials", (long) dialer.dials());
        all.put("now.connects", (long) dialer.waiting());
        all.put("now.bans", (long) bans.size());
        all.put("now.tagged", (long) tags.size());
        all.put("now.failures", (long) dialer.backoffEntries());
        return all;
    }
}
