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

/** Who is in a room, through whom, and of whom something new is to be told. */
final class Presences {
    /** So long it is remembered that somebody has left, in case that older words about him are still on their way. */
    private static final long REMEMBERED_NS = 60_000_000_000L;

    /** What became of a word about a client. */
    enum Taken {
        NEWS,
        KNOWN,
        /** He has left by a later word: whoever says this has to say it anew. */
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
        /** Until when the word of another peer holds. */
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

    /** Takes what somebody says about a client. */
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
            // Browsers repeat what they have heard of others: no offence.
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
     * A browser that has lost its connection comes through another one or another peer, before the old one is known to be dead. It is the
     * first thing that a connection says; later on, one that shows nothing itself repeats what it was told. From other peers a newer word is needed to take one of ours.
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

    /** Somebody has gone, and with him all who were here through him. */
    void gone(Voice voice, long nowNs) {
        end(presence -> presence.voice == voice, nowNs);
    }

    /** A peer has named a client: if it is his, it stays so long. */
    void vouched(long client, Voice.Member by, long untilNs) {
        Presence presence = all.get(client);
        if (presence != null && presence.voice == by) {
            presence.vouchedUntilNs = untilNs;
        }
    }

    /** A departure is said once, and may be lost: whom his peer names no more is gone. */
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

    /** Whether it is news. */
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

    /** The clients of whom something is new, once. */
    List<Long> takeNews() {
        List<Long> taken = List.copyOf(news);
        news.clear();
        return taken;
    }

    /** Those whose glimpses are new, once. */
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

    /** Those who are here. */
    List<Long> present() {
        List<Long> present = new ArrayList<>();
        all.forEach((client, presence) -> {
            if (presence.json != null) {
                present.add(client);
            }
        });
        return present;
    }

    /** Those who are here through this peer: of them we tell the others. */
    List<Long> ours() {
        return present().stream().filter(this::isOurs).toList();
    }

    boolean isOurs(long client) {
        return !(voice(client) instanceof Voice.Member);
    }
}
