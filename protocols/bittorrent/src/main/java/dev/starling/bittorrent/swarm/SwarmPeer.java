package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.wire.WireHandshake;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.bittorrent.wire.WireMessage.Block;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** The state of one connected peer. */
final class SwarmPeer implements Slots.Candidate {
    static final int WINDOW_MIN = 4;
    /** Enough blocks for one HTTP request of 4 MiB in flight and one in preparation. */
    private static final int WEB_SEED_REQUESTS_MAX = 512;

    private static final int LATE_MAX = 1_000;
    /**
     * The number of rounds for which a peer stays unchoked. One round of ten seconds is too short to upload a piece.
     */
    private static final int TURN_ROUNDS = 3;

    final int peer;
    final Endpoint at;
    final boolean dialed;
    final WireHandshake handshake;
    final long sinceNs;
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
    final Set<Block> requested = new LinkedHashSet<>();
    /** The cancelled or timed-out requests, whose blocks may still arrive. */
    final Set<Block> late = new LinkedHashSet<>();
    /** The number of outstanding requests. In slow start it grows by one for each received block. */
    int window = WINDOW_MIN;

    boolean slowStart = true;
    int blocksThisSecond;
    long lastBlockNs;
    boolean snubbed;
    /** The piece that is being downloaded from this peer. */
    int currentPiece = PiecePicker.NONE;

    // The upload direction.
    boolean peerInterested;
    boolean unchoked;
    private int lastTurn = -1;
    private int turnBegan;
    private int round;
    final ArrayDeque<Block> peerRequests = new ArrayDeque<>();
    int uploadBytesInFlight;
    /** The sequence number of the last block that was uploaded to this peer. */
    long served;

    // The bytes received in this choking round and the previous one.
    long receivedThisRound;
    long receivedLastRound;
    long unrequestedBytes;

    // The peer's extension message ids (BEP 10), or 0 for an unsupported extension.
    int metadataId;
    int metadataBytes;
    long metadataBytesSent;
    /** The time from which the peer may be asked for the metadata again. */
    long metadataAgainNs = Long.MIN_VALUE;

    int pexId;
    long nextPexNs = Long.MIN_VALUE;
    boolean dhtPortReceived;
    int listenPort;
    int requestsMax = 250;
    long blockBytesMax = PiecePicker.BLOCK_BYTES;
    final Set<Endpoint> pexAdvertised = new LinkedHashSet<>();

    long lastReceivedNs;
    long lastSentNs;
    /** Whether the keep-alive after the handshake has been sent. */
    boolean nudged;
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
            requestsMax = WEB_SEED_REQUESTS_MAX;
        }
        sinceNs = nowNs;
        lastReceivedNs = nowNs;
        lastSentNs = nowNs;
        lastBlockNs = nowNs;
        tradedAtNs = nowNs;
    }

    void send(WireMessage message, Env<? super TorrentOutput> env) {
        lastSentNs = env.nowNs();
        env.out(new TorrentOutput.Send(peer, message));
    }

    void late(Block block) {
        if (late.size() >= LATE_MAX) {
            late.remove(late.iterator().next());
        }
        late.add(block);
    }

    /** Starts a choking round. */
    void round(int now) {
        round = now;
    }

    /** Records that the peer is unchoked in this round. */
    void hasTurn() {
        turnBegan = unchoked ? turnBegan : round;
        lastTurn = round;
    }

    /** Tests whether the peer is known to have all pieces. */
    boolean isSeed(int pieces) {
        return hasAll || (pieces > 0 && has.cardinality() == pieces);
    }

    /** Returns the address at which the peer accepts connections. */
    Endpoint address() {
        return dialed || listenPort == 0 ? at : new Endpoint(at.ip(), listenPort);
    }

    @Override
    public int peer() {
        return peer;
    }

    @Override
    public long gave() {
        return receivedThisRound + receivedLastRound;
    }

    @Override
    public int lastTurn() {
        boolean stays = unchoked && round - turnBegan < TURN_ROUNDS;
        return stays ? Integer.MIN_VALUE : lastTurn;
    }
}
