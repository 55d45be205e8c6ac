package dev.starling.peer.protocol;

import dev.starling.peer.Pending;
import dev.starling.peer.link.LinkLoop;

/** @deprecated Use {@link CircuitQuota}. */
@Deprecated
public final class Ration extends CircuitQuota {
    public Ration(LinkLoop loop, Pending<String> nearlyReached) {
        super(loop, nearlyReached);
    }
}
