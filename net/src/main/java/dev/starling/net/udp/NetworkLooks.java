package dev.starling.net.udp;

import dev.starling.peer.link.DatagramDriver.Watch;
import dev.starling.peer.link.LocalNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the network interfaces on one thread for all watchers with the same settings, so that a thousand peers in a
 * process cost one poll. The thread ends with the last watcher.
 */
final class NetworkLooks {
    /** The pollers by settings. Its monitor guards the fields of all of them. */
    private static final Map<Networks, NetworkLooks> ALL = new HashMap<>(2);

    private final Networks networks;
    private final List<Watcher> watchers = new ArrayList<>(4);
    /** Signals that a watcher was added or the last one was removed. */
    private final Semaphore changed = new Semaphore(0);

    private NetworkLooks(Networks networks) {
        this.networks = networks;
    }

    private static final class Watcher {
        final Consumer<? super List<LocalNetwork>> told;
        boolean isNew = true;

        Watcher(Consumer<? super List<LocalNetwork>> told) {
            this.told = told;
        }
    }

    static Watch watch(Networks networks, Consumer<? super List<LocalNetwork>> told) {
        Watcher watcher = new Watcher(told);
        synchronized (ALL) {
            NetworkLooks looks = ALL.get(networks);
            if (looks == null) {
                looks = new NetworkLooks(networks);
                ALL.put(networks, looks);
                Thread.ofVirtual().name("starling-networks").start(looks::run);
            }
            looks.watchers.add(watcher);
            looks.changed.release();
            NetworkLooks joined = looks;
            return () -> joined.leave(watcher);
        }
    }

    private void leave(Watcher watcher) {
        synchronized (ALL) {
            if (watchers.remove(watcher) && watchers.isEmpty()) {
                // The next watcher starts a new poller, even if this thread has not ended yet.
                ALL.remove(networks);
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
                    List<LocalNetwork> now = networks.now();
                    last = now.equals(last) ? last : List.copyOf(now);
                    for (Watcher watcher : due) {
                        tell(watcher, last);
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
        } catch (InterruptedException nobodyWantsToKnowAnyMore) {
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
    private void tell(Watcher watcher, List<LocalNetwork> now) {
        try {
            watcher.told.accept(now);
        } catch (RuntimeException e) {
            leave(watcher);
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }
}
