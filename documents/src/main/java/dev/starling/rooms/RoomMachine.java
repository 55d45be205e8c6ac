package dev.starling.rooms;

import static dev.starling.rooms.Delivery.send;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.document.Document;
import dev.starling.document.SyncMessages;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.document.wire.MalformedUpdate.DocumentFull;
import dev.starling.encoding.PeerId;
import dev.starling.rooms.Voice.Member;
import dev.starling.rooms.Voice.Own;
import dev.starling.rooms.Voice.Visitor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one room on one peer. It is a {@code y-websocket} server for browsers, and it tracks the
 * presence of all local and remote clients. The caller replicates the document between peers. The machine accesses the
 * document only within {@link #handle}.
 *
 * <p>Changes are sent at the next {@link RoomInput.Tick}, which is due at once. A driver delivers its other waiting
 * inputs first, so that a busy room sends fewer and longer messages.
 */
public final class RoomMachine implements Machine<RoomInput, RoomOutput> {
    static final int SYNC = 0;
    static final int AWARENESS = 1;
    static final int QUERY = 3;
    /** An extension of {@code y-websocket}: a short ephemeral update, such as a cursor position. */
    static final int GLIMPSE = 64;
    /** An extension: the URLs of the peers that serve this room. */
    static final int DOORS = 65;
    /** An extension: a fragment of a long message. */
    static final int PIECE = 66;

    /** The number of ephemeral messages that a receiver acknowledges at once. */
    public static final int TAKEN_AT_ONCE = Taker.TAKEN_AT_ONCE;

    private static final int TRY_LATER = 1013;
    private static final int TOO_LONG = 4413;
    private static final int WORD_BYTES_MAX = 32 << 10;
    /** In larger rooms, a new peer learns of the others only from their periodic messages. */
    private static final int ANSWERING_MEMBERS_MAX = 50;

    private static final int MEMBERS_MAX = 2_000;
    private static final int DOORS_SEEN_MAX = 1_000;
    private static final long RENEWAL_NS = 15_000_000_000L;

    private record Edit(byte[] update, @Nullable Object origin) {}

    private final Document document;
    private final RoomConfig config;
    private final Presences presences;
    private final LengthLimit limit;
    private final Map<Long, Visitor> visitors = new LinkedHashMap<>();
    private final SortedMap<PeerId, Member> members = new TreeMap<>();
    private final SortedMap<PeerId, Taker> neighbours = new TreeMap<>();
    private final List<Edit> edits = new ArrayList<>();
    private List<String> doors = List.of();
    private List<String> spareDoors = List.of();
    private final SequencedSet<String> doorsSeen = new LinkedHashSet<>();
    private boolean doorsChanged;
    private boolean greeting = true;
    private long wordNs;
    private long renewalNs = Env.NEVER;
    private final Set<Long> untold = new LinkedHashSet<>();
    private int publishing;
    private boolean resting;
    /**
     * Whether the browser's update that is being applied may release pending updates of other clients, which that
     * browser also needs.
     */
    private boolean releasing;

    /** Creates an empty room. From now on, it forwards all changes of the document to its browsers. */
    public RoomMachine(Document document, RoomConfig config) {
        this.document = document;
        this.config = config;
        presences = new Presences(config.clientsMax());
        limit = new LengthLimit(document, config.documentBytesMax());
        document.onUpdate((update, origin) -> {
            if (!visitors.isEmpty()) {
                edits.add(new Edit(update, releasing ? null : origin));
            }
        });
    }

    /** Returns the state of every client in the room as JSON, by client id. */
    public SortedMap<Long, String> shown() {
        SortedMap<Long, String> shown = new TreeMap<>();
        for (ClientState state : presences.states(presences.present())) {
            shown.put(state.client(), Objects.requireNonNull(state.json()));
        }
        return shown;
    }

    /** Returns the number of connected browsers. */
    public int visitors() {
        return visitors.size();
    }

    /**
     * Returns whether an origin belongs to a current or former peer of the room. A page outlives the peer that served
     * it and may then connect here.
     */
    public boolean wasDoor(String origin) {
        return doorsSeen.stream().anyMatch(door -> Door.isFrom(door, origin));
    }

    /** Returns the URLs at which browsers can join the room, starting with this peer's. */
    public List<String> doors() {
        Set<String> all = new LinkedHashSet<>(doors);
        members.values().forEach(member -> all.addAll(member.doors));
        all.addAll(spareDoors);
        return List.copyOf(all);
    }

    @Override
    public void handle(RoomInput input, Env<? super RoomOutput> env) {
        switch (input) {
            case RoomInput.Entered(long visitor) -> entered(new Visitor(visitor), env);
            case RoomInput.Said(long visitor, Bytes message) -> {
                Visitor from = visitors.get(visitor);
                if (from != null) {
                    said(from, message, env);
                }
            }
            case RoomInput.Left(long visitor) -> left(visitor, env);
            case RoomInput.Shown shown -> show(shown.state().orElse(null), env);
            case RoomInput.Doors(List<String> own) -> {
                doors = own.stream().filter(Door::isOne).toList();
                doorsChanged = true;
                wordNs = env.nowNs();
            }
            case RoomInput.SpareDoors(List<String> others) -> {
                doorsChanged |= !others.equals(spareDoors);
                spareDoors = others;
            }
            case RoomInput.Heard(PeerId from, Bytes word) -> heard(from, word, env);
            case RoomInput.Near(PeerId neighbour, boolean takes) -> {
                neighbours.remove(neighbour);
                if (takes) {
                    Taker taker = new Taker();
                    taker.owe(presences.ours());
                    neighbours.put(neighbour, taker);
                    tellGlimpses(neighbour, taker, env);
                }
            }
            case RoomInput.Took(PeerId neighbour) -> {
                Taker taker = neighbours.get(neighbour);
                if (taker != null) {
                    taker.took();
                    tellGlimpses(neighbour, taker, env);
                }
            }
            case RoomInput.Glimpsed(PeerId from, Bytes glimpses) -> glimpsed(from, glimpses, env);
            case RoomInput.Rested rested -> resting = false;
            case RoomInput.Published published -> {
                publishing--;
                tellPeers(List.of(), env);
            }
            case RoomInput.Tick tick -> tick(env);
            case RoomInput.Closed closed -> {
                List.copyOf(visitors.keySet())
                        .forEach(
                                visitor -> env.out(new RoomOutput.Dismiss(visitor, 1001, "this peer leaves the room")));
                visitors.clear();
                env.out(new RoomOutput.Publish(new PeerWord(0, List.of(), List.of(), Map.of()).encoded()));
            }
        }
    }

    @Override
    public long deadlineNs() {
        boolean due = !edits.isEmpty() || presences.hasNews() || (presences.hasGlimpses() && !resting) || doorsChanged;
        return due ? Long.MIN_VALUE : Math.min(wordNs, renewalNs);
    }

    // ---- browsers

    private void entered(Visitor visitor, Env<? super RoomOutput> env) {
        if (visitors.size() >= config.visitorsMax()) {
            refuse(RoomRefusal.FULL, env);
            env.out(new RoomOutput.Dismiss(visitor.number, TRY_LATER, "the room is full"));
            return;
        }
        settle(env);
        visitors.put(visitor.number, visitor);
        send(visitor, RoomMessages.message(SYNC, SyncMessages.hello(document)), env);
        List<Long> present = presences.present();
        if (!present.isEmpty()) {
            send(visitor, RoomMessages.awareness(presences.states(present)), env);
        }
    }

    private void left(long visitor, Env<? super RoomOutput> env) {
        Visitor gone = visitors.remove(visitor);
        if (gone != null) {
            presences.gone(gone, env.nowNs());
        }
    }

    private void dismiss(Visitor visitor, int code, String why, Env<? super RoomOutput> env) {
        left(visitor.number, env);
        env.out(new RoomOutput.Dismiss(visitor.number, code, why));
    }

    private void said(Visitor from, Bytes message, Env<? super RoomOutput> env) {
        ByteReader in = new ByteReader(message.shared());
        try {
            int type = (int) in.varUint();
            switch (type) {
                case SYNC -> sync(from, message.slice(message.length() - in.left(), message.length()), env);
                case AWARENESS -> shows(from, new ByteReader(in.block()), env);
                case QUERY -> send(from, RoomMessages.awareness(presences.states(presences.present())), env);
                case GLIMPSE -> glimpse(from, message.slice(message.length() - in.left(), message.length()), env);
                case DOORS -> wantsDoors(from, env);
                case PIECE -> from.takesPieces = true;
                // This is an unknown type, or an auth message, which only servers send.
                default -> refuse(RoomRefusal.MALFORMED, env);
            }
        } catch (DocumentFull full) {
            refuse(RoomRefusal.DOCUMENT_TOO_LONG, env);
            dismiss(from, TOO_LONG, "the document is full: " + full.getMessage(), env);
        } catch (MalformedUpdate wrong) {
            // As with y-websocket's own server, the connection stays open and the part before the error applies.
            refuse(RoomRefusal.MALFORMED, env);
        }
    }

    private void sync(Visitor from, Bytes message, Env<? super RoomOutput> env) {
        boolean writes = !message.isEmpty() && message.at(0) != 0;
        from.answered |= writes;
        if (writes && !limit.takes(message)) {
            refuse(RoomRefusal.DOCUMENT_TOO_LONG, env);
            dismiss(
                    from,
                    TOO_LONG,
                    "the document has reached its size limit of " + config.documentBytesMax() + " bytes",
                    env);
            return;
        }
        releasing = document.isWaiting();
        try {
            SyncMessages.received(message.toArray(), document, from)
                    .ifPresent(answer -> send(from, RoomMessages.message(SYNC, answer), env));
        } finally {
            releasing = false;
        }
    }

    /** Handles an awareness update, in which a browser sends its own state and echoes those of others. */
    private void shows(Visitor from, ByteReader in, Env<? super RoomOutput> env) {
        for (ClientState state : ClientState.read(in)) {
            boolean first = !from.clients.contains(state.client());
            if (state.json() != null && state.json().length() > config.stateBytesMax()) {
                refuse(RoomRefusal.STATE_TOO_LONG, env);
            } else if (first && state.json() != null && from.clients.size() >= config.clientsOfOneMax()) {
                if (presences.clock(state.client()) < state.clock()) {
                    refuse(RoomRefusal.TOO_MANY, env);
                }
            } else {
                Presences.Taken taken = presences.take(state, from, env.nowNs());
                if (presences.voice(state.client()) == from) {
                    from.clients.add(state.client());
                }
                answer(taken, state.client(), env, gone -> send(from, RoomMessages.awareness(List.of(gone)), env));
            }
        }
    }

    private interface Contradiction {
        void say(ClientState gone);
    }

    /**
     * Acts on the result of an update. A client that was wrongly removed is notified, so that it announces itself with
     * a higher clock.
     */
    private void answer(Presences.Taken taken, long client, Env<? super RoomOutput> env, Contradiction contradiction) {
        switch (taken) {
            case NEWS, KNOWN -> {}
            case GONE_SINCE -> contradiction.say(presences.state(client));
            case NOT_THEIRS -> refuse(RoomRefusal.NOT_THEIRS, env);
            case FULL -> refuse(RoomRefusal.TOO_MANY, env);
        }
    }

    private void glimpse(Visitor from, Bytes glimpse, Env<? super RoomOutput> env) {
        if (glimpse.length() > config.glimpseBytesMax()) {
            refuse(RoomRefusal.STATE_TOO_LONG, env);
            return;
        }
        Taker taker = from.taker;
        if (taker == null) {
            taker = new Taker();
            taker.owe(presences.present());
            from.taker = taker;
            wantsDoors(from, env);
            tellGlimpses(from, env);
        } else if (glimpse.isEmpty()) {
            taker.took();
            tellGlimpses(from, env);
        }
        if (!glimpse.isEmpty() && !from.clients.isEmpty()) {
            long client = from.clients.iterator().next();
            if (presences.glimpse(client, from, glimpse)) {
                // This is sent at once, because the neighbours batch updates for their own browsers.
                tellNeighbours(List.of(client), env);
            }
        }
    }

    private void wantsDoors(Visitor from, Env<? super RoomOutput> env) {
        from.wantsDoors = true;
        send(from, RoomMessages.doors(doors()), env);
    }

    // ---- the local application

    private void show(@Nullable String json, Env<? super RoomOutput> env) {
        long client = document.client();
        presences.take(new ClientState(client, presences.clock(client) + 1, json), Own.APPLICATION, env.nowNs());
        renewalNs = json == null ? Env.NEVER : env.nowNs() + RENEWAL_NS;
    }

    // ---- other peers

    private void heard(PeerId from, Bytes encoded, Env<? super RoomOutput> env) {
        PeerWord word;
        try {
            word = PeerWord.read(encoded);
        } catch (MalformedUpdate wrong) {
            refuse(RoomRefusal.MALFORMED, env);
            return;
        }
        Member member = members.get(from);
        if (member == null) {
            if (members.size() < ANSWERING_MEMBERS_MAX) {
                // A new peer learns of the local clients at once.
                greeting = true;
                wordNs = env.nowNs();
            }
            if (word.silenceMs() == 0) {
                return;
            }
            if (members.size() >= MEMBERS_MAX) {
                refuse(RoomRefusal.FULL, env);
                return;
            }
            member = new Member(from);
            members.put(from, member);
        }
        if (!word.doors().equals(member.doors)) {
            member.doors = word.doors();
            doorsSeen.addAll(word.doors());
            while (doorsSeen.size() > DOORS_SEEN_MAX) {
                doorsSeen.removeFirst();
            }
            doorsChanged = true;
        }
        if (word.silenceMs() == 0) {
            gone(member, env.nowNs());
            return;
        }
        long silenceNs = Math.min(word.silenceMs(), 600_000) * 1_000_000;
        member.silentFromNs = env.nowNs() + silenceNs;
        for (ClientState state : word.states()) {
            if (state.json() == null && presences.isOurs(state.client()) && presences.voice(state.client()) != null) {
                contradicted(state, env);
            } else {
                Presences.Taken taken = presences.take(state, member, env.nowNs());
                presences.vouched(state.client(), member, env.nowNs() + 2 * silenceNs);
                answer(taken, state.client(), env, gone -> publish(List.of(gone), Map.of(), env));
            }
        }
        if (!member.beside) {
            glimpsed(member, word.glimpses());
        }
    }

    private void glimpsed(PeerId from, Bytes encoded, Env<? super RoomOutput> env) {
        Member member = members.get(from);
        // A peer that has sent no presence message may not know the room's secret. Its updates are repeated soon.
        if (member != null) {
            member.beside = !encoded.isEmpty();
            try {
                glimpsed(member, member.beside ? PeerWord.readGlimpses(new ByteReader(encoded.shared())) : Map.of());
            } catch (MalformedUpdate wrong) {
                refuse(RoomRefusal.MALFORMED, env);
            }
        }
    }

    private void glimpsed(Member by, Map<Long, Bytes> glimpses) {
        glimpses.forEach((client, glimpse) -> {
            if (glimpse.length() <= config.glimpseBytesMax()) {
                presences.glimpse(client, by, glimpse);
            }
        });
    }

    /** Handles a remote claim that a local client has left. */
    private void contradicted(ClientState gone, Env<? super RoomOutput> env) {
        ClientState known = presences.state(gone.client());
        if (known.json() == null || gone.clock() < known.clock()) {
            return;
        }
        if (presences.voice(gone.client()) instanceof Visitor visitor) {
            send(visitor, RoomMessages.awareness(List.of(gone)), env);
        } else {
            presences.take(
                    new ClientState(gone.client(), gone.clock() + 1, known.json()), Own.APPLICATION, env.nowNs());
        }
    }

    private void gone(Member member, long nowNs) {
        members.remove(member.peer);
        doorsChanged |= !member.doors.isEmpty();
        presences.gone(member, nowNs);
    }

    // ---- time

    private void tick(Env<? super RoomOutput> env) {
        long now = env.nowNs();
        List.copyOf(members.values()).forEach(member -> {
            if (now >= member.silentFromNs) {
                gone(member, now);
            }
        });
        if (now >= renewalNs) {
            // Browsers remove a client that is silent for 30 seconds.
            show(presences.state(document.client()).json(), env);
        }
        settle(env);
        if (now >= wordNs) {
            publishing = 0;
            presences.expire(now);
            presences.forget(now);
            List<Long> ours = presences.ours();
            boolean somebody = !ours.isEmpty() || !doors.isEmpty();
            if (somebody || greeting) {
                publish(presences.states(ours), allNear() ? Map.of() : presences.glimpses(ours), env);
            }
            // This repeats ephemeral updates that were ignored because they overtook their client's first state.
            tellNeighbours(ours, env);
            Delivery.alive(visitors.values(), env);
            greeting = false;
            wordNs = now + config.wordNs();
        }
    }

    /** Sends all pending changes to browsers and peers. */
    private void settle(Env<? super RoomOutput> env) {
        for (Edit edit : edits) {
            // The author of an update already has it.
            Bytes update = RoomMessages.message(SYNC, SyncMessages.update(edit.update));
            send(visitors.values(), visitor -> visitor != edit.origin, update, env);
        }
        edits.clear();
        List<Long> news = presences.takeNews();
        if (!news.isEmpty()) {
            // A client also receives its own state, because y-websocket closes a connection on which nothing arrives.
            send(visitors.values(), any -> true, RoomMessages.awareness(presences.states(news)), env);
            env.out(new RoomOutput.Changed());
        }
        if (presences.hasGlimpses() && !resting) {
            tellGlimpses(presences.takeGlimpsed(), env);
            resting = true;
            env.out(new RoomOutput.Rest());
        }
        tellPeers(news.stream().filter(presences::isOurs).toList(), env);
        if (doorsChanged) {
            doorsChanged = false;
            send(visitors.values(), visitor -> visitor.wantsDoors, RoomMessages.doors(doors()), env);
        }
    }

    private void tellNeighbours(List<Long> of, Env<? super RoomOutput> env) {
        neighbours.forEach((neighbour, near) -> {
            near.owe(of);
            tellGlimpses(neighbour, near, env);
        });
    }

    private void tellGlimpses(List<Long> of, Env<? super RoomOutput> env) {
        for (Visitor visitor : visitors.values()) {
            if (visitor.taker != null) {
                visitor.taker.owe(of);
                tellGlimpses(visitor, env);
            }
        }
        if (!allNear()) {
            of.stream().filter(presences::isOurs).forEach(untold::add);
        }
    }

    private void tellGlimpses(Visitor to, Env<? super RoomOutput> env) {
        Map<Long, Bytes> latest = to.taker == null ? Map.of() : to.taker.next(presences, to.clients);
        if (!latest.isEmpty()) {
            send(to, RoomMessages.glimpses(latest), env);
        }
    }

    private void tellGlimpses(PeerId to, Taker taker, Env<? super RoomOutput> env) {
        Map<Long, Bytes> latest = taker.next(presences, Set.of());
        if (!latest.isEmpty()) {
            ByteWriter out = new ByteWriter();
            PeerWord.writeGlimpses(out, latest);
            env.out(new RoomOutput.Glimpse(to, Bytes.wrap(out.toBytes())));
        }
    }

    /**
     * Returns whether all peers receive ephemeral updates directly. In the topic, every peer would verify and forward
     * each one.
     */
    private boolean allNear() {
        return neighbours.keySet().containsAll(members.keySet());
    }

    /**
     * Publishes states at once, but ephemeral updates only after the previous message has been sent. A slow network
     * then carries only the latest ones.
     */
    private void tellPeers(List<Long> news, Env<? super RoomOutput> env) {
        if (!news.isEmpty() || (!untold.isEmpty() && publishing <= 0)) {
            Map<Long, Bytes> latest = presences.glimpses(untold);
            untold.clear();
            publish(presences.states(news), latest, env);
        }
    }

    /** Publishes states in as many messages as the topic's size limit requires. */
    private void publish(List<ClientState> states, Map<Long, Bytes> glimpses, Env<? super RoomOutput> env) {
        boolean somebody = !doors.isEmpty() || !presences.ours().isEmpty() || !states.isEmpty();
        long silenceMs = somebody ? config.wordNs() * 5 / 2 / 1_000_000 : 0;
        List<ClientState> part = new ArrayList<>();
        int bytes = 0;
        for (ClientState state : states) {
            int length = state.json() == null ? 0 : 3 * state.json().length();
            if (bytes + length > WORD_BYTES_MAX) {
                publish(new PeerWord(silenceMs, doors, part, Map.of()), env);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(state);
            bytes += length;
        }
        publish(new PeerWord(silenceMs, doors, part, glimpses), env);
    }

    private void publish(PeerWord word, Env<? super RoomOutput> env) {
        publishing++;
        env.out(new RoomOutput.Publish(word.encoded()));
    }

    private static void refuse(RoomRefusal why, Env<? super RoomOutput> env) {
        env.out(new RoomOutput.Refused(why));
    }
}
