package dev.starling.node.host;

import dev.starling.peer.Subscription;

/** A subscription that has no queue, and therefore drops nothing. */
@FunctionalInterface
public interface Registration extends Subscription {
    @Override
    default long dropped() {
        return 0;
    }
}
