package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.GnutellaConfig;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.host.runner.ProxyBypass;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** A Gnutella client that shares a folder, searches the network and reports the files that it can download. */
public final class GnutellaClient implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int RESULTS_MAX = GnutellaConfig.SERVENT.resultsMax();

    /** The client's role in the network. */
    public enum Position {
        /** A leaf connects to a few ultrapeers and relays nothing. */
        LEAF(Role.LEAF),
        /** An ultrapeer relays for others. */
        ULTRAPEER(Role.ULTRAPEER),
        /** A servent uses protocol 0.4. */
        SERVENT(Role.SERVENT);

        private final Role role;

        Position(Role role) {
            this.role = role;
        }

        /**
         * Returns the default role. Every peer that can relay does so, because a network with one ultrapeer would end with it.
         *
         * @param first whether the peer has no address to connect to
         * @param canRelay whether the peer stays for more than one search, and is not known to be firewalled
         */
        public static Position byDefault(boolean first, boolean canRelay) {
            return first || canRelay ? ULTRAPEER : LEAF;
        }

        private static Position of(Role role) {
            return switch (role) {
                case LEAF -> LEAF;
                case ULTRAPEER -> ULTRAPEER;
                case SERVENT -> SERVENT;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A connected neighbour. */
    public record Neighbour(Endpoint address, Position position, String program) {
        private static Neighbour of(Servent.Contact contact) {
            return new Neighbour(contact.address(), Position.of(contact.role()), contact.program());
        }
    }

    /** Receives the client's events, on any thread. */
    public interface Listener {
        /** Reports a result of the latest search. */
        void found(FoundFile file);

        /** Reports, once per search, that a peer has sent as many results as a Starling peer returns at most. */
        default void resultLimitReached(int limit) {}

        void met(Neighbour neighbour);

        void lost(Neighbour neighbour);

        /** Reports that a dial has failed or was rejected. */
        void refused(Endpoint other, String why);
    }

    /**
     * The client's settings.
     *
     * @param listen the listen address
     * @param first the bootstrap servents
     * @param firewalled whether the client accepts no inbound connections
     * @param nearby whether to dial private addresses from any source
     * @param bypassProxy whether to run although the environment names a SOCKS proxy
     */
    public record Settings(
            Position position,
            Multiaddr listen,
            List<Endpoint> first,
            boolean firewalled,
            boolean nearby,
            boolean bypassProxy) {
        /** Creates the settings of a client that refuses to bypass a proxy. */
        public Settings(Position position, Multiaddr listen, List<Endpoint> first, boolean firewalled, boolean nearby) {
            this(position, listen, first, firewalled, nearby, /* bypassProxy= */ false);
        }
    }

    private final Listener listener;
    private final SplittableRandom random;
    private final Servent servent;
    private volatile Search currentSearch = new Search(new Guid(0, 0));

    /** Starts listening. {@link #join} connects to the network. */
    public GnutellaClient(
            World world, Settings settings, Optional<SharedFiles> shared, SplittableRandom random, Listener listener) {
        this.listener = listener;
        this.random = random;
        if (!settings.bypassProxy) {
            ProxyBypass.refuse(world, "Gnutella");
        }
        servent = new Servent(
                world,
                0,
                settings.position.role,
                new Servent.Settings(settings.listen, true, settings.nearby, settings.firewalled, PAUSE),
                shared.<Library>map(files -> files).orElse(Library.EMPTY),
                shared.<ServedFiles>map(files -> files).orElse(ServedFiles.NONE),
                random.split(),
                new TrafficCounter(),
                () -> settings.first,
                new ServentEvents());
    }

    /** Connects to neighbours, now and whenever there are too few. */
    public void join() {
        servent.join();
    }

    public Endpoint address() {
        return servent.address();
    }

    public List<Neighbour> neighbours() {
        return servent.neighbours().stream().map(Neighbour::of).toList();
    }

    /** Starts a search. Results of earlier searches are no longer reported. */
    public synchronized void search(String words) {
        Guid guid = Guid.random(random);
        currentSearch = new Search(guid);
        servent.search(guid, words);
    }

    /** Counts the results of one search per servent, because a response may span several QueryHits. */
    private static final class Search {
        private static final int SERVENTS_MAX = 10_000;

        final Guid guid;
        private final Map<Guid, Integer> results = new HashMap<>();
        private boolean limitReached;

        Search(Guid guid) {
            this.guid = guid;
        }

        /** Returns whether this hit is the first with which a servent reaches the limit. */
        synchronized boolean count(QueryHit hit) {
            if (limitReached || results.size() == SERVENTS_MAX) {
                return false;
            }
            limitReached = results.merge(hit.servent(), hit.results().size(), Integer::sum) >= RESULTS_MAX;
            return limitReached;
        }
    }

    private final class ServentEvents implements Servent.Listener {
        @Override
        public void hit(Servent who, QueryHit hit) {
            Search search = currentSearch;
            if (!hit.guid().equals(search.guid)) {
                return;
            }
            for (Result result : hit.results()) {
                Downloads.RemoteFile wanted =
                        new Downloads.RemoteFile(result.index(), result.name().text(), result.size());
                listener.found(new FoundFile(
                        wanted.name(),
                        wanted.bytes(),
                        PushConnections.owner(hit),
                        result.sha1(),
                        new FileDownload.Source(hit.address(), wanted, who.connector(hit, result.index()))));
            }
            if (search.count(hit)) {
                listener.resultLimitReached(RESULTS_MAX);
            }
        }

        @Override
        public void met(Servent.Contact neighbour) {
            listener.met(Neighbour.of(neighbour));
        }

        @Override
        public void lost(Servent.Contact neighbour) {
            listener.lost(Neighbour.of(neighbour));
        }

        @Override
        public void refused(Endpoint other, String why) {
            listener.refused(other, why);
        }
    }

    @Override
    public void close() {
        servent.close();
    }
}
