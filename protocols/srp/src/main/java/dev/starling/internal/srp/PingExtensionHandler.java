package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.peers.FeederSelector;
import dev.starling.internal.srp.peers.IdentityProof;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PingExtension;
import dev.starling.internal.srp.sketch.SyncNote;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the extensions to version 6 that Starling peers carry in PING and PONG (§17): support for notes and the token
 * that they require, feeder selection, and the proof that a peer id belongs to a key.
 */
final class PingExtensionHandler {
    /** The time for which an id that was proven by its key is refused to peers without that key. */
    private static final long PROVEN_ID_NS = 3600 * 1_000_000_000L;

    private static final int PROVEN_IDS_PER_PEER = 4;
    /**
     * The maximum number of repeated requests for a proof that includes the addresses. Such a proof may fail until both
     * peers know their public addresses, and behind some routers it never succeeds.
     */
    private static final int PROOF_REQUESTS_MAX = 3;

    private static final int SECRET_BYTES = 16;

    private final SrpContext context;
    private final FeederSelector feeds;
    private final ExpiringMap<Bytes, Boolean> provenIds;
    /**
     * The key for tokens. It is the same in every run, so the tokens of neighbours that miss a restart remain valid.
     */
    private final byte[] secret;

    PingExtensionHandler(SrpContext context, FeederSelector feeds) {
        this.context = context;
        this.feeds = feeds;
        secret = Hashes.hkdfSha256(
                context.setup.identity().seed().backingArray(),
                Bytes.utf8("starling srp tokens").backingArray(),
                SECRET_BYTES);
        provenIds =
                new ExpiringMap<>(PROVEN_IDS_PER_PEER * context.config.limits().peers());
    }

    private int flags() {
        return (feeds.chooses() ? PingExtension.CHOOSES_FEEDERS : 0)
                | (context.groups.isListed() ? PingExtension.GROUP_LIST : 0);
    }

    /** Returns the extension field for a ping to an unconnected peer, which requests an identity proof. */
    Bytes forFirstContact() {
        return PingExtension.ofPing(flags() | PingExtension.PROVE);
    }

    /** Returns the extension field for a heartbeat. */
    Bytes forHeartbeat(KnownPeer peer) {
        int flags = flags();
        if (peer.supportsNotes() && peer.proof != IdentityProof.PLACED && peer.proofsAsked < PROOF_REQUESTS_MAX) {
            peer.proofsAsked++;
            flags |= PingExtension.PROVE;
        }
        return context.groups.isListed()
                ? PingExtension.ofPing(flags, context.groups.list().digest())
                : PingExtension.ofPing(flags);
    }

    /** Returns the extension field for a ping that measures the path. */
    Bytes forMeasurement() {
        return PingExtension.ofPing(flags() | PingExtension.COUNT);
    }

    /**
     * Returns whether a ping measures the path. Such pings arrive while the cache is changing, which makes its hash
     * expensive, so their pongs omit the hash.
     */
    static boolean isMeasurement(SrpPacket ping) {
        PingExtension extension = PingExtension.decode(ping.usr1());
        return extension != null && extension.has(PingExtension.COUNT);
    }

    /**
     * Returns the token with which notes from this endpoint must begin. An attacker that spoofs the endpoint never
     * learns it.
     */
    long tokenFor(Endpoint from) {
        byte[] port = {(byte) (from.port() >> 8), (byte) from.port()};
        long hash = ByteBuffer.wrap(Hashes.sha256(secret, port, from.ip().toArray()))
                .getLong();
        return hash >>> (Long.SIZE - Byte.SIZE * SyncNote.TOKEN_BYTES) | 1;
    }

    /** Adds the extension fields that a ping has requested to its pong. */
    void fillPong(SrpPacket.Builder pong, Endpoint to, SrpPacket packet, SrpBody.Ping ping) {
        PingExtension requested = PingExtension.decode(packet.usr1());
        String pingId = ping.pingId();
        if (requested == null || pingId == null || !SrpContext.isFromStarling(packet)) {
            return;
        }
        KnownPeer known = context.peers.at(to);
        int flags = flags() | (known != null && feeds.isFeeder(known) ? PingExtension.FEED_ME : 0);
        flags |= context.evictions.any(context.now()) ? PingExtension.FULL : 0;
        flags |= context.hasStore ? PingExtension.STORES : 0;
        PingExtension extension =
                new PingExtension(flags, tokenFor(to), PingExtension.bits(to.ip()), PingExtension.bits(self()));
        pong.usr1(extension.encode());
        if (requested.has(PingExtension.PROVE)) {
            pong.usr2(context.setup.identity().publicKey())
                    .sig(extension.sign(context.setup.identity(), ping.requesterPeerId(), pingId));
        } else if (requested.has(PingExtension.COUNT) && known != null && known.direct()) {
            pong.usr1(extension.encode(known.received));
        }
    }

    private IpAddress self() {
        Endpoint own = context.publicEndpoint;
        return own == null ? IpAddress.ANY : own.ip();
    }

    /**
     * Returns the level of identity proof in a pong that echoes a pending ping id. Returns null and counts a rejection
     * if the sender may not use its claimed id.
     */
    @Nullable
    IdentityProof proofOf(Endpoint from, SrpPacket packet, SrpBody.Pong pong, String pingId) {
        Bytes id = pong.responderPeerId();
        KnownPeer known = context.peers.get(id);
        boolean there = known != null && known.direct();
        IdentityProof had = known != null && there ? known.proof : IdentityProof.NONE;
        boolean same = known != null && there && known.endpoint.equals(from);
        PingExtension extension = PingExtension.decode(packet.usr1());
        if (same && (had == IdentityProof.PLACED || !SrpPacket.isSet(packet.sig()))) {
            return had;
        }
        if (extension == null || !SrpPacket.isSet(packet.sig())) {
            return had != IdentityProof.NONE || provenIds.contains(id, context.now())
                    ? refused(id)
                    : IdentityProof.NONE;
        }
        if (!extension.isSigned(id, packet.usr2(), packet.sig(), context.selfId, pingId)) {
            return refused(id);
        }
        return extension.isAddressBound(from.ip(), self()) ? IdentityProof.PLACED : IdentityProof.SIGNED;
    }

    private @Nullable IdentityProof refused(Bytes id) {
        context.reject(SrpRejection.BAD_ID, "peer id " + id + " without its key");
        return null;
    }

    /** Applies the extension fields of a connected peer's pong that echoes a pending ping id. */
    void onPong(KnownPeer peer, SrpPacket pong, IdentityProof proof) {
        PingExtension extension = SrpContext.isFromStarling(pong) ? PingExtension.decode(pong.usr1()) : null;
        peer.proof = proof;
        peer.full = extension != null && extension.has(PingExtension.FULL);
        peer.stores = extension != null && extension.has(PingExtension.STORES);
        peer.token = extension == null ? 0 : extension.token();
        context.peers.choosesFeeders(
                peer, extension != null && peer.supportsNotes() && extension.has(PingExtension.CHOOSES_FEEDERS));
        feeds.feed(peer, extension != null && peer.supportsNotes() && extension.has(PingExtension.FEED_ME));
    }

    /** Clears the state of a disconnected peer. A proven id stays reserved for its key for a while. */
    void onDisconnect(KnownPeer peer) {
        if (peer.proof != IdentityProof.NONE) {
            provenIds.expire(context.now());
            provenIds.put(peer.id, Boolean.TRUE, context.now() + PROVEN_ID_NS);
        }
        peer.proof = IdentityProof.NONE;
        peer.proofsAsked = 0;
        peer.token = 0;
    }
}
