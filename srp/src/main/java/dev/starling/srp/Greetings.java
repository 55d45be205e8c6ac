package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Hashes;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.peers.Feeds;
import dev.starling.srp.peers.Greeting;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.peers.Proof;
import dev.starling.srp.sketch.Note;
import dev.starling.tables.ExpiringMap;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What PING and PONG say between Starling peers beyond version 6 (§17): that notes are understood, the token that these need, who feeds
 * whom, and the proof that an id belongs to a key.
 */
final class Greetings {
    /** So long an id that was proven is not given to somebody without its key. */
    private static final long KEYED_NS = 3600 * 1_000_000_000L;

    private static final int KEYED_SHARE = 4;
    /** A proof may not show the place before both sides know their addresses; with some routers it never does. */
    private static final int ASKS_MAX = 3;

    private static final int SECRET_BYTES = 16;

    private final SrpContext context;
    private final Feeds feeds;
    private final ExpiringMap<Bytes, Boolean> keyed;
    /** The same in every life: neighbours that do not notice a restart go on with the tokens that they have. */
    private final byte[] secret;

    Greetings(SrpContext context, Feeds feeds) {
        this.context = context;
        this.feeds = feeds;
        secret = Hashes.hkdfSha256(
                context.setup.identity().seed().shared(),
                Bytes.utf8("starling srp tokens").shared(),
                SECRET_BYTES);
        keyed = new ExpiringMap<>(KEYED_SHARE * context.config.limits().peers());
    }

    private int flags() {
        return feeds.chooses() ? Greeting.CHOOSES_FEEDERS : 0;
    }

    /** For a ping to somebody who is not connected. */
    Bytes first() {
        return Greeting.ofPing(flags() | Greeting.PROVE);
    }

    /** For a heartbeat. */
    Bytes again(KnownPeer peer) {
        if (peer.takesNotes() && peer.proof != Proof.PLACED && peer.proofsAsked < ASKS_MAX) {
            peer.proofsAsked++;
            return first();
        }
        return Greeting.ofPing(flags());
    }

    /** For a ping that measures the path. */
    Bytes counting() {
        return Greeting.ofPing(flags() | Greeting.COUNT);
    }

    /** Whether a ping is such a one. They come while packets do, and the hash of a cache that has just changed takes long: their pongs have none. */
    static boolean measures(SrpPacket ping) {
        Greeting greeting = Greeting.decode(ping.usr1());
        return greeting != null && greeting.has(Greeting.COUNT);
    }

    /** What notes from this endpoint have to begin with: who forges it as a source never learns that. */
    long tokenFor(Endpoint from) {
        byte[] port = {(byte) (from.port() >> 8), (byte) from.port()};
        long hash = ByteBuffer.wrap(Hashes.sha256(secret, port, from.ip().toArray()))
                .getLong();
        return hash >>> (Long.SIZE - Byte.SIZE * Note.TOKEN_BYTES) | 1;
    }

    /** Puts into a pong what its ping has asked for. */
    void answer(SrpPacket.Builder pong, Endpoint to, SrpPacket packet, SrpBody.Ping ping) {
        Greeting asked = Greeting.decode(packet.usr1());
        String pingId = ping.pingId();
        if (asked == null || pingId == null || !SrpContext.marked(packet)) {
            return;
        }
        KnownPeer known = context.peers.at(to);
        int flags = flags() | (known != null && feeds.isFeeder(known) ? Greeting.FEED_ME : 0);
        flags |= context.evictions.any(context.now()) ? Greeting.FULL : 0;
        Greeting greeting = new Greeting(flags, tokenFor(to), Greeting.bits(to.ip()), Greeting.bits(self()));
        pong.usr1(greeting.encode());
        if (asked.has(Greeting.PROVE)) {
            pong.usr2(context.setup.identity().publicKey())
                    .sig(greeting.sign(context.setup.identity(), ping.requesterPeerId(), pingId));
        } else if (asked.has(Greeting.COUNT) && known != null && known.direct()) {
            pong.usr1(greeting.encode(known.received));
        }
    }

    private IpAddress self() {
        Endpoint own = context.publicEndpoint;
        return own == null ? IpAddress.ANY : own.ip();
    }

    /** How far a pong that returns our ping id proves its sender's id; null, and counted, where that id is not the sender's to take. */
    @Nullable
    Proof proofOf(Endpoint from, SrpPacket packet, SrpBody.Pong pong, String pingId) {
        Bytes id = pong.responderPeerId();
        KnownPeer known = context.peers.get(id);
        boolean there = known != null && known.direct();
        Proof had = known != null && there ? known.proof : Proof.NONE;
        boolean same = known != null && there && known.endpoint.equals(from);
        Greeting greeting = Greeting.decode(packet.usr1());
        if (same && (had == Proof.PLACED || !SrpPacket.isSet(packet.sig()))) {
            return had;
        }
        if (greeting == null || !SrpPacket.isSet(packet.sig())) {
            return had != Proof.NONE || keyed.contains(id, context.now()) ? refused(id) : Proof.NONE;
        }
        if (!greeting.isSigned(id, packet.usr2(), packet.sig(), context.selfId, pingId)) {
            return refused(id);
        }
        return greeting.isPlaced(from.ip(), self()) ? Proof.PLACED : Proof.SIGNED;
    }

    private @Nullable Proof refused(Bytes id) {
        context.reject(SrpRejection.BAD_ID, "peer id " + id + " without its key");
        return null;
    }

    /** Takes what a connected peer tells in a pong that returns our ping id. */
    void told(KnownPeer peer, SrpPacket pong, Proof proof) {
        Greeting greeting = SrpContext.marked(pong) ? Greeting.decode(pong.usr1()) : null;
        peer.proof = proof;
        peer.full = greeting != null && greeting.has(Greeting.FULL);
        peer.token = greeting == null ? 0 : greeting.token();
        context.peers.choosesFeeders(
                peer, greeting != null && peer.takesNotes() && greeting.has(Greeting.CHOOSES_FEEDERS));
        feeds.feed(peer, greeting != null && peer.takesNotes() && greeting.has(Greeting.FEED_ME));
    }

    /** A peer is no longer connected: its id stays its key's for a while. */
    void gone(KnownPeer peer) {
        if (peer.proof != Proof.NONE) {
            keyed.expire(context.now());
            keyed.put(peer.id, Boolean.TRUE, context.now() + KEYED_NS);
        }
        peer.proof = Proof.NONE;
        peer.proofsAsked = 0;
        peer.token = 0;
    }
}
