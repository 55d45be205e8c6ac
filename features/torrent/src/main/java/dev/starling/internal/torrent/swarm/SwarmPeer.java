package dev.starling.internal.torrent.swarm;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import java.util.BitSet;

/** The state of one connected peer. */
final class SwarmPeer {
    /** Enough blocks for one HTTP request of 4 MiB in flight and one in preparation. */
    private static final int WEB_SEED_REQUESTS_MAX = 512;

    final int peer;
    final Endpoint at;
    final boolean dialed;
    final WireHandshake handshake;
    /** The key for connection limits and bans: the peer's IPv4 address or IPv6 /64. */
    final String addressKey;
    /** Whether this is a {@link WebSeed}, which has no endpoint. */
    final boolean webSeed;

    // The peer's pieces. Until the metadata is known, its bitfield is stored unparsed.
    final BitSet has = new BitSet();
    Bytes bits = Bytes.EMPTY;
    boolean hasAll;
    /** The number of the peer's pieces that are still needed. */
    int useful;

    // The download direction.
    boolean interested;
    boolean choked = true;
    final RequestWindow window = new RequestWindow();
    long unrequestedBytes;
    /** The piece that is being downloaded from this peer. */
    int currentPiece = PiecePicker.NONE;

    // The upload direction.
    final ChokeState choking;
    final BlockUploader.PeerQueue uploads = new BlockUploader.PeerQueue();

    final PeerExtensions extensions = new PeerExtensions();
    final MetadataExchange.PeerQuota metadata = new MetadataExchange.PeerQuota();
    final PeerLiveness liveness;
    boolean dhtPortReceived;
    int listenPort;
    /** The time of the last block in either direction. */
    long tradedAtNs;

    SwarmPeer(int peer, Endpoint at, boolean dialed, WireHandshake handshake, long nowNs) {
        this.peer = peer;
        this.at = at;
        this.dialed = dialed;
        this.handshake = handshake;
        // Peers on loopback share an address, and a web seed has none, so they are identified by peer id.
        IpAddress ip = at.ip().unwrapIpv4();
        webSeed = at.port() == 0 && at.ip().isWildcard();
        addressKey = webSeed
                ? "web seed " + handshake.peerId().hex()
                : ip.isLoopback() || ip.isWildcard()
                        ? handshake.peerId().hex()
                        : (ip.v4() ? ip : ip.prefix()).toString();
        if (webSeed) {
            extensions.requestsMax = WEB_SEED_REQUESTS_MAX;
        }
        choking = new ChokeState(peer);
        liveness = new PeerLiveness(nowNs);
        tradedAtNs = nowNs;
    }

    void send(WireMessage message, Env<? super TorrentOutput> env) {
        liveness.onSent(env.nowNs());
        env.out(new TorrentOutput.Send(peer, message));
    }

    /** Tests whether the peer is known to have all pieces. */
    boolean isSeed(int pieces) {
        return hasAll || (pieces > 0 && has.cardinality() == pieces);
    }

    /** Returns the address at which the peer accepts connections. */
    Endpoint address() {
        return dialed || listenPort == 0 ? at : new Endpoint(at.ip(), listenPort);
    }
}
