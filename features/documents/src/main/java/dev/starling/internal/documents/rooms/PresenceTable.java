package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of a room's clients: each one's state, the source that may update it, and whether it has unsent changes.
 */
final class PresenceTable {
    /** The time for which a departure is remembered, because older updates about that client may still be in flight. */
    private static final long REMEMBERED_NS = 60_000_000_000L;

    /** The result of applying an update about a client. */
    enum Result {
        CHANGED,
        KNOWN,
        /** The client left at a later clock, so the sender must announce it again with a higher one. */
        GONE_SINCE,
        NOT_THEIRS,
        FULL
    }

    private static final class Presence {
        long clock;

        @Nullable
        String json;

        PresenceSource source;
        Bytes ephemeral = Bytes.EMPTY;
        long goneNs;
        /** The time until which another peer's report of this client is valid. */
        long validUntilNs;

        Presence(PresenceSource source) {
            this.source = source;
        }
    }

    private final int clientsMax;
    private final Map<Long, Presence> all = new LinkedHashMap<>();
    private final Set<Long> changed = new LinkedHashSet<>();
    private final Set<Long> ephemeralChanged = new LinkedHashSet<>();

    PresenceTable(int clientsMax) {
        this.clientsMax = clientsMax;
    }

    /** Applies a source's update about a client. */
    Result apply(ClientState update, PresenceSource by, long nowNs) {
        Presence known = all.get(update.client());
        if (known == null) {
            if (update.json() == null) {
                return Result.KNOWN;
            }
            if (all.size() >= clientsMax && by != PresenceSource.Own.APPLICATION && !forgetOneDeparted()) {
                return Result.FULL;
            }
            known = new Presence(by);
            all.put(update.client(), known);
        } else if (known.json == null) {
            if (update.json() == null || update.clock() <= known.clock) {
                return update.json() == null ? Result.KNOWN : Result.GONE_SINCE;
            }
        } else if (known.source != by && !mayTakeOver(known, update, by)) {
            // Browsers echo the states of other clients, which is not an error.
            return update.clock() <= known.clock && update.json() != null ? Result.KNOWN : Result.NOT_THEIRS;
        } else if (update.clock() < known.clock || (update.clock() == known.clock && update.json() != null)) {
            known.source = by;
            return Result.KNOWN;
        }
        known.source = by;
        known.clock = update.clock();
        known.json = update.json();
        if (update.json() == null) {
            known.goneNs = nowNs;
            known.ephemeral = Bytes.EMPTY;
        }
        changed.add(update.client());
        return Result.CHANGED;
    }

    /** Frees the slot of a client that has left, because a present client matters more. */
    private boolean forgetOneDeparted() {
        for (Map.Entry<Long, Presence> entry : all.entrySet()) {
            if (entry.getValue().json == null && !changed.contains(entry.getKey())) {
                all.remove(entry.getKey());
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a new source may take over a client. A browser that lost its connection reconnects, possibly to
     * another peer, before the old connection is known to be dead. Its own state is then the first one that it sends;
     * any later one may be an echo. A remote peer needs a higher clock to take over a local client.
     */
    private static boolean mayTakeOver(Presence known, ClientState update, PresenceSource by) {
        return update.json() != null
                && switch (by) {
                    case PresenceSource.Own own -> true;
                    case PresenceSource.Visitor visitor ->
                        visitor.clients.isEmpty()
                                && visitor.firstNamed.equals(OptionalLong.of(update.client()))
                                && (visitor.answered
                                        ? update.clock() > known.clock
                                        : update.clock() >= known.clock || isEcho(known, update.client()));
                    case PresenceSource.Member member ->
                        known.source instanceof PresenceSource.Member
                                ? update.clock() >= known.clock
                                : update.clock() > known.clock;
                };
    }

    /** Returns whether a client's current source is a browser that only repeats its state, such as another tab with a faster connection. */
    private static boolean isEcho(Presence known, long client) {
        return known.source instanceof PresenceSource.Visitor holder
                && !holder.firstNamed.equals(OptionalLong.of(client));
    }

    /** Returns the remote peer that has reported a present client. */
    Optional<PeerId> peerOf(long client) {
        Presence presence = all.get(client);
        return presence != null && presence.json != null && presence.source instanceof PresenceSource.Member member
                ? Optional.of(member.peer)
                : Optional.empty();
    }

    /** Removes all clients of a source that has gone. */
    void removeSource(PresenceSource source, long nowNs) {
        end(presence -> presence.source == source, nowNs);
    }

    /** Extends a client's lifetime, if the peer that reported it is its source. */
    void refresh(long client, PresenceSource.Member by, long untilNs) {
        Presence presence = all.get(client);
        if (presence != null && presence.source == by) {
            presence.validUntilNs = untilNs;
        }
    }

    /** Removes remote clients that their peer no longer reports. A departure is sent only once and may be lost. */
    void expire(long nowNs) {
        end(presence -> presence.source instanceof PresenceSource.Member && nowNs >= presence.validUntilNs, nowNs);
    }

    private void end(Predicate<Presence> isGone, long nowNs) {
        all.forEach((client, presence) -> {
            if (presence.json != null && isGone.test(presence)) {
                presence.json = null;
                presence.goneNs = nowNs;
                presence.ephemeral = Bytes.EMPTY;
                changed.add(client);
            }
        });
    }

    /** Stores a client's ephemeral update, and returns whether it is new. */
    boolean setEphemeral(long client, PresenceSource by, Bytes ephemeral) {
        Presence presence = all.get(client);
        if (presence == null
                || presence.source != by
                || presence.json == null
                || presence.ephemeral.equals(ephemeral)) {
            return false;
        }
        presence.ephemeral = ephemeral;
        ephemeralChanged.add(client);
        return true;
    }

    void forget(long nowNs) {
        all.values().removeIf(presence -> presence.json == null && nowNs - presence.goneNs > REMEMBERED_NS);
    }

    boolean hasChanges() {
        return !changed.isEmpty();
    }

    boolean hasEphemeralChanges() {
        return !ephemeralChanged.isEmpty();
    }

    /** Returns and clears the clients whose state has changed. */
    List<Long> drainChanged() {
        List<Long> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    /** Returns and clears the clients that have a new ephemeral update. */
    List<Long> drainEphemeralChanged() {
        List<Long> taken = ephemeralChanged.stream().filter(all::containsKey).toList();
        ephemeralChanged.clear();
        return taken;
    }

    @Nullable
    PresenceSource sourceOf(long client) {
        Presence presence = all.get(client);
        return presence == null ? null : presence.source;
    }

    /** Returns whether a present client has exactly this JSON. */
    boolean hasJsonOf(ClientState state) {
        Presence presence = all.get(state.client());
        return presence != null && presence.json != null && presence.json.equals(state.json());
    }

    ClientState state(long client) {
        Presence presence = Objects.requireNonNull(all.get(client));
        return new ClientState(client, presence.clock, presence.json);
    }

    List<ClientState> states(Collection<Long> clients) {
        return clients.stream().filter(all::containsKey).map(this::state).toList();
    }

    long clock(long client) {
        Presence presence = all.get(client);
        return presence == null ? 0 : presence.clock;
    }

    Map<Long, Bytes> ephemeralOf(Collection<Long> clients) {
        Map<Long, Bytes> updates = new LinkedHashMap<>();
        for (Long client : clients) {
            Presence presence = all.get(client);
            if (presence != null && !presence.ephemeral.isEmpty()) {
                updates.put(client, presence.ephemeral);
            }
        }
        return updates;
    }

    Set<PeerId> ephemeralSources() {
        Set<PeerId> peers = new HashSet<>();
        for (Presence presence : all.values()) {
            if (!presence.ephemeral.isEmpty() && presence.source instanceof PresenceSource.Member member) {
                peers.add(member.peer);
            }
        }
        return peers;
    }

    /** Returns the clients that are present. */
    List<Long> present() {
        List<Long> present = new ArrayList<>();
        all.forEach((client, presence) -> {
            if (presence.json != null) {
                present.add(client);
            }
        });
        return present;
    }

    /** Returns the clients of this peer, which it reports to the other peers. */
    List<Long> localClients() {
        return present().stream().filter(this::isLocal).toList();
    }

    boolean isLocal(long client) {
        return !(sourceOf(client) instanceof PresenceSource.Member);
    }
}
