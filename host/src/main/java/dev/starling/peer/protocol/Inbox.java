package dev.starling.peer.protocol;

import dev.starling.peer.Subscription;

/**
 * The way to a handler of the application: one thing at a time, in order. What it does not keep up with is dropped and counted. Safe to
 * use from any thread.
 *
 * @param <T> what it handles
 */
public interface Inbox<T> extends Subscription {
    /** Never waits. */
    void put(T thing);
}
