package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.Metainfo;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state machine that downloads and uploads one torrent. The package documentation gives an overview. */
public final class TorrentMachine implements Machine<TorrentInput, TorrentOutput> {
    private static final long SECOND = 1_000_000_000L;
    private static final long ROUND_NS = 10 * SECOND;
    private static final int LUCKY_ROUNDS = 3;
    private static final int PER_HOME_MAX = 4;
    private static final long CONTACTS_NS = 60 * SECOND;
    private static final long NUDGE_NS = SECOND;
    private static final long ALIVE_NS = 100 * SECOND;
    private static final long SILENT_NS = 180 * SECOND;
    private static final long IDLE_NS = 300 * SECOND;
    private static final long LASTED_NS = 60 * SECOND;

    private final TorrentConfig config;
    private final Bytes peerId;
    private final Function<Metainfo, BitSet> unwanted;
    private final Metadata metadata;
    private final Contacts contacts;
    private final Slots slots;
    private final Uploads uploads;
    private final Map<Integer, Partner> partners = new LinkedHashMap<>();
    private final Blame blame = new Blame();
    private final Downloads downloads = new Downloads(partners.values(), blame);
    private @Nullable Picker picker;
    private boolean secret;
    private int dialing;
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
        metadata = new Metadata(infoHash);
        contacts = new Contacts(config.privateAddresses());
        slots = new Slots(config.slots(), LUCKY_ROUNDS, true);
        uploads = new Uploads(config.uploadPerSecond());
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
            contactsNs = env.nowNs() + CONTACTS_NS;
        }
        switch (input) {
            case TorrentInput.Linked in -> linked(in, env);
            case TorrentInput.Unlinked in -> {
                Partner gone = partners.get(in.peer());
                if (gone != null) {
                    forget(gone, env);
                }
            }
            case TorrentInput.NotReached in -> {
                dialing--;
                contacts.left(in.at(), false, env.nowNs());
                dial(env);
            }
            case TorrentInput.Received in -> {
                Partner from = partners.get(in.peer());
                if (from != null) {
                    from.heardAtNs = env.nowNs();
                    try {
                        received(from, in.message(), env);
                    } catch (IllegalArgumentException nonsense) {
                        drop(from, "sent a malformed message: " + nonsense.getMessage(), env);
                    }
                }
            }
            case TorrentInput.Known in -> known(in.torrent());
            case TorrentInput.Opened in -> opened(in, env);
            case TorrentInput.Checked in -> checked(in, env);
            case TorrentInput.Served in -> {
                Partner to = partners.get(in.peer());
                if (to != null) {
                    uploads.served(to, in.bytes(), env);
                }
            }
            case TorrentInput.Found in -> {
                in.peers().forEach(at -> contacts.found(at, in.own()));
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
        Partner partner = new Partner(in.peer(), in.at(), in.dialed(), in.theirs(), env.nowNs());
        if (in.theirs().peerId().equals(peerId)) {
            contacts.forget(in.at());
            env.out(new TorrentOutput.Drop(in.peer(), "that is ourselves"));
            return;
        }
        Partner same = partners.values().stream()
                .filter(one -> one.theirs.peerId().equals(in.theirs().peerId())
                        && one.at.ip().equals(in.at().ip()))
                .findFirst()
                .orElse(null);
        if (same != null && !isKept(partner, same)) {
            if (in.dialed() && !same.dialed) {
                isReachedAt(same, in.at().port(), env.nowNs());
            } else {
                contacts.left(in.at(), true, env.nowNs());
            }
            env.out(new TorrentOutput.Drop(in.peer(), "connected already"));
            return;
        }
        if (same != null) {
            partner.reachedAt = same.address().port();
            drop(same, "connected already", env);
        }
        long housemates = partners.values().stream()
                .filter(one -> one.home.equals(partner.home))
                .count();
        // More dials may succeed than there are slots, so some slots stay reserved for inbound connections.
        int places = config.peersMax() - (in.dialed() ? config.peersMax() / 4 : 0);
        if (blame.isBanned(partner) || (partners.size() >= places && !partner.webSeed) || housemates >= PER_HOME_MAX) {
            contacts.left(in.at(), true, env.nowNs());
            env.out(new TorrentOutput.Drop(in.peer(), "no place"));
            return;
        }
        partners.put(partner.peer, partner);
        partner.round(slots.round());
        contacts.use(partner.address());
        Picker here = picker;
        if (here != null) {
            sayWhatIsHere(partner, here, env);
        } else if (partner.theirs.fast()) {
            partner.say(new WireMessage.AllOrNone(false), env);
        }
        if (partner.theirs.extended()) {
            partner.say(extended(), env);
        }
        if (partner.theirs.dht() && config.dht() && !secret) {
            partner.say(new WireMessage.DhtPort(config.port()), env);
        }
    }

    /** Records a peer's listening port, so that it is not dialed while it is connected. */
    private void isReachedAt(Partner partner, int port, long nowNs) {
        if (partner.reachedAt != port) {
            contacts.left(partner.address(), true, nowNs);
            partner.reachedAt = port;
            contacts.use(partner.address());
        }
    }

    /**
     * Resolves a duplicate connection after both sides have dialed. As in libtorrent, both keep the one that the side
     * with the lower port initiated.
     */
    private boolean isKept(Partner now, Partner before) {
        if (now.dialed == before.dialed) {
            return false;
        }
        int theirPort = (now.dialed ? now : before).at.port();
        boolean ours =
                theirPort == config.port() ? peerId.compareTo(now.theirs.peerId()) < 0 : config.port() < theirPort;
        return ours == now.dialed;
    }

    private WireMessage extended() {
        return new WireMessage.Extended(0, Extensions.handshake(metadata.bytes(), config.port(), !secret));
    }

    private void sayWhatIsHere(Partner partner, Picker known, Env<? super TorrentOutput> env) {
        BitSet have = known.have();
        if (partner.theirs.fast() && (have.isEmpty() || known.complete())) {
            partner.say(new WireMessage.AllOrNone(known.complete()), env);
        } else if (!have.isEmpty()) {
            byte[] bits = new byte[Math.ceilDiv(known.pieces(), 8)];
            have.stream().forEach(piece -> bits[piece / 8] |= (byte) (0x80 >> piece % 8));
            partner.say(new WireMessage.Pieces(Bytes.wrap(bits)), env);
        }
    }

    private void drop(Partner partner, String reason, Env<? super TorrentOutput> env) {
        env.out(new TorrentOutput.Drop(partner.peer, reason));
        forget(partner, env);
    }

    private void forget(Partner gone, Env<? super TorrentOutput> env) {
        partners.remove(gone.peer);
        metadata.leave(gone);
        contacts.left(gone.address(), env.nowNs() - gone.sinceNs > LASTED_NS, env.nowNs());
        Picker known = picker;
        if (known != null) {
            downloads.release(gone, known);
            gone.has.stream().forEach(piece -> known.count(piece, -1));
            downloads.askAll(known, env);
        }
        describe(env);
        dial(env);
    }

    private void dial(Env<? super TorrentOutput> env) {
        int room = config.dialingMax() - dialing;
        // Dialing stops when half of the connection slots are in use.
        if (room <= 0 || 2 * partners.size() >= config.peersMax()) {
            return;
        }
        partners.values().forEach(partner -> contacts.use(partner.address()));
        boolean complete = picker != null && picker.complete();
        for (Endpoint at : contacts.take(room, complete, env.nowNs())) {
            dialing++;
            env.out(new TorrentOutput.Dial(at));
        }
    }

    // ---- messages

    private void received(Partner from, WireMessage message, Env<? super TorrentOutput> env) {
        switch (message) {
            case WireMessage.KeepAlive m -> {}
            case WireMessage.Choke m -> {
                from.choked = m.choked();
                if (m.choked() && !from.theirs.fast() && picker != null) {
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
                    Uploads.reject(from, m.block(), env);
                } else {
                    uploads.asked(from, m.block(), picker, env);
                }
            }
            case WireMessage.Cancel m -> uploads.cancelled(from, m.block(), env);
            case WireMessage.Reject m -> {
                if (picker != null) {
                    Downloads.refused(from, m.block(), picker);
                }
            }
            case WireMessage.Data m -> {
                if (picker == null || !downloads.came(from, m, picker, env)) {
                    drop(from, "sent unrequested data", env);
                }
            }
            case WireMessage.Extended m -> extended(from, m, env);
            case WireMessage.DhtPort m -> {
                if (m.port() > 0 && !secret && !from.dhtTold) {
                    from.dhtTold = true;
                    env.out(new TorrentOutput.Notify(new TorrentEvent.DhtNode(new Endpoint(from.at.ip(), m.port()))));
                }
            }
            case WireMessage.Hint m -> {}
            case WireMessage.Other m -> {}
        }
    }

    private void extended(Partner from, WireMessage.Extended message, Env<? super TorrentOutput> env) {
        switch (message.kind()) {
            case 0 -> {
                isReachedAt(from, Extensions.greeted(from, message.body()), env.nowNs());
                describe(env);
            }
            case Extensions.METADATA -> {
                switch (metadata.received(from, message.body(), env.nowNs())) {
                    case Metadata.Outcome.Nothing unused -> describe(env);
                    case Metadata.Outcome.Answer answer ->
                        answer.messages().forEach(one -> tell(from, from.metadataKind, one, env));
                    case Metadata.Outcome.Wrong unused -> {
                        contacts.forget(from.address());
                        drop(from, "gave another torrent", env);
                    }
                    case Metadata.Outcome.Whole whole -> {
                        metadata.known(whole.info());
                        env.out(new TorrentOutput.Notify(described(whole.info())));
                    }
                }
            }
            case Extensions.CONTACTS -> {
                // BEP 11 allows one message per minute. More would evict the addresses from other sources.
                if (!secret && env.nowNs() >= from.contactsAgainNs) {
                    from.contactsAgainNs = env.nowNs() + CONTACTS_NS / 2;
                    Extensions.told(message.body()).forEach(at -> contacts.found(at, false));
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
        } catch (IllegalArgumentException hostile) {
            return new TorrentEvent.Useless(String.valueOf(hostile.getMessage()));
        }
    }

    private void tell(Partner to, int kind, Bytes body, Env<? super TorrentOutput> env) {
        if (kind != 0) {
            to.say(new WireMessage.Extended(kind, body), env);
        }
    }

    /** Requests the metadata if it is still unknown. */
    private void describe(Env<? super TorrentOutput> env) {
        for (Partner partner : partners.values()) {
            metadata.begin(partner, env.nowNs())
                    .forEach(question -> tell(partner, partner.metadataKind, question, env));
        }
    }

    private void known(Metainfo torrent) {
        secret = torrent.secret();
        metadata.known(torrent.info());
    }

    // ---- availability

    private void opened(TorrentInput.Opened in, Env<? super TorrentOutput> env) {
        Picker opened = new Picker(in.torrent(), in.have(), unwanted.apply(in.torrent()));
        picker = opened;
        known(in.torrent());
        for (Partner partner : List.copyOf(partners.values())) {
            if (partner.theirs.extended()) {
                partner.say(extended(), env);
            }
            opened.have().stream().forEach(piece -> partner.say(new WireMessage.Have(piece), env));
            BitSet early = (BitSet) partner.has.clone();
            partner.has.clear();
            has(partner, env);
            if (partners.containsKey(partner.peer)) {
                early.stream().filter(piece -> piece < opened.pieces()).forEach(piece -> gains(partner, piece, env));
                interest(partner, env);
            }
        }
        if (opened.finished()) {
            env.out(new TorrentOutput.Notify(new TorrentEvent.Complete()));
        }
    }

    /** Applies the peer's initial bitfield. */
    private void has(Partner partner, Env<? super TorrentOutput> env) {
        Picker known = picker;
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

    private void gains(Partner partner, int piece, Env<? super TorrentOutput> env) {
        Picker known = picker;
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
    private void interest(Partner partner, Env<? super TorrentOutput> env) {
        Picker known = picker;
        if (known == null || !partners.containsKey(partner.peer)) {
            return;
        }
        if (known.complete() && partner.isSeed(known.pieces())) {
            contacts.isSeed(partner.address());
            drop(partner, "both have everything", env);
            return;
        }
        if (partner.interested != partner.useful > 0) {
            partner.interested = partner.useful > 0;
            partner.say(new WireMessage.Interest(partner.interested), env);
        }
        downloads.ask(partner, known, env);
    }

    // ---- verification

    private void checked(TorrentInput.Checked in, Env<? super TorrentOutput> env) {
        Picker known = picker;
        if (known == null || known.has(in.piece())) {
            return;
        }
        if (blame.checked(in.piece(), in.right())) {
            partners.values().stream().filter(blame::isBanned).toList().forEach(one -> ban(one, env));
        }
        if (!in.right()) {
            downloads.waste(known.wrong(in.piece()) ? known.bytesOf(in.piece()) : 0);
            env.out(new TorrentOutput.Notify(new TorrentEvent.Wrong(in.piece())));
            downloads.askAll(known, env);
            return;
        }
        known.right(in.piece());
        env.out(new TorrentOutput.Notify(new TorrentEvent.Got(in.piece())));
        if (known.finished()) {
            tellState(env);
            env.out(new TorrentOutput.Notify(new TorrentEvent.Complete()));
        }
        for (Partner partner : List.copyOf(partners.values())) {
            if (partner.has.get(in.piece())) {
                partner.useful--;
            } else {
                partner.say(new WireMessage.Have(in.piece()), env);
            }
            if (partner.useful == 0) {
                interest(partner, env);
            }
        }
    }

    private void ban(Partner partner, Env<? super TorrentOutput> env) {
        env.out(new TorrentOutput.Notify(new TorrentEvent.Banned(partner.at)));
        contacts.forget(partner.address());
        drop(partner, "has given wrong pieces", env);
    }

    // ---- choking

    private void wants(Partner partner, boolean wanted, Env<? super TorrentOutput> env) {
        partner.wanting = wanted;
        if (!wanted) {
            letIn(partner, false, env);
        } else if (partners.values().stream().filter(one -> one.letIn).count() < config.slots()) {
            // A free slot is granted without waiting for the next round.
            letIn(partner, true, env);
        }
    }

    private void letIn(Partner partner, boolean open, Env<? super TorrentOutput> env) {
        if (open) {
            partner.hasTurn();
        }
        if (partner.letIn != open) {
            partner.letIn = open;
            partner.say(new WireMessage.Choke(!open), env);
            if (!open) {
                uploads.refuse(partner, env);
            }
        }
    }

    // ---- timers

    private void tick(Env<? super TorrentOutput> env) {
        uploads.tick(partners.values(), env);
        if (env.nowNs() < secondNs) {
            return;
        }
        secondNs = env.nowNs() + SECOND;
        metadata.tick(env.nowNs());
        for (Partner partner : List.copyOf(partners.values())) {
            lookAt(partner, env);
        }
        describe(env);
        if (env.nowNs() >= roundNs) {
            roundNs = env.nowNs() + ROUND_NS;
            makeRoom(env);
            round(env);
        }
        if (env.nowNs() >= contactsNs) {
            contactsNs = env.nowNs() + CONTACTS_NS;
            if (!secret) {
                int pieces = picker == null ? 0 : picker.pieces();
                partners.values().stream()
                        .filter(partner -> partner.contactsKind != 0)
                        .forEach(partner -> Extensions.contacts(partner, partners.values(), pieces)
                                .ifPresent(told -> tell(partner, partner.contactsKind, told, env)));
            }
        }
        dial(env);
        tellState(env);
    }

    private void tellState(Env<? super TorrentOutput> env) {
        Picker known = picker;
        long seeds = partners.values().stream()
                .filter(one -> one.isSeed(known == null ? 0 : known.pieces()))
                .count();
        env.out(new TorrentOutput.Notify(new TorrentEvent.State(
                partners.size(), (int) seeds, downloads.received(), uploads.sent(), downloads.wasted())));
    }

    private void lookAt(Partner partner, Env<? super TorrentOutput> env) {
        if (env.nowNs() - partner.heardAtNs > SILENT_NS) {
            drop(partner, "silent", env);
            return;
        }
        // Transmission reads data that arrived with the handshake only when more data follows.
        boolean nudge = !partner.nudged && env.nowNs() - partner.sinceNs >= NUDGE_NS;
        partner.nudged |= nudge;
        if (nudge || env.nowNs() - partner.saidAtNs > ALIVE_NS) {
            partner.say(new WireMessage.KeepAlive(), env);
        }
        Picker known = picker;
        if (known != null) {
            downloads.lookAt(partner, known, env);
        }
    }

    /** Drops the longest-idle peer when slots are scarce, because idle peers would otherwise occupy them all. */
    private void makeRoom(Env<? super TorrentOutput> env) {
        boolean complete = picker != null && picker.complete();
        boolean crowded = partners.size() >= config.peersMax()
                || (2 * partners.size() >= config.peersMax() && contacts.hasDue(complete, env.nowNs()));
        if (crowded) {
            partners.values().stream()
                    .filter(one -> !one.interested && !one.wanting && env.nowNs() - one.tradedAtNs > IDLE_NS)
                    .min(Comparator.comparingLong(one -> one.tradedAtNs))
                    .ifPresent(one -> drop(one, "neither wants anything, and places are short", env));
        }
    }

    private void round(Env<? super TorrentOutput> env) {
        List<Partner> wanting = new ArrayList<>();
        for (Partner partner : partners.values()) {
            partner.round(slots.round() + 1);
            if (partner.wanting) {
                wanting.add(partner);
            }
        }
        Set<Integer> open = slots.next(wanting, picker != null && picker.complete(), env.random());
        for (Partner partner : partners.values()) {
            letIn(partner, open.contains(partner.peer), env);
            partner.gaveBefore = partner.gaveNow;
            partner.gaveNow = 0;
        }
    }
}
