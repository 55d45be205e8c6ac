package dev.starling.internal.sockets.udp;

import dev.starling.peer.protocol.DatagramDriver.Watch;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the network interfaces on one thread for a world's watchers with the same settings, so that a thousand peers
 * cost one poll. Worlds do not share the thread, because they may be in different network namespaces.
 * The thread ends with the last watcher.
 */
final class InterfacePoller {
    /** A world, which its clock identifies, and the settings. */
    private record Key(WorldClock world, LocalNetworks networks) {}

    /** The running pollers. This map's monitor guards the fields of all of them. */
    private static final Map<Key, InterfacePoller> ALL = new HashMap<>(2);

    private final Key key;
    private final LocalNetworks networks;
    private final List<Watcher> watchers = new ArrayList<>(4);
    /** Signals that a watcher was added or the last one was removed. */
    private final Semaphore changed = new Semaphore(0);

    private InterfacePoller(Key key) {
        this.key = key;
        networks = key.networks();
    }

    private static final class Watcher {
        final Consumer<? super List<LocalNetwork>> listener;
        boolean isNew = true;

        Watcher(Consumer<? super List<LocalNetwork>> listener) {
            this.listener = listener;
        }
    }

    static Watch watch(WorldClock world, LocalNetworks networks, Consumer<? super List<LocalNetwork>> listener) {
        Key key = new Key(world, networks);
        Watcher watcher = new Watcher(listener);
        synchronized (ALL) {
            InterfacePoller poller = ALL.get(key);
            if (poller == null) {
                poller = new InterfacePoller(key);
                ALL.put(key, poller);
                Thread.ofVirtual().name("starling-networks").start(poller::run);
            }
            poller.watchers.add(watcher);
            poller.changed.release();
            InterfacePoller joined = poller;
            return () -> joined.leave(watcher);
        }
    }

    private void leave(Watcher watcher) {
        synchronized (ALL) {
            if (watchers.remove(watcher) && watchers.isEmpty()) {
                // The next watcher starts a new poller, even if this thread has not ended yet.
                ALL.remove(key);
                changed.release();
            }
        }
    }

    private void run() {
        long nextNs = System.nanoTime();
        List<LocalNetwork> last = List.of();
        try {
            while (true) {
                boolean all = System.nanoTime() - nextNs >= 0;
                List<Watcher> due = due(all);
                if (all) {
                    nextNs = System.nanoTime() + networks.scanNs();
                }
                if (!due.isEmpty()) {
                    // Watchers retain the list, so they all share one instance while nothing changes.
                    List<LocalNetwork> now = networks.now(last);
                    last = now.equals(last) ? last : List.copyOf(now);
                    for (Watcher watcher : due) {
                        notifyWatcher(watcher, last);
                    }
                }
                synchronized (ALL) {
                    if (watchers.isEmpty()) {
                        return;
                    }
                }
                if (changed.tryAcquire(nextNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    changed.drainPermits();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Watcher> due(boolean all) {
        synchronized (ALL) {
            List<Watcher> due =
                    watchers.stream().filter(watcher -> all || watcher.isNew).toList();
            due.forEach(watcher -> watcher.isNew = false);
            return due;
        }
    }

    /** Notifies a watcher. One that throws is removed and does not affect the others. */
    private void notifyWatcher(Watcher watcher, List<LocalNetwork> now) {
        try {
            watcher.listener.accept(now);
        } catch (RuntimeException e) {
            leave(watcher);
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }
}
