package dev.starling.rooms;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of a room's clients: each one's state, the source that may update it, and whether it has unsent changes.
 */
final class Presences {
    /** The time for which a departure is remembered, because older updates about that client may still be in flight. */
    private static final long REMEMBERED_NS = 60_000_000_000L;

    /** The result of applying an update about a client. */
    enum Taken {
        NEWS,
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

        Voice voice;
        Bytes glimpse = Bytes.EMPTY;
        long goneNs;
        /** The time until which another peer's report of this client is valid. */
        long vouchedUntilNs;

        Presence(Voice voice) {
            this.voice = voice;
        }
    }

    private final int clientsMax;
    private final Map<Long, Presence> all = new LinkedHashMap<>();
    private final Set<Long> news = new LinkedHashSet<>();
    private final Set<Long> glimpsed = new LinkedHashSet<>();

    Presences(int clientsMax) {
        this.clientsMax = clientsMax;
    }

    /** Applies a source's update about a client. */
    Taken take(ClientState said, Voice by, long nowNs) {
        Presence known = all.get(said.client());
        if (known == null) {
            if (said.json() == null) {
                return Taken.KNOWN;
            }
            if (all.size() >= clientsMax) {
                return Taken.FULL;
            }
            known = new Presence(by);
            all.put(said.client(), known);
        } else if (known.json == null) {
            if (said.json() == null || said.clock() <= known.clock) {
                return said.json() == null ? Taken.KNOWN : Taken.GONE_SINCE;
            }
        } else if (known.voice != by && !mayTakeOver(known, said, by)) {
            // Browsers echo the states of other clients, which is not an error.
            return said.clock() <= known.clock && said.json() != null ? Taken.KNOWN : Taken.NOT_THEIRS;
        } else if (said.clock() < known.clock || (said.clock() == known.clock && said.json() != null)) {
            known.voice = by;
            return Taken.KNOWN;
        }
        known.voice = by;
        known.clock = said.clock();
        known.json = said.json();
        if (said.json() == null) {
            known.goneNs = nowNs;
            known.glimpse = Bytes.EMPTY;
        }
        news.add(said.client());
        return Taken.NEWS;
    }

    /**
     * Returns whether a new source may take over a client. A browser that lost its connection reconnects, possibly to
     * another peer, before the old connection is known to be dead. Its own state is then the first one that it sends;
     * any later one may be an echo. A remote peer needs a higher clock to take over a local client.
     */
    private static boolean mayTakeOver(Presence known, ClientState said, Voice by) {
        return said.json() != null
                && switch (by) {
                    case Voice.Own own -> true;
                    case Voice.Visitor visitor ->
                        visitor.clients.isEmpty() && said.clock() >= known.clock + (visitor.answered ? 1 : 0);
                    case Voice.Member member ->
                        known.voice instanceof Voice.Member ? said.clock() >= known.clock : said.clock() > known.clock;
                };
    }

    /** Removes all clients of a source that has gone. */
    void gone(Voice voice, long nowNs) {
        end(presence -> presence.voice == voice, nowNs);
    }

    /** Extends a client's lifetime, if the peer that reported it is its source. */
    void vouched(long client, Voice.Member by, long untilNs) {
        Presence presence = all.get(client);
        if (presence != null && presence.voice == by) {
            presence.vouchedUntilNs = untilNs;
        }
    }

    /** Removes remote clients that their peer no longer reports. A departure is sent only once and may be lost. */
    void expire(long nowNs) {
        end(presence -> presence.voice instanceof Voice.Member && nowNs >= presence.vouchedUntilNs, nowNs);
    }

    private void end(Predicate<Presence> isGone, long nowNs) {
        all.forEach((client, presence) -> {
            if (presence.json != null && isGone.test(presence)) {
                presence.json = null;
                presence.goneNs = nowNs;
                presence.glimpse = Bytes.EMPTY;
                news.add(client);
            }
        });
    }

    /** Stores a client's ephemeral update, and returns whether it is new. */
    boolean glimpse(long client, Voice by, Bytes glimpse) {
        Presence presence = all.get(client);
        if (presence == null || presence.voice != by || presence.json == null || presence.glimpse.equals(glimpse)) {
            return false;
        }
        presence.glimpse = glimpse;
        glimpsed.add(client);
        return true;
    }

    void forget(long nowNs) {
        all.values().removeIf(presence -> presence.json == null && nowNs - presence.goneNs > REMEMBERED_NS);
    }

    boolean hasNews() {
        return !news.isEmpty();
    }

    boolean hasGlimpses() {
        return !glimpsed.isEmpty();
    }

    /** Returns and clears the clients whose state has changed. */
    List<Long> takeNews() {
        List<Long> taken = List.copyOf(news);
        news.clear();
        return taken;
    }

    /** Returns and clears the clients that have a new ephemeral update. */
    List<Long> takeGlimpsed() {
        List<Long> taken = glimpsed.stream().filter(all::containsKey).toList();
        glimpsed.clear();
        return taken;
    }

    @Nullable
    Voice voice(long client) {
        Presence presence = all.get(client);
        return presence == null ? null : presence.voice;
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

    Map<Long, Bytes> glimpses(Collection<Long> clients) {
        Map<Long, Bytes> glimpses = new LinkedHashMap<>();
        for (Long client : clients) {
            Presence presence = all.get(client);
            if (presence != null && !presence.glimpse.isEmpty()) {
                glimpses.put(client, presence.glimpse);
            }
        }
        return glimpses;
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
    List<Long> ours() {
        return present().stream().filter(this::isOurs).toList();
    }

    boolean isOurs(long client) {
        return !(voice(client) instanceof Voice.Member);
    }
}
