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

/** One thread looks at the interfaces for all in this process who ask for the same ones, as long as there is anybody: a thousand peers cost one look. */
final class NetworkLooks {
    /** Its monitor guards all fields of all looks. */
    private static final Map<Networks, NetworkLooks> ALL = new HashMap<>(2);

    private final Networks networks;
    private final List<Watcher> watchers = new ArrayList<>(4);
    /** Somebody is new, or the last one has gone. */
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
                // Whoever comes next begins anew, also while this thread is still ending.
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
                    // Watchers keep what they are told: while nothing changes, all of them keep one list.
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

    /** Where one fails, the others are told all the same, and it is told no more. */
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
