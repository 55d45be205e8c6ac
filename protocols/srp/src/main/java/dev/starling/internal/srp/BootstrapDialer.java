package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.srp.peers.AddressBook;
import dev.starling.internal.srp.peers.AddressProber;
import dev.starling.internal.srp.peers.KnownPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Connects to the network without an introduction. Bootstrap peers that the user configured are pinged until they
 * respond, and again after the connection is lost. Peers remembered from an earlier run are pinged a few times. Public
 * peers are recorded in an address book for {@link AddressProber}.
 */
final class BootstrapDialer {
    private static final int MAX = 256;
    private static final int REMEMBERED_TRIES = 3;
    private static final Backoff RETRIES = Backoff.exponential(250_000_000L, 8_000_000_000L);

    /** A remembered peer skips the shortest delays, so that its first retry comes after a second. */
    private static final int REMEMBERED_DELAYS_SKIPPED = 2;

    private static final int SECRET_BYTES = 16;

    private static final class Entry {
        long nextNs;
        int pings;
        int triesLeft = Integer.MAX_VALUE;
        boolean indexed = true;
    }

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Map<Endpoint, Entry> entries = new LinkedHashMap<>(4);
    private final AddressBook book;
    final AddressProber prober;

    BootstrapDialer(SrpContext context, PingHandler pingHandler) {
        this.context = context;
        this.pingHandler = pingHandler;
        book = new AddressBook(Hashes.hkdfSha256(
                context.setup.identity().seed().backingArray(),
                Bytes.utf8("starling srp addresses").backingArray(),
                SECRET_BYTES));
        prober = new AddressProber(
                book,
                context.peers,
                new ProberEnvironment(),
                context.config.timers().keepalive());
    }

    void add(Endpoint endpoint) {
        if (endpoint.equals(context.mainLocal)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        if (entries.size() >= MAX && !entries.containsKey(endpoint) && !removeOneRemembered()) {
            context.reject(SrpRejection.TABLE_FULL, "bootstrap " + endpoint);
            context.reached(SrpLimit.BOOTSTRAP_PEERS, MAX);
            return;
        }
        context.budget.trusted(endpoint);
        Entry entry = new Entry();
        entry.nextNs = context.now();
        entries.put(endpoint, entry);
    }

    /** Makes room for a configured peer, and returns false if all entries are configured. */
    private boolean removeOneRemembered() {
        for (Endpoint endpoint : entries.keySet()) {
            if (!context.budget.isTrusted(endpoint)) {
                entries.remove(endpoint);
                return true;
            }
        }
        return false;
    }

    /** Returns whether this peer actively looks for neighbours. */
    private boolean seeksNeighbours() {
        return !context.setup.indexed() && context.config.limits().degree() > 0;
    }

    /** Records the address of a peer that was introduced by the peer at {@code source} or has connected from there. */
    void recordAddress(Bytes id, Endpoint at, int natBits, Endpoint source) {
        if (seeksNeighbours() && natBits == NatType.UNRESTRICTED.bits()) {
            book.addNew(new AddressBook.Address(id, at), source);
        }
    }

    /** Records the address of a newly connected peer, regardless of which side initiated the connection. */
    void connected(KnownPeer peer) {
        if (!peer.indexed) {
            recordAddress(peer.id, peer.endpoint, peer.natBits, peer.endpoint);
        }
    }

    /**
     * Returns the peers to persist for the next run: the directly connected peers, and the tried addresses with NAT
     * type 0. A peer in both sets is listed twice.
     */
    List<SrpState.KnownPeer> peersToPersist() {
        List<SrpState.KnownPeer> known = new ArrayList<>();
        for (KnownPeer peer : context.peers.where(KnownPeer::direct)) {
            // NAT type 0 marks a tried address, so store a peer of unknown type with the most restrictive type.
            int natBits = peer.natBits == 0 ? NatType.ENDPOINT_RESTRICTED.bits() : peer.natBits;
            known.add(new SrpState.KnownPeer(peer.id, peer.endpoint, natBits, peer.indexed));
        }
        for (AddressBook.Address each : book.tried()) {
            known.add(new SrpState.KnownPeer(each.id(), each.at(), 0, /* indexed= */ false));
        }
        return known;
    }

    /**
     * Restores the persisted peers. Former neighbours are pinged, and tried addresses return to the address book. They
     * are not trusted like configured peers, because an attacker that had eclipsed this peer would otherwise stay
     * trusted forever.
     */
    void restore(List<SrpState.KnownPeer> known) {
        for (SrpState.KnownPeer peer : known) {
            if (peer.peerId().equals(context.selfId) || peer.endpoint().equals(context.mainLocal)) {
                continue;
            }
            if (seeksNeighbours() && !peer.indexed() && peer.natBits() == 0) {
                book.markTried(new AddressBook.Address(peer.peerId(), peer.endpoint()));
                continue;
            }
            remember(peer);
            if (!peer.indexed()) {
                recordAddress(peer.peerId(), peer.endpoint(), peer.natBits(), peer.endpoint());
            }
        }
    }

    private void remember(SrpState.KnownPeer peer) {
        if (entries.size() < MAX && !entries.containsKey(peer.endpoint())) {
            Entry entry = new Entry();
            entry.nextNs = context.now();
            entry.pings = REMEMBERED_DELAYS_SKIPPED;
            entry.triesLeft = REMEMBERED_TRIES;
            entry.indexed = peer.indexed();
            entries.put(peer.endpoint(), entry);
        }
    }

    /** Resets the backoff and retries all bootstrap peers immediately. */
    void retryAll() {
        for (Entry entry : entries.values()) {
            entry.nextNs = context.now();
            entry.pings = 0;
        }
    }

    long deadlineNs() {
        long next = Env.NEVER;
        for (Entry entry : entries.values()) {
            next = Math.min(next, entry.nextNs);
        }
        return next;
    }

    void tick() {
        long now = context.now();
        entries.values().removeIf(entry -> entry.triesLeft <= 0);
        for (Map.Entry<Endpoint, Entry> each : entries.entrySet()) {
            Entry entry = each.getValue();
            if (entry.nextNs > now) {
                continue;
            }
            KnownPeer peer = context.peers.at(each.getKey());
            if (peer != null && peer.direct()) {
                entry.pings = 0;
                entry.nextNs = now + context.config.timers().keepalive();
                continue;
            }
            SrpPacket ping =
                    pingHandler.connectionPing(pingHandler.expectPong(each.getKey(), SrpMachine.MAIN, entry.indexed));
            if (context.probe(each.getKey(), SrpMachine.MAIN, ping) && entry.triesLeft != Integer.MAX_VALUE) {
                entry.triesLeft--;
            }
            entry.nextNs = now + RETRIES.delayNs(++entry.pings);
        }
    }

    /** Connects the address prober to this peer. */
    private final class ProberEnvironment implements AddressProber.Environment {
        @Override
        public long now() {
            return context.now();
        }

        @Override
        public RandomGenerator random() {
            return context.random();
        }

        @Override
        public boolean isIsolated() {
            return context.peers.neighbours()
                            < Math.min(
                                    JoinHandler.SETTLED_DEGREE,
                                    context.config.limits().degree())
                    && !context.peers.anyDirect(peer -> context.budget.isTrusted(peer.endpoint));
        }

        @Override
        public boolean isQuiet() {
            return context.isIdle();
        }

        @Override
        public void probe(Endpoint at) {
            context.probe(at, SrpMachine.MAIN, pingHandler.probePing(at));
        }

        @Override
        public void connect(Endpoint at, boolean needy) {
            SrpPacket ping =
                    pingHandler.connectionPing(pingHandler.expectPong(at, SrpMachine.MAIN, /* bootstrap= */ false));
            context.probe(
                    at,
                    SrpMachine.MAIN,
                    needy ? ping.with().usr2(GroupMembership.FEW).build() : ping);
        }
    }
}
