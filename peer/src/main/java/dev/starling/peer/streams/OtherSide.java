package dev.starling.peer.streams;

import dev.starling.identify.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.host.WaitPoint;
import org.jspecify.annotations.Nullable;

/** What the other side of a connection has said about itself. Written on the connection's loop, read from any thread. */
final class OtherSide {
    private final Pending<Identified> first;
    private volatile @Nullable Identified told;

    OtherSide(WaitPoint waitPoint) {
        first = new Pending<>(waitPoint);
    }

    /** Its first word. */
    Pending<Identified> first() {
        return first;
    }

    /** Says it at first, or changes by a push what it has said before; returns the whole. */
    Identified told(IdentifyMessage message, boolean recordVerified, boolean pushed) {
        Identified before = told;
        IdentifyMessage whole = pushed && before != null ? before.message().changedBy(message) : message;
        Identified now = new Identified(whole, recordVerified || (pushed && before != null && before.recordVerified()));
        told = now;
        first.complete(now);
        return now;
    }

    /** It will not say anything. */
    void silent(PeerException.Code code, String why) {
        if (!first.isDone()) {
            first.fail(new PeerException(code, why));
        }
    }

    boolean speaks(String protocol) {
        Identified now = told;
        return now != null && now.message().protocols().contains(protocol);
    }
}
