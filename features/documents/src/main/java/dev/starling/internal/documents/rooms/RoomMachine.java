package dev.starling.internal.documents.rooms;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.rooms.PresenceSource.Member;
import dev.starling.internal.documents.rooms.PresenceSource.Own;
import dev.starling.internal.documents.rooms.PresenceSource.Visitor;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one room on one peer. It is a {@code y-websocket} server for browsers, and it tracks the
 * presence of all local and remote clients. The caller replicates the document between peers. The machine accesses the
 * document only within {@link #handle}.
 *
 * <p>Changes are sent at the next {@link RoomInput.Tick}, which is due at once. A driver delivers its other waiting
 * inputs first, so that a busy room sends fewer and longer messages. A large room also pauses between two messages with states, because
 * each browser echoes every one of them. Edits never wait for that.
 */
public final class RoomMachine implements Machine<RoomInput, RoomOutput> {
    private static final int SYNC = 0;
    static final int AWARENESS = 1;
    private static final int QUERY = 3;
    /** An extension of {@code y-websocket}: a short ephemeral update, such as a cursor position. */
    private static final int EPHEMERAL = 64;
    /** An extension: the URLs of the peers that serve this room. */
    static final int URLS = 65;
    /** An extension: a fragment of a long message. */
    private static final int PIECE = 66;

    /** An extension for spaces: the client id under which a browser may insert, the revision, and the member's name. */
    private static final int MEMBER = 67;
    /** An extension for spaces: the name of the person that inserts under a client id. */
    private static final int AUTHOR = 68;

    /** The number of ephemeral messages that a receiver acknowledges at once. */
    public static final int TAKEN_AT_ONCE = EphemeralWindow.MESSAGES_PER_ACK;

    private static final int TRY_LATER = 1013;
    private static final int REJECTED = 4409;
    private static final int TOO_LONG = 4413;
    /** In larger rooms, a new peer learns of the others only from their periodic messages. */
    private static final int ANSWERING_MEMBERS_MAX = 50;

    private static final int MEMBERS_MAX = 2_000;
    private static final int URLS_SEEN_MAX = 1_000;
    private static final int PIECE_BYTES = 16 << 10;

    /** A room with fewer browsers sends each state at once. */
    private static final int PACED_FROM_VISITORS = 10;

    private static final long STATE_PAUSE_NS_PER_VISITOR = 1_000_000;
    private static final long STATE_PAUSE_NS_MAX = 100_000_000;

    private record Edit(byte[] update, @Nullable Object origin) {}

    private final LongSupplier ownClient;
    private Document document;
    private @Nullable RoomAuthors authors;
    private final RoomConfig config;
    private final PresenceTable presences;
    private DocumentSizeLimit limit;
    private final Map<Long, Visitor> visitors = new LinkedHashMap<>();
    private final SortedMap<PeerId, Member> members = new TreeMap<>();
    private final SortedMap<PeerId, EphemeralWindow> neighbours = new TreeMap<>();
    private final List<Edit> edits = new ArrayList<>();
    private List<String> urls = List.of();
    private List<String> fallbackUrls = List.of();
    private final SequencedSet<String> urlsSeen = new LinkedHashSet<>();
    private boolean urlsChanged;
    private final ReportSchedule reports;
    /** The earliest time at which a member may have been silent for too long. */
    private long silenceNs = Env.NEVER;

    private final Set<Long> unpublished = new LinkedHashSet<>();
    private int publishing;
    private boolean batching;
    private boolean holdingStates;
    /**
     * Whether the browser's update that is being applied may release pending updates of other clients, which that
     * browser also needs.
     */
    private boolean releasing;

    /** Creates an empty room. From now on, it forwards all changes of the document to its browsers. */
    public RoomMachine(Document document, RoomConfig config) {
        ownClient = document::clientId;
        this.config = config;
        reports = new ReportSchedule(config.reportPeriodNs());
        presences = new PresenceTable(config.clientsMax());
        serve(document);
    }

    private void serve(Document next) {
        document = next;
        limit = new DocumentSizeLimit(next, config.documentBytesMax());
        next.onUpdate((update, origin) -> {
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

    /** Returns the number of clients in the room. */
    public int clientCount() {
        return presences.present().size();
    }

    /** Returns the remote peer that has reported a present client. */
    public Optional<PeerId> peerOf(long client) {
        return presences.peerOf(client);
    }

    /** Returns the peers that have a client with an ephemeral update, to which a direct stream is worthwhile. */
    public Set<PeerId> ephemeralSources() {
        return presences.ephemeralSources();
    }

    /** Returns the number of connected browsers. */
    public int visitors() {
        return visitors.size();
    }

    /**
     * Returns whether an origin belongs to a current or former peer of the room. A page outlives the peer that served
     * it and may then connect here.
     */
    public boolean wasPeerOrigin(String origin) {
        return urlsSeen.stream().anyMatch(url -> PeerUrl.matchesOrigin(url, origin));
    }

    /** Returns the URLs at which browsers can join the room, starting with this peer's. */
    public List<String> allUrls() {
        Set<String> all = new LinkedHashSet<>(urls);
        members.values().forEach(member -> all.addAll(member.urls));
        all.addAll(fallbackUrls);
        return List.copyOf(all);
    }

    @Override
    public void handle(RoomInput input, Env<? super RoomOutput> env) {
        switch (input) {
            case RoomInput.Authored authored -> onAuthored(authored, env);
            case RoomInput.Entered(long visitor) -> entered(new Visitor(visitor), env);
            case RoomInput.Said(long visitor, Bytes message) -> {
                Visitor from = visitors.get(visitor);
                if (from != null) {
                    onBrowserMessage(from, message, env);
                }
            }
            case RoomInput.Unconfirmed(long visitor, Bytes request) -> sendAsUpdate(visitor, request, env);
            case RoomInput.Left(long visitor) -> left(visitor, env);
            case RoomInput.Shown shown -> {
                reports.onActivity(env.nowNs());
                show(shown.state().orElse(null), env);
            }
            case RoomInput.OwnUrls(List<String> own) -> {
                urls = own.stream().filter(PeerUrl::isValid).toList();
                urlsChanged = true;
                reports.reportAt(env.nowNs());
            }
            case RoomInput.FallbackUrls(List<String> others) -> {
                urlsChanged |= !others.equals(fallbackUrls);
                fallbackUrls = others;
            }
            case RoomInput.Heard(PeerId from, Bytes presence) -> onPeerMessage(from, presence, env);
            case RoomInput.Near(PeerId neighbour, boolean takes) -> {
                neighbours.remove(neighbour);
                if (takes) {
                    EphemeralWindow window = new EphemeralWindow();
                    window.markPending(presences.localClients());
                    neighbours.put(neighbour, window);
                    sendEphemeral(neighbour, window, env);
                }
            }
            case RoomInput.Took(PeerId neighbour) -> {
                EphemeralWindow window = neighbours.get(neighbour);
                if (window != null) {
                    window.onAcknowledged();
                    sendEphemeral(neighbour, window, env);
                }
            }
            case RoomInput.EphemeralReceived(PeerId from, Bytes updates) -> onPeerEphemeral(from, updates, env);
            case RoomInput.Rested rested -> batching = false;
            case RoomInput.StatesDue due -> holdingStates = false;
            case RoomInput.Published published -> {
                // Each report resets the count, possibly while a message is still being sent.
                publishing = Math.max(0, publishing - 1);
                publishChanges(List.of(), env);
            }
            case RoomInput.Unheard unheard -> reports.repeatFirstReport(env.nowNs());
            case RoomInput.Tick tick -> tick(env);
            case RoomInput.Closed closed -> leave(env);
        }
    }

    private void leave(Env<? super RoomOutput> env) {
        List.copyOf(visitors.keySet())
                .forEach(visitor -> env.out(new RoomOutput.Dismiss(visitor, 1001, "this peer leaves the room")));
        visitors.clear();
        env.out(new RoomOutput.Publish(new PresenceMessage(0, List.of(), List.of(), Map.of()).encoded()));
    }

    @Override
    public long deadlineNs() {
        boolean due = !edits.isEmpty()
                || (presences.hasChanges() && !holdingStates)
                || (presences.hasEphemeralChanges() && !batching)
                || urlsChanged;
        return due ? Long.MIN_VALUE : Math.min(reports.deadlineNs(), silenceNs);
    }

    // ---- verified authors

    private void onAuthored(RoomInput.Authored next, Env<? super RoomOutput> env) {
        List.copyOf(visitors.values()).forEach(visitor -> dismiss(visitor, TRY_LATER, "the document was rebuilt", env));
        edits.clear();
        authors = next.authors();
        serve(next.document());
    }

    /** Replaces the name that a state claims. This happens on arrival, because another source may take the client over. */
    private ClientState verified(ClientState state, Optional<PeerId> source) {
        if (authors == null
                || state.json() == null
                || !(Json.parse(state.json()) instanceof Map<?, ?> fields)
                || !(fields.get("user") instanceof Map<?, ?> claimed)) {
            return state;
        }
        Map<Object, @Nullable Object> user = new LinkedHashMap<>(claimed);
        user.put("name", authors.nameOf(source));
        Map<Object, @Nullable Object> all = new LinkedHashMap<>(fields);
        all.put("user", user);
        return new ClientState(state.client(), state.clock(), Json.write(all));
    }

    private void sendName(Visitor to, String name, Env<? super RoomOutput> env, long... numbers) {
        ByteWriter out = new ByteWriter();
        Arrays.stream(numbers).forEach(out::varUint);
        out.string(name);
        send(to, Bytes.wrap(out.toBytes()), env);
    }

    private void sendAuthor(Visitor to, long client, Env<? super RoomOutput> env) {
        sendName(to, authors == null ? "" : authors.authorOf(client), env, AUTHOR, client);
    }

    // ---- browsers

    private void entered(Visitor visitor, Env<? super RoomOutput> env) {
        if (visitors.size() >= config.browsersMax()) {
            refuse(RoomRefusal.FULL, env);
            env.out(new RoomOutput.Dismiss(visitor.number, TRY_LATER, "the room is full"));
            return;
        }
        flush(env);
        visitors.put(visitor.number, visitor);
        reports.onActivity(env.nowNs());
        if (authors != null) {
            sendName(visitor, authors.nameOf(Optional.empty()), env, MEMBER, authors.lendClient(), authors.revision());
        }
        send(visitor, syncMessage(SyncMessages.syncStep1(document)), env);
        List<Long> present = presences.present();
        if (!present.isEmpty()) {
            send(visitor, awarenessMessage(presences.states(present)), env);
        }
    }

    private void left(long visitor, Env<? super RoomOutput> env) {
        Visitor gone = visitors.remove(visitor);
        if (gone != null) {
            presences.removeSource(gone, env.nowNs());
        }
    }

    private void dismiss(Visitor visitor, int code, String why, Env<? super RoomOutput> env) {
        left(visitor.number, env);
        env.out(new RoomOutput.Dismiss(visitor.number, code, why));
    }

    private void onBrowserMessage(Visitor from, Bytes message, Env<? super RoomOutput> env) {
        ByteReader in = new ByteReader(message.backingArray());
        try {
            int type = (int) in.varUint();
            switch (type) {
                case SYNC -> sync(from, message.slice(message.length() - in.left(), message.length()), env);
                case AWARENESS -> onAwareness(from, new ByteReader(in.block()), env);
                case QUERY -> send(from, awarenessMessage(presences.states(presences.present())), env);
                case EPHEMERAL -> onEphemeral(from, message.slice(message.length() - in.left(), message.length()), env);
                case URLS -> subscribeToUrls(from, env);
                case AUTHOR -> sendAuthor(from, in.varUint(), env);
                case PIECE -> from.acceptsFragments = true;
                // This is an unknown type, or an auth message, which only servers send.
                default -> refuse(RoomRefusal.MALFORMED, env);
            }
        } catch (DocumentFull full) {
            refuse(RoomRefusal.DOCUMENT_TOO_LONG, env);
            dismiss(from, TOO_LONG, "the document is full: " + full.getMessage(), env);
        } catch (MalformedUpdate wrong) {
            // As with y-websocket's own server, the connection stays open.
            refuse(RoomRefusal.MALFORMED, env);
        }
    }

    private void sync(Visitor from, Bytes message, Env<? super RoomOutput> env) {
        boolean writes = !message.isEmpty() && message.at(0) != 0;
        from.answered |= writes;
        if (writes && !limit.allows(message)) {
            refuse(RoomRefusal.DOCUMENT_TOO_LONG, env);
            dismiss(
                    from,
                    TOO_LONG,
                    "the document has reached its size limit of " + config.documentBytesMax() + " bytes",
                    env);
            return;
        }
        if (writes && authors != null) {
            authors.apply(SyncMessages.updateIn(message.toArray()), from).ifPresent(why -> {
                refuse(RoomRefusal.FORBIDDEN, env);
                dismiss(from, REJECTED, why, env);
            });
            return;
        }
        releasing = document.hasPendingUpdates();
        try {
            SyncMessages.handle(message.toArray(), document, from)
                    .ifPresent(answer -> send(from, syncMessage(answer), env));
        } finally {
            releasing = false;
        }
    }

    /** Sends the content of a SyncStep2 in a message that confirms nothing. */
    private void sendAsUpdate(long visitor, Bytes request, Env<? super RoomOutput> env) {
        Visitor to = visitors.get(visitor);
        if (to != null) {
            try {
                ByteReader in = new ByteReader(request.backingArray());
                in.varUint();
                in.varUint();
                byte[] difference = CRDT.integratedDifference(document, in.block());
                send(to, syncMessage(SyncMessages.update(difference)), env);
            } catch (MalformedUpdate wrong) {
                refuse(RoomRefusal.MALFORMED, env);
            }
        }
    }

    /** Handles an awareness update, in which a browser sends its own state and echoes those of others. */
    private void onAwareness(Visitor from, ByteReader in, Env<? super RoomOutput> env) {
        for (ClientState state : ClientState.read(in, presences::hasJsonOf)) {
            if (from.firstNamed.isEmpty()) {
                from.firstNamed = OptionalLong.of(state.client());
            }
            boolean first = !from.clients.contains(state.client());
            if (state.json() != null && state.json().length() > config.stateBytesMax()) {
                refuse(RoomRefusal.STATE_TOO_LONG, env);
            } else if (first && state.json() != null && from.clients.size() >= config.clientsPerConnectionMax()) {
                if (presences.clock(state.client()) < state.clock()) {
                    refuse(RoomRefusal.TOO_MANY, env);
                }
            } else {
                PresenceTable.Result taken = presences.apply(verified(state, Optional.empty()), from, env.nowNs());
                if (presences.sourceOf(state.client()) == from) {
                    from.clients.add(state.client());
                }
                answer(taken, state.client(), env, gone -> send(from, awarenessMessage(List.of(gone)), env));
            }
        }
    }

    private interface RemovalNotice {
        void deliver(ClientState gone);
    }

    /**
     * Acts on the result of an update. A client that was wrongly removed is notified, so that it announces itself with
     * a higher clock.
     */
    private void answer(
            PresenceTable.Result taken, long client, Env<? super RoomOutput> env, RemovalNotice contradiction) {
        switch (taken) {
            case CHANGED, KNOWN -> {}
            case GONE_SINCE -> contradiction.deliver(presences.state(client));
            case NOT_THEIRS -> refuse(RoomRefusal.NOT_THEIRS, env);
            case FULL -> refuse(RoomRefusal.TOO_MANY, env);
        }
    }

    private void onEphemeral(Visitor from, Bytes update, Env<? super RoomOutput> env) {
        if (update.length() > config.ephemeralBytesMax()) {
            refuse(RoomRefusal.STATE_TOO_LONG, env);
            return;
        }
        EphemeralWindow window = from.window;
        if (window == null) {
            window = new EphemeralWindow();
            window.markPending(presences.present());
            from.window = window;
            subscribeToUrls(from, env);
            sendEphemeral(from, env);
        } else if (update.isEmpty()) {
            window.onAcknowledged();
            sendEphemeral(from, env);
        }
        if (!update.isEmpty() && !from.clients.isEmpty()) {
            long client = from.clients.iterator().next();
            if (presences.setEphemeral(client, from, update)) {
                // This is sent at once, because the neighbours batch updates for their own browsers.
                sendToNeighbours(List.of(client), env);
            }
        }
    }

    private void subscribeToUrls(Visitor from, Env<? super RoomOutput> env) {
        from.wantsUrls = true;
        send(from, urlsMessage(allUrls()), env);
    }

    // ---- the local application

    private void show(@Nullable String json, Env<? super RoomOutput> env) {
        long client = ownClient.getAsLong();
        ClientState state = new ClientState(client, presences.clock(client) + 1, json);
        presences.apply(verified(state, Optional.empty()), Own.APPLICATION, env.nowNs());
        reports.onOwnState(json != null, env.nowNs());
    }

    // ---- other peers

    private void onPeerMessage(PeerId from, Bytes encoded, Env<? super RoomOutput> env) {
        PresenceMessage presence;
        try {
            presence = PresenceMessage.read(encoded);
        } catch (MalformedUpdate wrong) {
            refuse(RoomRefusal.MALFORMED, env);
            return;
        }
        Member member = members.get(from);
        if (member == null) {
            if (members.size() < ANSWERING_MEMBERS_MAX) {
                // A new peer learns of the local clients at once.
                reports.reportAt(env.nowNs());
            }
            if (presence.silenceMs() == 0) {
                return;
            }
            if (members.size() >= MEMBERS_MAX) {
                refuse(RoomRefusal.FULL, env);
                return;
            }
            member = new Member(from);
            members.put(from, member);
        }
        // A browser would give another member's server the password with which it acts as this one.
        if (authors == null && !presence.urls().equals(member.urls)) {
            member.urls = presence.urls();
            urlsSeen.addAll(presence.urls());
            while (urlsSeen.size() > URLS_SEEN_MAX) {
                urlsSeen.removeFirst();
            }
            urlsChanged = true;
        }
        if (presence.silenceMs() == 0) {
            gone(member, env.nowNs());
            return;
        }
        long allowedNs = Math.min(presence.silenceMs(), 600_000) * 1_000_000;
        member.silentFromNs = env.nowNs() + allowedNs;
        silenceNs = Math.min(silenceNs, member.silentFromNs);
        for (ClientState state : presence.states()) {
            if (state.json() == null
                    && presences.isLocal(state.client())
                    && presences.sourceOf(state.client()) != null) {
                contradicted(state, env);
            } else {
                PresenceTable.Result taken = presences.apply(verified(state, Optional.of(from)), member, env.nowNs());
                presences.refresh(state.client(), member, env.nowNs() + 2 * allowedNs);
                answer(taken, state.client(), env, gone -> publish(List.of(gone), Map.of(), env));
            }
        }
        if (!member.direct) {
            onPeerEphemeral(member, presence.ephemeral());
        }
    }

    private void onPeerEphemeral(PeerId from, Bytes encoded, Env<? super RoomOutput> env) {
        Member member = members.get(from);
        // A peer that has sent no presence message may not know the room's secret. Its updates are repeated soon.
        if (member != null) {
            member.direct = !encoded.isEmpty();
            try {
                onPeerEphemeral(
                        member,
                        member.direct
                                ? PresenceMessage.readEphemeral(new ByteReader(encoded.backingArray()))
                                : Map.of());
            } catch (MalformedUpdate wrong) {
                refuse(RoomRefusal.MALFORMED, env);
            }
        }
    }

    private void onPeerEphemeral(Member by, Map<Long, Bytes> updates) {
        updates.forEach((client, update) -> {
            if (update.length() <= config.ephemeralBytesMax()) {
                presences.setEphemeral(client, by, update);
            }
        });
    }

    /** Handles a remote claim that a local client has left. */
    private void contradicted(ClientState gone, Env<? super RoomOutput> env) {
        ClientState known = presences.state(gone.client());
        if (known.json() == null || gone.clock() < known.clock()) {
            return;
        }
        if (presences.sourceOf(gone.client()) instanceof Visitor visitor) {
            send(visitor, awarenessMessage(List.of(gone)), env);
        } else {
            presences.apply(
                    new ClientState(gone.client(), gone.clock() + 1, known.json()), Own.APPLICATION, env.nowNs());
        }
    }

    private void gone(Member member, long nowNs) {
        members.remove(member.peer);
        urlsChanged |= !member.urls.isEmpty();
        presences.removeSource(member, nowNs);
    }

    // ---- time

    private void tick(Env<? super RoomOutput> env) {
        long now = env.nowNs();
        silenceNs = Env.NEVER;
        for (Member member : List.copyOf(members.values())) {
            if (now >= member.silentFromNs) {
                gone(member, now);
            } else {
                silenceNs = Math.min(silenceNs, member.silentFromNs);
            }
        }
        if (!visitors.isEmpty()) {
            reports.onActivity(now);
        }
        boolean renews = reports.isRenewalDue(now);
        if (renews) {
            show(presences.state(ownClient.getAsLong()).json(), env);
        }
        flush(env);
        // The renewal of an idle peer has just published its only client, and so stands for the report.
        boolean reported = renews && reports.isIdle(now);
        if (reported || reports.isReportDue(now)) {
            // The driver's queue may have dropped the inputs that end these waits.
            publishing = 0;
            holdingStates = false;
            presences.expire(now);
            presences.forget(now);
            List<Long> ours = presences.localClients();
            boolean active = !ours.isEmpty() || !urls.isEmpty();
            if (!reported && (active || reports.isFirstReport())) {
                publish(presences.states(ours), allDirect() ? Map.of() : presences.ephemeralOf(ours), env);
            }
            // This repeats ephemeral updates that were ignored because they overtook their client's first state.
            sendToNeighbours(ours, env);
            sendKeepAlive(env);
            reports.onReport(now);
        }
    }

    /** Sends all pending changes to browsers and peers. */
    private void flush(Env<? super RoomOutput> env) {
        for (Edit edit : edits) {
            // The author of an update already has it.
            Bytes update = syncMessage(SyncMessages.update(edit.update));
            send(visitors.values(), visitor -> visitor != edit.origin, update, env);
        }
        edits.clear();
        // An ephemeral update must not overtake its client's first state.
        boolean sendsEphemeral = presences.hasEphemeralChanges() && !batching;
        List<Long> changedClients = holdingStates && !sendsEphemeral ? List.of() : presences.drainChanged();
        if (!changedClients.isEmpty()) {
            sendStates(changedClients, env);
        }
        if (sendsEphemeral) {
            sendEphemeral(presences.drainEphemeralChanged(), env);
            batching = true;
            env.out(new RoomOutput.Rest());
        }
        publishChanges(changedClients.stream().filter(presences::isLocal).toList(), env);
        if (urlsChanged) {
            urlsChanged = false;
            send(visitors.values(), visitor -> visitor.wantsUrls, urlsMessage(allUrls()), env);
        }
    }

    private void sendStates(List<Long> of, Env<? super RoomOutput> env) {
        // A client also receives its own state, because y-websocket closes a connection on which nothing arrives.
        send(visitors.values(), any -> true, awarenessMessage(presences.states(of)), env);
        env.out(new RoomOutput.Changed());
        if (visitors.size() >= PACED_FROM_VISITORS && !holdingStates) {
            holdingStates = true;
            env.out(new RoomOutput.HoldStates(
                    Math.min(STATE_PAUSE_NS_MAX, visitors.size() * STATE_PAUSE_NS_PER_VISITOR)));
        }
    }

    private void sendToNeighbours(List<Long> of, Env<? super RoomOutput> env) {
        neighbours.forEach((neighbour, near) -> {
            near.markPending(of);
            sendEphemeral(neighbour, near, env);
        });
    }

    private void sendEphemeral(List<Long> of, Env<? super RoomOutput> env) {
        for (Visitor visitor : visitors.values()) {
            if (visitor.window != null) {
                visitor.window.markPending(of);
                sendEphemeral(visitor, env);
            }
        }
        if (!allDirect()) {
            of.stream().filter(presences::isLocal).forEach(unpublished::add);
        }
    }

    private void sendEphemeral(Visitor to, Env<? super RoomOutput> env) {
        Map<Long, Bytes> latest = to.window == null ? Map.of() : to.window.next(presences, to.clients);
        if (!latest.isEmpty()) {
            send(to, ephemeralMessage(latest), env);
        }
    }

    private void sendEphemeral(PeerId to, EphemeralWindow window, Env<? super RoomOutput> env) {
        Map<Long, Bytes> latest = window.next(presences, Set.of());
        if (!latest.isEmpty()) {
            ByteWriter out = new ByteWriter();
            PresenceMessage.writeEphemeral(out, latest);
            env.out(new RoomOutput.SendEphemeral(to, Bytes.wrap(out.toBytes())));
        }
    }

    /**
     * Returns whether all peers receive ephemeral updates directly. In the topic, every peer would verify and forward
     * each one.
     */
    private boolean allDirect() {
        return neighbours.keySet().containsAll(members.keySet());
    }

    /**
     * Publishes states at once, but ephemeral updates only after the previous message has been sent. A slow network
     * then carries only the latest ones.
     */
    private void publishChanges(List<Long> changedClients, Env<? super RoomOutput> env) {
        if (!changedClients.isEmpty() || (!unpublished.isEmpty() && publishing == 0)) {
            Map<Long, Bytes> latest = presences.ephemeralOf(unpublished);
            unpublished.clear();
            publish(presences.states(changedClients), latest, env);
        }
    }

    /** Publishes states in as many messages as the topic's size limit requires. */
    private void publish(List<ClientState> states, Map<Long, Bytes> updates, Env<? super RoomOutput> env) {
        boolean active = !urls.isEmpty() || !presences.localClients().isEmpty() || !states.isEmpty();
        long silenceMs = active ? reports.intervalNs(env.nowNs()) * 5 / 2 / 1_000_000 : 0;
        for (PresenceMessage part : new PresenceMessage(silenceMs, urls, states, updates).split()) {
            publishing++;
            env.out(new RoomOutput.Publish(part.encoded()));
        }
    }

    private static void refuse(RoomRefusal why, Env<? super RoomOutput> env) {
        env.out(new RoomOutput.Refused(why));
    }

    // ---- messages to browsers

    private static void send(Visitor to, Bytes message, Env<? super RoomOutput> env) {
        if (message.length() <= PIECE_BYTES) {
            env.out(new RoomOutput.Send(List.of(to.number), message));
        } else {
            send(List.of(to), any -> true, message, env);
        }
    }

    /**
     * Sends a message to browsers. A page sees only complete WebSocket messages and cannot distinguish a long one from a
     * dead peer, so it may request fragments.
     */
    private static void send(
            Collection<Visitor> all, Predicate<Visitor> which, Bytes message, Env<? super RoomOutput> env) {
        List<Long> whole = new ArrayList<>(all.size());
        List<Long> others = new ArrayList<>(0);
        for (Visitor visitor : all) {
            if (which.test(visitor)) {
                (visitor.acceptsFragments && message.length() > PIECE_BYTES ? others : whole).add(visitor.number);
            }
        }
        if (!whole.isEmpty()) {
            env.out(new RoomOutput.Send(whole, message));
        }
        for (int at = 0; !others.isEmpty() && at < message.length(); at += PIECE_BYTES) {
            int end = Math.min(message.length(), at + PIECE_BYTES);
            env.out(new RoomOutput.Send(others, piece(message.slice(at, end), end == message.length())));
        }
    }

    /**
     * Sends an unsolicited keep-alive. A page cannot probe the peer itself, because its probe would wait behind any
     * long upload.
     */
    private void sendKeepAlive(Env<? super RoomOutput> env) {
        send(visitors.values(), visitor -> visitor.acceptsFragments, piece(Bytes.EMPTY, false), env);
    }

    private static Bytes piece(Bytes part, boolean last) {
        ByteWriter out = new ByteWriter(part.length() + 2);
        out.varUint(PIECE);
        out.varUint(last ? 1 : 0);
        out.raw(part.backingArray());
        return Bytes.wrap(out.toBytes());
    }

    private static Bytes syncMessage(byte[] content) {
        ByteWriter out = new ByteWriter(content.length + 2);
        out.varUint(SYNC);
        out.raw(content);
        return Bytes.wrap(out.toBytes());
    }

    private static Bytes awarenessMessage(Collection<ClientState> states) {
        ByteWriter content = new ByteWriter();
        ClientState.write(content, List.copyOf(states));
        ByteWriter out = new ByteWriter();
        out.varUint(AWARENESS);
        out.block(content);
        return Bytes.wrap(out.toBytes());
    }

    private static Bytes ephemeralMessage(Map<Long, Bytes> updates) {
        ByteWriter out = new ByteWriter();
        out.varUint(EPHEMERAL);
        PresenceMessage.writeEphemeral(out, updates);
        return Bytes.wrap(out.toBytes());
    }

    private static Bytes urlsMessage(List<String> all) {
        ByteWriter out = new ByteWriter();
        out.varUint(URLS);
        out.varUint(all.size());
        all.forEach(out::string);
        return Bytes.wrap(out.toBytes());
    }
}
