package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireMessage;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state machine that downloads and uploads one torrent. The package documentation gives an overview. */
public final class TorrentMachine implements Machine<TorrentInput, TorrentOutput> {
    private static final long ROUND_NS = 10 * SECOND;
    private static final int OPTIMISTIC_ROUNDS = 3;
    private static final long PEX_INTERVAL_NS = 60 * SECOND;
    private static final long LASTED_NS = 60 * SECOND;

    private final TorrentConfig config;
    private final Bytes peerId;
    private final Function<Metainfo, BitSet> unwanted;
    private final MetadataExchange metadata;
    private final PeerAddresses addresses;
    private final PeerCapacity capacity;
    private final Slots slots;
    private final BlockUploader uploads;
    private final Map<Integer, SwarmPeer> peers = new LinkedHashMap<>();
    private final CorruptionTracker corruption = new CorruptionTracker();
    private final BlockDownloader downloads = new BlockDownloader(peers.values(), corruption);
    private @Nullable PiecePicker picker;
    private boolean isPrivate;
    private int dialing;
    private long refused;
    private long evicted;
    private long secondNs = Env.NEVER;
    private long roundNs;
    private long contactsNs;

    /**
     * Creates a machine without peers or metadata.
     *
     * @param peerId the local peer id of 20 bytes
     */
    public TorrentMachine(TorrentConfig config, Bytes infoHash, Bytes peerId) {
        this(config, infoHash, peerId, torrent -> new BitSet());
    }

    /** Creates a machine that does not download the pieces that {@code unwanted} returns for the torrent. */
    public TorrentMachine(TorrentConfig config, Bytes infoHash, Bytes peerId, Function<Metainfo, BitSet> unwanted) {
        this.unwanted = unwanted;
        this.config = config;
        this.peerId = peerId;
        metadata = new MetadataExchange(infoHash);
        addresses = new PeerAddresses(config.privateAddresses());
        capacity = new PeerCapacity(config, peers.values(), addresses);
        slots = new Slots(config.slots(), OPTIMISTIC_ROUNDS, true);
        uploads = new BlockUploader(config.uploadPerSecond());
    }

    /** Returns the numbers of peers that the connection limit has cost: {@code peers.refused} and {@code peers.evicted}. */
    public SortedMap<String, Long> counters() {
        return new TreeMap<>(Map.of("peers.refused", refused, "peers.evicted", evicted));
    }

    @Override
    public long deadlineNs() {
        return Math.min(secondNs, uploads.deadlineNs());
    }

    @Override
    public void handle(TorrentInput input, Env<? super TorrentOutput> env) {
        if (secondNs == Env.NEVER) {
            secondNs = env.nowNs() + SECOND;
            roundNs = env.nowNs() + ROUND_NS;
            contactsNs = env.nowNs() + PEX_INTERVAL_NS;
        }
        switch (input) {
            case TorrentInput.Linked in -> linked(in, env);
            case TorrentInput.Unlinked in -> {
                SwarmPeer gone = peers.get(in.peer());
                if (gone != null) {
                    forget(gone, env);
                }
            }
            case TorrentInput.NotReached in -> {
                dialing--;
                addresses.left(in.at(), false, env.nowNs());
                dial(env);
            }
            case TorrentInput.Received in -> {
                SwarmPeer from = peers.get(in.peer());
                if (from != null) {
                    from.liveness.onReceived(env.nowNs());
                    try {
                        received(from, in.message(), env);
                    } catch (IllegalArgumentException malformed) {
                        drop(from, "sent a malformed message: " + malformed.getMessage(), env);
                    }
                }
            }
            case TorrentInput.Known in -> known(in.torrent());
            case TorrentInput.Opened in -> opened(in, env);
            case TorrentInput.Checked in -> checked(in, env);
            case TorrentInput.Served in -> {
                SwarmPeer to = peers.get(in.peer());
                if (to != null) {
                    uploads.served(to, in.bytes(), env);
                }
            }
            case TorrentInput.Found in -> {
                in.peers().forEach(at -> addresses.found(at, in.own()));
                dial(env);
            }
            case TorrentInput.Tick in -> tick(env);
        }
    }

    // ---- connections

    private void linked(TorrentInput.Linked in, Env<? super TorrentOutput> env) {
        if (in.dialed()) {
            dialing--;
        }
        SwarmPeer partner = new SwarmPeer(in.peer(), in.at(), in.dialed(), in.theirs(), env.nowNs());
        if (in.theirs().peerId().equals(peerId)) {
            addresses.forget(in.at());
            env.out(new TorrentOutput.Drop(in.peer(), "that is ourselves"));
            return;
        }
        SwarmPeer same = peers.values().stream()
                .filter(one -> one.handshake.peerId().equals(in.theirs().peerId())
                        && one.at.ip().equals(in.at().ip()))
                .findFirst()
                .orElse(null);
        if (same != null && !isKept(partner, same)) {
            if (in.dialed() && !same.dialed) {
                setListenPort(same, in.at().port(), env.nowNs());
            } else {
                addresses.left(in.at(), true, env.nowNs());
            }
            env.out(new TorrentOutput.Drop(in.peer(), "connected already"));
            return;
        }
        if (same != null) {
            partner.listenPort = same.address().port();
            drop(same, "connected already", env);
        }
        if (corruption.isBanned(partner) || !makeRoomFor(partner, env)) {
            addresses.left(in.at(), true, env.nowNs());
            env.out(new TorrentOutput.Drop(in.peer(), "no place"));
            return;
        }
        peers.put(partner.peer, partner);
        partner.choking.beginRound(slots.round());
        addresses.use(partner.address());
        PiecePicker here = picker;
        if (here != null) {
            sendBitfield(partner, here, env);
        } else if (partner.handshake.fast()) {
            partner.send(new WireMessage.AllOrNone(false), env);
        }
        if (partner.handshake.extended()) {
            partner.send(extended(), env);
        }
        if (partner.handshake.dht() && config.dht() && !isPrivate) {
            partner.send(new WireMessage.DhtPort(config.port()), env);
        }
    }

    /** Returns whether a new peer can stay, and evicts another for it if necessary. */
    private boolean makeRoomFor(SwarmPeer newcomer, Env<? super TorrentOutput> env) {
        if (!capacity.isFullFor(newcomer)) {
            return true;
        }
        Optional<SwarmPeer> victim = capacity.victimFor(newcomer);
        victim.ifPresentOrElse(one -> evict(one, "its address holds the most connections", env), () -> refused++);
        return victim.isPresent();
    }

    private void evict(SwarmPeer partner, String reason, Env<? super TorrentOutput> env) {
        evicted++;
        drop(partner, reason, env);
    }

    /** Records a peer's listening port, so that it is not dialed while it is connected. */
    private void setListenPort(SwarmPeer partner, int port, long nowNs) {
        if (partner.listenPort != port) {
            addresses.left(partner.address(), true, nowNs);
            partner.listenPort = port;
            addresses.use(partner.address());
        }
    }

    /**
     * Resolves a duplicate connection after both sides have dialed. As in libtorrent, both keep the one that the side
     * with the lower port initiated.
     */
    private boolean isKept(SwarmPeer now, SwarmPeer before) {
        if (now.dialed == before.dialed) {
            return false;
        }
        int theirPort = (now.dialed ? now : before).at.port();
        boolean ours =
                theirPort == config.port() ? peerId.compareTo(now.handshake.peerId()) < 0 : config.port() < theirPort;
        return ours == now.dialed;
    }

    private WireMessage extended() {
        return new WireMessage.Extended(0, PeerExtensions.handshake(metadata.bytes(), config.port(), !isPrivate));
    }

    private void sendBitfield(SwarmPeer partner, PiecePicker known, Env<? super TorrentOutput> env) {
        BitSet have = known.have();
        if (partner.handshake.fast() && (have.isEmpty() || known.complete())) {
            partner.send(new WireMessage.AllOrNone(known.complete()), env);
        } else if (!have.isEmpty()) {
            byte[] bits = new byte[Math.ceilDiv(known.pieces(), 8)];
            have.stream().forEach(piece -> bits[piece / 8] |= (byte) (0x80 >> piece % 8));
            partner.send(new WireMessage.Pieces(Bytes.wrap(bits)), env);
        }
    }

    private void drop(SwarmPeer partner, String reason, Env<? super TorrentOutput> env) {
        env.out(new TorrentOutput.Drop(partner.peer, reason));
        forget(partner, env);
    }

    private void forget(SwarmPeer gone, Env<? super TorrentOutput> env) {
        peers.remove(gone.peer);
        metadata.leave(gone);
        addresses.left(gone.address(), env.nowNs() - gone.liveness.sinceNs > LASTED_NS, env.nowNs());
        PiecePicker known = picker;
        if (known != null) {
            downloads.release(gone, known);
            gone.has.stream().forEach(piece -> known.count(piece, -1));
            downloads.requestFromAll(known, env);
        }
        requestMetadata(env);
        dial(env);
    }

    private void dial(Env<? super TorrentOutput> env) {
        int room = config.dialingMax() - dialing;
        if (room <= 0 || !capacity.mayDial()) {
            return;
        }
        peers.values().forEach(partner -> addresses.use(partner.address()));
        boolean complete = picker != null && picker.complete();
        for (Endpoint at : addresses.take(room, complete, env.nowNs())) {
            dialing++;
            env.out(new TorrentOutput.Dial(at));
        }
    }

    // ---- messages

    private void received(SwarmPeer from, WireMessage message, Env<? super TorrentOutput> env) {
        switch (message) {
            case WireMessage.KeepAlive m -> {}
            case WireMessage.Choke m -> {
                from.choked = m.choked();
                if (m.choked() && !from.handshake.fast() && picker != null) {
                    downloads.release(from, picker);
                }
                interest(from, env);
            }
            case WireMessage.Interest m -> wants(from, m.wanted(), env);
            case WireMessage.Have m -> {
                gains(from, m.piece(), env);
                interest(from, env);
            }
            case WireMessage.Pieces m -> {
                from.bits = m.bits();
                has(from, env);
            }
            case WireMessage.AllOrNone m -> {
                from.hasAll = m.all();
                has(from, env);
            }
            case WireMessage.Request m -> {
                if (picker == null) {
                    BlockUploader.reject(from, m.block(), env);
                } else {
                    uploads.onRequest(from, m.block(), picker, env);
                }
            }
            case WireMessage.Cancel m -> uploads.cancelled(from, m.block(), env);
            case WireMessage.Reject m -> {
                if (picker != null) {
                    BlockDownloader.refused(from, m.block(), picker);
                }
            }
            case WireMessage.Data m -> {
                if (picker == null || !downloads.onBlock(from, m, picker, env)) {
                    drop(from, "sent unrequested data", env);
                }
            }
            case WireMessage.Extended m -> extended(from, m, env);
            case WireMessage.DhtPort m -> {
                if (m.port() > 0 && !isPrivate && !from.dhtPortReceived) {
                    from.dhtPortReceived = true;
                    env.out(new TorrentOutput.Notify(new TorrentEvent.DhtNode(new Endpoint(from.at.ip(), m.port()))));
                }
            }
            case WireMessage.Hint m -> {}
            case WireMessage.Other m -> {}
        }
    }

    private void extended(SwarmPeer from, WireMessage.Extended message, Env<? super TorrentOutput> env) {
        switch (message.kind()) {
            case 0 -> {
                setListenPort(from, from.extensions.applyHandshake(message.body(), from.listenPort), env.nowNs());
                requestMetadata(env);
            }
            case PeerExtensions.METADATA -> {
                switch (metadata.received(from, message.body(), env.nowNs())) {
                    case MetadataExchange.Outcome.Nothing unused -> requestMetadata(env);
                    case MetadataExchange.Outcome.Answer answer ->
                        answer.messages().forEach(one -> sendExtended(from, from.extensions.metadataId, one, env));
                    case MetadataExchange.Outcome.Wrong unused -> {
                        addresses.forget(from.address());
                        drop(from, "gave another torrent", env);
                    }
                    case MetadataExchange.Outcome.Whole whole -> {
                        metadata.known(whole.info());
                        env.out(new TorrentOutput.Notify(described(whole.info())));
                    }
                }
            }
            case PeerExtensions.PEX -> {
                // BEP 11 allows one message per minute. More would evict the addresses from other sources.
                if (!isPrivate
                        && from.extensions.admitPex(env.nowNs(), PEX_INTERVAL_NS / 2)
                        && capacity.isWithinShare(from)) {
                    PeerExtensions.addedPeers(message.body()).forEach(at -> addresses.found(at, false));
                    dial(env);
                }
            }
            default -> {
                // The extension was not offered.
            }
        }
    }

    /** Parses verified metadata. If it is invalid, the fault lies with the torrent's author and not with the peer. */
    private static TorrentEvent described(Bytes info) {
        try {
            return new TorrentEvent.Described(Metainfo.ofInfo(info, List.of()));
        } catch (IllegalArgumentException invalid) {
            return new TorrentEvent.Useless(String.valueOf(invalid.getMessage()));
        }
    }

    private void sendExtended(SwarmPeer to, int kind, Bytes body, Env<? super TorrentOutput> env) {
        if (kind != 0) {
            to.send(new WireMessage.Extended(kind, body), env);
        }
    }

    /** Requests the metadata if it is still unknown. */
    private void requestMetadata(Env<? super TorrentOutput> env) {
        for (SwarmPeer partner : peers.values()) {
            metadata.begin(partner, env.nowNs())
                    .forEach(request -> sendExtended(partner, partner.extensions.metadataId, request, env));
        }
    }

    private void known(Metainfo torrent) {
        isPrivate = torrent.secret();
        metadata.known(torrent.info());
    }

    // ---- availability

    private void opened(TorrentInput.Opened in, Env<? super TorrentOutput> env) {
        PiecePicker opened = new PiecePicker(in.torrent(), in.have(), unwanted.apply(in.torrent()));
        picker = opened;
        known(in.torrent());
        for (SwarmPeer partner : List.copyOf(peers.values())) {
            if (partner.handshake.extended()) {
                partner.send(extended(), env);
            }
            opened.have().stream().forEach(piece -> partner.send(new WireMessage.Have(piece), env));
            BitSet early = (BitSet) partner.has.clone();
            partner.has.clear();
            has(partner, env);
            if (peers.containsKey(partner.peer)) {
                early.stream().filter(piece -> piece < opened.pieces()).forEach(piece -> gains(partner, piece, env));
                interest(partner, env);
            }
        }
        if (opened.finished()) {
            env.out(new TorrentOutput.Notify(new TorrentEvent.Complete()));
        }
    }

    /** Applies the peer's initial bitfield. */
    private void has(SwarmPeer partner, Env<? super TorrentOutput> env) {
        PiecePicker known = picker;
        if (known == null || partner.has.cardinality() == known.pieces()) {
            return;
        }
        int pieces = known.pieces();
        if (!partner.hasAll && !partner.bits.isEmpty() && partner.bits.length() != Math.ceilDiv(pieces, 8)) {
            drop(partner, "sent a bitfield of the wrong length", env);
            return;
        }
        for (int piece = 0; piece < pieces && (partner.hasAll || !partner.bits.isEmpty()); piece++) {
            if (partner.hasAll || (partner.bits.at(piece / 8) & 0x80 >> piece % 8) != 0) {
                gains(partner, piece, env);
            }
        }
        partner.bits = Bytes.EMPTY;
        interest(partner, env);
    }

    private void gains(SwarmPeer partner, int piece, Env<? super TorrentOutput> env) {
        PiecePicker known = picker;
        if (piece < 0 || piece >= (known == null ? 1 << 23 : known.pieces())) {
            drop(partner, "has a piece " + piece + ", which there is not", env);
            return;
        }
        if (!partner.has.get(piece)) {
            partner.has.set(piece);
            if (known != null) {
                known.count(piece, 1);
                partner.useful += known.needs(piece) ? 1 : 0;
            }
        }
    }

    /** Updates the interest in a peer, and sends requests if it has unchoked this side. */
    private void interest(SwarmPeer partner, Env<? super TorrentOutput> env) {
        PiecePicker known = picker;
        if (known == null || !peers.containsKey(partner.peer)) {
            return;
        }
        if (known.complete() && partner.isSeed(known.pieces())) {
            addresses.markSeeder(partner.address());
            drop(partner, "both have everything", env);
            return;
        }
        if (partner.interested != partner.useful > 0) {
            partner.interested = partner.useful > 0;
            partner.send(new WireMessage.Interest(partner.interested), env);
        }
        downloads.request(partner, known, env);
    }

    // ---- verification

    private void checked(TorrentInput.Checked in, Env<? super TorrentOutput> env) {
        PiecePicker known = picker;
        if (known == null || known.has(in.piece())) {
            return;
        }
        if (corruption.checked(in.piece(), in.right())) {
            peers.values().stream().filter(corruption::isBanned).toList().forEach(one -> ban(one, env));
        }
        if (!in.right()) {
            downloads.waste(known.markCorrupt(in.piece()) ? known.bytesOf(in.piece()) : 0);
            env.out(new TorrentOutput.Notify(new TorrentEvent.Wrong(in.piece())));
            downloads.requestFromAll(known, env);
            return;
        }
        known.markVerified(in.piece());
        env.out(new TorrentOutput.Notify(new TorrentEvent.Got(in.piece())));
        if (known.finished()) {
            emitState(env);
            env.out(new TorrentOutput.Notify(new TorrentEvent.Complete()));
        }
        for (SwarmPeer partner : List.copyOf(peers.values())) {
            if (partner.has.get(in.piece())) {
                partner.useful--;
            } else {
                partner.send(new WireMessage.Have(in.piece()), env);
            }
            if (partner.useful == 0) {
                interest(partner, env);
            }
        }
    }

    private void ban(SwarmPeer partner, Env<? super TorrentOutput> env) {
        env.out(new TorrentOutput.Notify(new TorrentEvent.Banned(partner.at)));
        addresses.forget(partner.address());
        drop(partner, "has given wrong pieces", env);
    }

    // ---- choking

    private void wants(SwarmPeer partner, boolean wanted, Env<? super TorrentOutput> env) {
        partner.choking.interested = wanted;
        if (!wanted) {
            setUnchoked(partner, false, env);
        } else if (peers.values().stream()
                        .filter(one -> one.choking.isUnchoked())
                        .count()
                < config.slots()) {
            // A free slot is granted without waiting for the next round.
            setUnchoked(partner, true, env);
        }
    }

    private void setUnchoked(SwarmPeer partner, boolean open, Env<? super TorrentOutput> env) {
        if (partner.choking.setUnchoked(open)) {
            partner.send(new WireMessage.Choke(!open), env);
            if (!open) {
                uploads.refuse(partner, env);
            }
        }
    }

    // ---- timers

    private void tick(Env<? super TorrentOutput> env) {
        uploads.tick(peers.values(), env);
        if (env.nowNs() < secondNs) {
            return;
        }
        secondNs = env.nowNs() + SECOND;
        metadata.tick(env.nowNs());
        for (SwarmPeer partner : List.copyOf(peers.values())) {
            tickPeer(partner, env);
        }
        requestMetadata(env);
        if (env.nowNs() >= roundNs) {
            roundNs = env.nowNs() + ROUND_NS;
            capacity.idleVictim(picker != null && picker.complete(), env.nowNs())
                    .ifPresent(one -> evict(one, "neither wants anything, and places are short", env));
            round(env);
        }
        if (env.nowNs() >= contactsNs) {
            contactsNs = env.nowNs() + PEX_INTERVAL_NS;
            if (!isPrivate) {
                int pieces = picker == null ? 0 : picker.pieces();
                peers.values().stream()
                        .filter(partner -> partner.extensions.pexId != 0)
                        .forEach(partner -> partner.extensions
                                .pex(peers.values(), pieces)
                                .ifPresent(message -> sendExtended(partner, partner.extensions.pexId, message, env)));
            }
        }
        dial(env);
        emitState(env);
    }

    private void emitState(Env<? super TorrentOutput> env) {
        PiecePicker known = picker;
        long seeds = peers.values().stream()
                .filter(one -> one.isSeed(known == null ? 0 : known.pieces()))
                .count();
        env.out(new TorrentOutput.Notify(new TorrentEvent.State(
                peers.size(), (int) seeds, downloads.received(), uploads.sent(), downloads.wasted())));
    }

    private void tickPeer(SwarmPeer partner, Env<? super TorrentOutput> env) {
        if (partner.liveness.isSilent(env.nowNs())) {
            drop(partner, "silent", env);
            return;
        }
        if (partner.liveness.pollKeepAlive(env.nowNs())) {
            partner.send(new WireMessage.KeepAlive(), env);
        }
        PiecePicker known = picker;
        if (known != null) {
            downloads.tick(partner, known, env);
        }
    }

    private void round(Env<? super TorrentOutput> env) {
        peers.values().forEach(partner -> partner.choking.beginRound(slots.round() + 1));
        Set<Integer> open = slots.next(capacity.uploadCandidates(), picker != null && picker.complete(), env.random());
        for (SwarmPeer partner : peers.values()) {
            setUnchoked(partner, open.contains(partner.peer), env);
            partner.choking.endRound();
        }
    }
}
