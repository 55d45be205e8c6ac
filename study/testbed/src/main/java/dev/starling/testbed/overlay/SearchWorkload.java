package dev.starling.testbed.overlay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/** The searches of a round and their results. One thread starts them, and any thread may record hits. */
final class SearchWorkload {
    /** The maximum number of peers that search in each round. */
    static final int PER_ROUND = 10;
    /** The number of first hits that are downloaded in each round. */
    private static final int DOWNLOADS_PER_ROUND = 2;

    /** One search. */
    static final class Search {
        final int number;
        final int asker;
        final int file;
        final long beganNs;
        private volatile boolean found;

        Search(int number, int asker, int file, long beganNs) {
            this.number = number;
            this.asker = asker;
            this.file = file;
            this.beganNs = beganNs;
        }
    }

    private final SyntheticFiles stock;
    private final SplittableRandom random;
    /** The files that each peer shares, including peers that have left. */
    private final Map<Integer, List<Integer>> shares = new ConcurrentHashMap<>();
    /** The peers that joined since the last round started. */
    private final Set<Integer> newcomers = ConcurrentHashMap.newKeySet();

    private volatile Map<Integer, Search> byAsker = Map.of();
    private volatile DeliveryStats arrivals = new DeliveryStats();
    private int fetched;

    SearchWorkload(SyntheticFiles stock, SplittableRandom random) {
        this.stock = stock;
        this.random = random;
    }

    /** Assigns files to a new peer and returns them. */
    List<Integer> share(int peer) {
        List<Integer> shared = stock.share(peer, random);
        shares.put(peer, shared);
        newcomers.add(peer);
        return shared;
    }

    /**
     * Selects random peers, and for each a file that it does not have.
     *
     * @param isConnected whether a peer is connected; an unconnected new peer is skipped for one round
     */
    synchronized List<Search> begin(Iterable<Integer> alive, IntPredicate isConnected, long nowNs) {
        List<Integer> askers = new ArrayList<>();
        alive.forEach(askers::add);
        askers.removeIf(peer -> newcomers.contains(peer) && !isConnected.test(peer));
        newcomers.clear();
        Map<Integer, Search> drawn = new LinkedHashMap<>();
        while (drawn.size() < PER_ROUND && !askers.isEmpty()) {
            int asker = askers.remove(/* index */ random.nextInt(askers.size()));
            int file = random.nextInt(stock.files());
            while (has(asker, file)) {
                file = random.nextInt(stock.files());
            }
            drawn.put(asker, new Search(drawn.size(), asker, file, nowNs));
        }
        arrivals = new DeliveryStats();
        fetched = 0;
        byAsker = Map.copyOf(drawn);
        return List.copyOf(drawn.values());
    }

    /** Creates the recorder for the responses to a search. */
    HopRecorder path(Search search) {
        return new HopRecorder(search.number + 1, search.asker, stock.query(search.file), Double.NaN, search.beganNs);
    }

    /** Returns the recorded searches for the web UI, ordered by number. */
    static List<OverlayPicture.Walk> walks(Collection<HopRecorder> paths) {
        return paths.stream()
                .map(HopRecorder::walk)
                .sorted(Comparator.comparingInt(OverlayPicture.Walk::number))
                .toList();
    }

    private boolean has(int peer, int file) {
        return shares.getOrDefault(peer, List.of()).contains(file);
    }

    /** Returns a peer's search in this round. */
    Optional<Search> of(int asker) {
        return Optional.ofNullable(byAsker.get(asker));
    }

    /**
     * Records a hit.
     *
     * @return whether it is the search's first hit and should be downloaded
     */
    synchronized boolean found(Search search, long nowNs, int hops) {
        arrivals.note(search.number, nowNs - search.beganNs, hops);
        boolean first = !search.found;
        search.found = true;
        return first && fetched++ < DOWNLOADS_PER_ROUND;
    }

    /**
     * Returns the coverage of the round.
     *
     * @param alive the running peers, whose files can be found
     */
    RunningOverlay.Reach reach(Iterable<Integer> alive) {
        int wanted = 0;
        int possible = 0;
        int reached = 0;
        for (Search search : byAsker.values()) {
            boolean asks = false;
            boolean somewhere = false;
            for (int peer : alive) {
                asks |= peer == search.asker;
                somewhere |= peer != search.asker && has(peer, search.file);
            }
            wanted += asks ? 1 : 0;
            possible += asks && somewhere ? 1 : 0;
            reached += asks && somewhere && search.found ? 1 : 0;
        }
        return arrivals.reach(wanted, possible, reached);
    }
}
