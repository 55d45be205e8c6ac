package dev.starling.ipfs;

import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Announces content in the DHT, on a few threads of its own. A root is retried until a node stores its record, and the DHT then republishes it.
 * The first entries of a directory are announced after it, so that their own CIDs can be found too. Thread-safe.
 */
final class Announcer {
    /** Each record costs a lookup, so a large tree is announced only in part. */
    private static final int ENTRIES_MAX = 128;

    private static final int WORKERS_MAX = 4;
    private static final Duration REACH_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(2);
    private static final Backoff RETRIES = Backoff.exponential(2 * Nanos.SECOND, 5 * Nanos.MINUTE);

    private static final class Announcement {
        final Pending<Integer> result;
        final Pending<Boolean> withdrawn;
        final List<Multihash> keys = new ArrayList<>();

        Announcement(ProtocolHost host) {
            result = host.pending();
            withdrawn = host.pending();
        }
    }

    private final ProtocolHost host;
    private final @Nullable Dht dht;
    private final Function<Cid, List<Cid>> entries;
    private final Consumer<String> warnings;

    // The following fields are guarded by this object.
    private final Map<Cid, Announcement> announcements = new LinkedHashMap<>();
    /** The number of roots that need each key. */
    private final Map<Multihash, Integer> users = new HashMap<>();

    private final Deque<Runnable> rootTasks = new ArrayDeque<>();
    private final Deque<Runnable> entryTasks = new ArrayDeque<>();
    private int workers;

    /** Creates an announcer. The function returns the entries of a local directory, and nothing for other content. */
    Announcer(ProtocolHost host, @Nullable Dht dht, Function<Cid, List<Cid>> entries, Consumer<String> warnings) {
        this.host = host;
        this.dht = dht;
        this.entries = entries;
        this.warnings = warnings;
    }

    synchronized void announce(Cid root) {
        if (dht != null && !announcements.containsKey(root)) {
            Announcement announcement = new Announcement(host);
            announcements.put(root, announcement);
            Dht table = dht;
            submit(rootTasks, () -> announceRoot(table, root, announcement));
        }
    }

    synchronized List<Cid> roots() {
        return List.copyOf(announcements.keySet());
    }

    Pending<Integer> result(Cid root) {
        Announcement announcement;
        synchronized (this) {
            announcement = announcements.get(root);
        }
        if (announcement != null) {
            return announcement.result;
        }
        Pending<Integer> failed = host.pending();
        failed.fail(
                dht == null
                        ? new PeerException(
                                PeerException.Code.UNSUPPORTED, "nothing is announced, because the DHT is turned off")
                        : new PeerException(
                                PeerException.Code.NOT_FOUND,
                                root
                                        + " has not been added or pinned on this peer; add or pin it before announcing it"));
        return failed;
    }

    void withdraw(Cid root) {
        Announcement announcement;
        synchronized (this) {
            announcement = announcements.remove(root);
            if (announcement == null || dht == null) {
                return;
            }
            for (Multihash key : announcement.keys) {
                if (users.merge(key, -1, Integer::sum) == 0) {
                    users.remove(key);
                    dht.stopProviding(key);
                }
            }
        }
        announcement.withdrawn.complete(true);
        announcement.result.fail(new PeerException(
                PeerException.Code.CLOSED,
                root + " is no longer served, because it was removed before it could be announced"));
    }

    /** Stops all announcements, because the peer has closed. */
    void close() {
        List<Cid> roots;
        synchronized (this) {
            roots = List.copyOf(announcements.keySet());
        }
        roots.forEach(this::withdraw);
    }

    private synchronized void submit(Deque<Runnable> queue, Runnable task) {
        queue.add(task);
        if (workers < WORKERS_MAX) {
            workers++;
            host.spawn("ipfs announcements", this::work);
        }
    }

    private void work() {
        for (Runnable task = nextTask(); task != null; task = nextTask()) {
            task.run();
        }
    }

    private synchronized @Nullable Runnable nextTask() {
        Runnable task = rootTasks.isEmpty() ? entryTasks.poll() : rootTasks.poll();
        workers -= task == null ? 1 : 0;
        return task;
    }

    /** Starts the lookup for a key, or returns null if the root has been withdrawn. */
    private synchronized @Nullable DhtQuery<List<KadPeer>> provide(
            Dht table, Cid root, Announcement announcement, Multihash key) {
        if (!announcement.equals(announcements.get(root))) {
            return null;
        }
        if (!announcement.keys.contains(key)) {
            announcement.keys.add(key);
            users.merge(key, 1, Integer::sum);
        }
        var query = table.startProviding(key);
        // A closed peer serves no blocks, so its close does not wait for the announcement.
        InternalHost.of(host).linger().remove(query);
        return query;
    }

    private void announceRoot(Dht table, Cid root, Announcement announcement) {
        for (int attempt = 1; !announcement.withdrawn.isDone(); attempt++) {
            String problem = "this peer has no public address or relay";
            try {
                DhtQuery<List<KadPeer>> lookup = table.awaitAdvertisableAddress(REACH_TIMEOUT)
                        ? provide(table, root, announcement, root.hash())
                        : null;
                if (lookup != null) {
                    announcement.result.complete(lookup.await(LOOKUP_TIMEOUT).size());
                    submit(entryTasks, () -> announceEntries(table, root, announcement));
                    return;
                }
            } catch (PeerException e) {
                if (e.code() == PeerException.Code.CLOSED || e.code() == PeerException.Code.INTERRUPTED) {
                    return;
                }
                problem = e.getMessage();
            }
            if (announcement.withdrawn.isDone()) {
                return;
            }
            host.incrementCounter("ipfs-announcement-failed");
            if (attempt == 1) {
                warnings.accept(root + " is not announced in the DHT yet, and this peer keeps trying: " + problem);
            }
            announcement.withdrawn.await(Duration.ofNanos(RETRIES.delayNs(attempt)));
        }
    }

    private void announceEntries(Dht table, Cid root, Announcement announcement) {
        List<Cid> found = new ArrayList<>(List.of(root));
        try {
            for (int next = 0; next < found.size() && found.size() <= ENTRIES_MAX; next++) {
                entries.apply(found.get(next)).stream()
                        .filter(cid -> Blocks.implied(cid.hash()) == null && !found.contains(cid))
                        .distinct()
                        .limit(ENTRIES_MAX + 1L - found.size())
                        .toList()
                        .forEach(found::add);
            }
        } catch (PeerException e) {
            host.incrementCounter("ipfs-announcement-failed");
        }
        for (Cid entry : found.subList(1, found.size())) {
            submit(entryTasks, () -> announceEntry(provide(table, root, announcement, entry.hash())));
        }
    }

    private void announceEntry(@Nullable DhtQuery<List<KadPeer>> lookup) {
        try {
            if (lookup != null) {
                lookup.await(LOOKUP_TIMEOUT);
            }
        } catch (PeerException e) {
            host.incrementCounter("ipfs-announcement-failed");
        }
    }
}
