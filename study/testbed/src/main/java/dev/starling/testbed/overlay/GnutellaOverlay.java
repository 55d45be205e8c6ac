package dev.starling.testbed.overlay;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.gnutella.live.Servent;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** An overlay of Gnutella servents. In each round, some of them search and download some of the hits. */
final class GnutellaOverlay implements RunningOverlay {
    private static final int BOOTSTRAP = 10;

    private final World world;
    private final OverlaySettings settings;
    private final TrafficCounter traffic;
    private final Downloads downloads;
    private final SplittableRandom random;
    private final SyntheticFiles stock;
    private final SearchWorkload searches;
    private final ConcurrentSkipListMap<Integer, Servent> servents = new ConcurrentSkipListMap<>();
    private final Map<Guid, SearchWorkload.Search> byGuid = new ConcurrentHashMap<>();
    private final Map<Guid, Downloads.Download> fetching = new ConcurrentHashMap<>();
    private final Map<Guid, HopRecorder> paths = new ConcurrentHashMap<>();
    private final Map<Endpoint, Integer> numbers = new ConcurrentHashMap<>();
    private int nextNumber;

    GnutellaOverlay(World world, OverlaySettings settings, TrafficCounter traffic, Downloads downloads) {
        this.world = world;
        this.settings = settings;
        this.traffic = traffic;
        this.downloads = downloads;
        random = new SplittableRandom(settings.seed());
        stock = new SyntheticFiles(settings.peers());
        searches = new SearchWorkload(stock, random.split());
    }

    @Override
    public int add() {
        int number = nextNumber++;
        SplittableRandom own = random.split();
        SplittableRandom caches = random.split();
        List<Integer> shared = searches.share(number);
        Servent servent = new Servent(
                world,
                number,
                settings.version().role(number),
                settings.listenHost(),
                Library.of(shared.stream().map(stock::result).toList()),
                stock.shared(shared),
                own,
                traffic,
                () -> bootstrap(caches),
                this::hit);
        servents.put(number, servent);
        numbers.put(servent.address(), number);
        servent.join();
        return number;
    }

    /** Emulates a web host cache by returning random servents that accept connections. */
    private List<Endpoint> bootstrap(SplittableRandom drawing) {
        List<Endpoint> all = new ArrayList<>();
        servents.values().stream()
                .filter(servent -> servent.role != Role.LEAF)
                .forEach(servent -> all.add(servent.address()));
        List<Endpoint> some = new ArrayList<>();
        synchronized (drawing) {
            while (some.size() < BOOTSTRAP && !all.isEmpty()) {
                some.add(all.remove(/* index */ drawing.nextInt(all.size())));
            }
        }
        return some;
    }

    private void hit(Servent servent, QueryHit hit) {
        SearchWorkload.Search search = byGuid.get(hit.guid());
        for (Result result : hit.results()) {
            Downloads.Download known = fetching.get(hit.guid());
            if (search != null && result.index() == search.file) {
                answered(search.asker, hit);
            }
            if (search != null && result.index() == search.file && known == null) {
                if (searches.found(search, world.elapsed().toNanos(), hit.hops() + 1)) {
                    fetching.put(
                            hit.guid(),
                            downloads.begin(
                                    servent.links, stock.wanted(search.file), hit.address(), Downloads::gnutella));
                }
            } else if (known != null) {
                known.addSource(hit.address());
            }
        }
    }

    private void answered(int asker, QueryHit hit) {
        HopRecorder path = paths.get(hit.guid());
        Integer owner = numbers.get(hit.address());
        if (path != null && owner != null) {
            path.step(world.elapsed().toNanos(), asker, owner, hit.hops() + 1, 0);
            path.ends("found");
        }
    }

    @Override
    public boolean settled() {
        Map<Endpoint, Set<Endpoint>> links = new LinkedHashMap<>();
        for (Servent servent : servents.values()) {
            if (servent.degree() == 0) {
                return false;
            }
            links.put(servent.address(), servent.dialed());
        }
        return GraphConnectivity.isConnected(links);
    }

    @Override
    public void kill(int number) {
        Servent servent = servents.remove(number);
        if (servent != null) {
            downloads.abandon(servent.links);
            servent.close();
        }
    }

    @Override
    public SortedSet<Integer> alive() {
        return new TreeSet<>(servents.keySet());
    }

    @Override
    public int linkEnds() {
        return servents.values().stream().mapToInt(Servent::degree).sum();
    }

    @Override
    public void begin() {
        byGuid.clear();
        fetching.clear();
        paths.clear();
        for (SearchWorkload.Search search : searches.begin(
                servents.keySet(), this::isLinked, world.elapsed().toNanos())) {
            Servent asker = servents.get(search.asker);
            if (asker != null) {
                Guid guid = Guid.random(random);
                byGuid.put(guid, search);
                paths.put(guid, searches.path(search));
                asker.search(guid, stock.query(search.file));
            }
        }
    }

    private boolean isLinked(int number) {
        Servent servent = servents.get(number);
        return servent != null && servent.degree() > 0;
    }

    @Override
    public Reach reach() {
        return searches.reach(servents.keySet());
    }

    /** Returns the links, and the servents that answered each search. */
    @Override
    public Scene scene() {
        Set<Edge> links = new TreeSet<>();
        servents.forEach((number, servent) -> servent.dialed().forEach(address -> {
            Integer other = numbers.get(address);
            if (other != null && servents.containsKey(other)) {
                links.add(Edge.of(number, other));
            }
        }));
        return new Scene(nodes(), List.copyOf(links), SearchWorkload.walks(paths.values()), "");
    }

    @Override
    public void close() {
        List.copyOf(servents.keySet()).forEach(this::kill);
    }
}
