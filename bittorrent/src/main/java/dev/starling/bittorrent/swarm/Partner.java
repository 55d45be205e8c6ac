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

/** What is known of a connected peer. */
final class Partner implements Slots.Candidate {
    static final int WINDOW_MIN = 4;
    /** Enough blocks for one HTTP request of 4 MiB under way, and one in preparation. */
    private static final int WEB_SEED_ASKS_MAX = 512;

    private static final int LATE_MAX = 1_000;
    /** A round of ten seconds is too short to give a piece in. */
    private static final int TURN_ROUNDS = 3;

    final int peer;
    final Endpoint at;
    final boolean dialed;
    final WireHandshake theirs;
    final long sinceNs;
    /** Who it is for limits and blame: its address, of IPv6 the network. */
    final String home;
    /** Whether this is a {@link WebSeed}, which has no endpoint. */
    final boolean webSeed;

    // What they have. Until the torrent is known, their words are kept as they came.
    final BitSet has = new BitSet();
    Bytes bits = Bytes.EMPTY;
    boolean hasAll;
    /** How many of their pieces we lack. */
    int useful;

    // What we want of them.
    boolean interested;
    boolean choked = true;
    final Set<Block> asked = new LinkedHashSet<>();
    /** What was asked for and then not wanted any more: it may be on its way. */
    final Set<Block> late = new LinkedHashSet<>();
    /** How many blocks are asked for at a time: one more for each that comes, until that brings no more. */
    int window = WINDOW_MIN;

    boolean growing = true;
    int came;
    long cameAtNs;
    boolean slow;
    /** The piece that they are giving. */
    int giving = Picker.NONE;

    // What they want of us.
    boolean wanting;
    boolean letIn;
    private int lastTurn = -1;
    private int turnBegan;
    private int round;
    final ArrayDeque<Block> asks = new ArrayDeque<>();
    int leaving;
    /** When they last got a block, among all blocks. */
    long served;

    // Bytes in this round and the one before.
    long gaveNow;
    long gaveBefore;
    long unasked;

    // BEP 10: their numbers for what we send, 0 for what they do not know.
    int metadataKind;
    int metadataBytes;
    long metadataGiven;
    /** From when on they may be asked for the torrent again. */
    long metadataAgainNs = Long.MIN_VALUE;

    int contactsKind;
    long contactsAgainNs = Long.MIN_VALUE;
    boolean dhtTold;
    int reachedAt;
    int asksMax = 250;
    long blockBytesMax = Picker.BLOCK_BYTES;
    final Set<Endpoint> toldOf = new LinkedHashSet<>();

    long heardAtNs;
    long saidAtNs;
    /** Whether something was said a moment after our first words. */
    boolean nudged;
    /** When a block last went either way. */
    long tradedAtNs;

    Partner(int peer, Endpoint at, boolean dialed, WireHandshake theirs, long nowNs) {
        this.peer = peer;
        this.at = at;
        this.dialed = dialed;
        this.theirs = theirs;
        // On this machine many peers have one address, and web servers are known by no address at all.
        IpAddress ip = at.ip().leadsTo();
        webSeed = at.port() == 0 && at.ip().isAny();
        home = webSeed
                ? "web seed " + theirs.peerId().hex()
                : ip.isLoopback() || ip.isAny() ? theirs.peerId().hex() : (ip.v4() ? ip : ip.prefix()).toString();
        if (webSeed) {
            asksMax = WEB_SEED_ASKS_MAX;
        }
        sinceNs = nowNs;
        heardAtNs = nowNs;
        saidAtNs = nowNs;
        cameAtNs = nowNs;
        tradedAtNs = nowNs;
    }

    void say(WireMessage message, Env<? super TorrentOutput> env) {
        saidAtNs = env.nowNs();
        env.out(new TorrentOutput.Send(peer, message));
    }

    void late(Block block) {
        if (late.size() >= LATE_MAX) {
            late.remove(late.iterator().next());
        }
        late.add(block);
    }

    /** A round begins. */
    void round(int now) {
        round = now;
    }

    /** They are let in, or stay so. */
    void hasTurn() {
        turnBegan = letIn ? turnBegan : round;
        lastTurn = round;
    }

    /** Whether they have everything, as far as that is known. */
    boolean isSeed(int pieces) {
        return hasAll || (pieces > 0 && has.cardinality() == pieces);
    }

    /** Where others may reach them. */
    Endpoint address() {
        return dialed || reachedAt == 0 ? at : new Endpoint(at.ip(), reachedAt);
    }

    @Override
    public int peer() {
        return peer;
    }

    @Override
    public long gave() {
        return gaveNow + gaveBefore;
    }

    @Override
    public int lastTurn() {
        boolean stays = letIn && round - turnBegan < TURN_ROUNDS;
        return stays ? Integer.MIN_VALUE : lastTurn;
    }
}
