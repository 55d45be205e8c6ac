package dev.starling.lab.search;

import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaEvent;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.lab.crowd.CrowdWatch;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;

/** Counts the messages, bytes and search results of a Gnutella network. */
public final class GnutellaStats implements CrowdWatch<GnutellaMessage, GnutellaEvent> {
    private static final int PING = 0;
    private static final int PONG = 1;
    private static final int TABLE = 5;
    private static final String[] NAMES = {"ping", "pong", "query", "hit", "push", "table"};

    private static final class Search {
        int firstHops;
    }

    private final long[] messages = new long[NAMES.length];
    private final long[] bytes = new long[NAMES.length];
    private final int[] answersOf;
    private final Map<Guid, Search> searches = new HashMap<>();
    private long tableBytes;
    private int pings;
    private long found;
    private long asked;
    private long hits;
    private int lastHop;

    public GnutellaStats(int peers) {
        answersOf = new int[peers];
    }

    /** Starts the measurement. The traffic so far belongs to the formation of the network and is excluded. */
    public void begin() {
        tableBytes = bytes[TABLE];
        Arrays.fill(bytes, 0);
        Arrays.fill(messages, 0);
    }

    public void recordSearch(Guid guid) {
        searches.put(guid, new Search());
    }

    public void recordPing() {
        pings++;
    }

    private static int kind(GnutellaMessage message) {
        return switch (message) {
            case GnutellaMessage.Ping m -> PING;
            case GnutellaMessage.Pong m -> PONG;
            case GnutellaMessage.Query m -> 2;
            case GnutellaMessage.QueryHit m -> 3;
            case GnutellaMessage.Push m -> 4;
            case GnutellaMessage.RouteReset m -> TABLE;
            case GnutellaMessage.RoutePatch m -> TABLE;
            case GnutellaMessage.Bye m ->
                throw new IllegalStateException("unexpected Bye message: no peer leaves in this experiment");
            case GnutellaMessage.Other m -> throw new IllegalStateException("unexpected message of an unknown type");
        };
    }

    @Override
    public void sent(int from, int to, GnutellaMessage message) {
        int kind = kind(message);
        messages[kind]++;
        bytes[kind] += GnutellaCodec.sizeOf(message);
    }

    @Override
    public void event(int peer, int tick, GnutellaEvent event) {
        switch (event) {
            case GnutellaEvent.PeerFound e -> found++;
            case GnutellaEvent.Asked e -> {
                asked++;
                lastHop = Math.max(lastHop, e.query().hops() + 1);
                if (e.found() > 0) {
                    answersOf[peer]++;
                }
            }
            case GnutellaEvent.Hit e -> {
                hits++;
                Search search = searches.get(e.hit().guid());
                if (search != null) {
                    int hops = e.hit().hops() + 1;
                    search.firstHops = search.firstHops == 0 ? hops : Math.min(search.firstHops, hops);
                }
            }
            case GnutellaEvent.PushAsked e -> {}
            case GnutellaEvent.Broken e -> throw new IllegalStateException(e.reason());
        }
    }

    /** Records all counted values. */
    public void measure(ObjDoubleConsumer<String> outcome, int living, SharedFiles shared) {
        double allBytes = Arrays.stream(bytes).sum();
        double allMessages = Arrays.stream(messages).sum();
        outcome.accept("messages", allMessages);
        outcome.accept("bytes", allBytes);
        for (int kind = 0; kind < TABLE; kind++) {
            outcome.accept(NAMES[kind] + "Messages", (double) messages[kind]);
            outcome.accept(NAMES[kind] + "Bytes", (double) bytes[kind]);
        }
        int count = searches.size();
        long answered = searches.values().stream().filter(s -> s.firstHops > 0).count();
        outcome.accept("pingPongShare", (bytes[PING] + bytes[PONG]) / allBytes);
        outcome.accept("pingPongMessageShare", (messages[PING] + messages[PONG]) / allMessages);
        outcome.accept("success", (double) answered / count);
        outcome.accept("hits", (double) hits / count);
        outcome.accept("reach", (double) asked / count);
        outcome.accept("reachShare", (double) asked / count / (living - 1));
        outcome.accept(
                "firstHops",
                searches.values().stream()
                        .filter(s -> s.firstHops > 0)
                        .mapToInt(s -> s.firstHops)
                        .average()
                        .orElse(Double.NaN));
        outcome.accept("lastHop", lastHop);
        outcome.accept("found", pings == 0 ? Double.NaN : (double) found / pings);
        outcome.accept("topAnswers", top(answersOf, shared));
        outcome.accept("topFiles", top(counts(shared), shared));
        outcome.accept("tableBytes", (double) tableBytes);
    }

    private int[] counts(SharedFiles shared) {
        int[] counts = new int[answersOf.length];
        Arrays.setAll(counts, shared::count);
        return counts;
    }

    /** Returns the fraction of the total that belongs to the top one per cent of the sharing peers. */
    private static double top(int[] counts, SharedFiles shared) {
        int[] sorted = counts.clone();
        Arrays.sort(sorted);
        int first = Math.max(1, (int) Math.round(shared.sharing() * 0.01));
        double top = 0;
        for (int i = 0; i < first && i < sorted.length; i++) {
            top += sorted[sorted.length - 1 - i];
        }
        return top / Arrays.stream(sorted).asLongStream().sum();
    }
}
