package dev.starling.internal.host.store;

/**
 * Receives stored content that a running service has missed because of a read error. The service registers it before its first write.
 * The store then reads again, and delays the replacement of the content until it has been merged.
 */
public interface LateLoad<T> {
    /**
     * Merges the content into the service's state. It is called at most once, on the thread that has read it, and must not block.
     *
     * @param merged must be run, on any thread, after the merged state has been passed to the store
     */
    void merge(T stored, Runnable merged);
}
