package dev.starling.internal.host.libp2p.identify;

import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WaitPoint;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import org.jspecify.annotations.Nullable;

/**
 * The identify information of a connection's remote peer. It is written on the connection's event loop and read from
 * any thread.
 */
public final class RemoteIdentifyState {
    private final WaitPoint waitPoint;
    private volatile Pending<Identified> latest;
    private volatile @Nullable Identified current;

    public RemoteIdentifyState(WaitPoint waitPoint) {
        this.waitPoint = waitPoint;
        latest = new DefaultPending<>(waitPoint);
    }

    /** Returns the newest identify message, or a result that completes with the first one. */
    public Pending<Identified> latest() {
        return latest;
    }

    /** Stores the first message or applies a push to the earlier state. Returns the complete new state. */
    public Identified update(IdentifyMessage message, boolean recordVerified, boolean pushed) {
        Identified before = current;
        IdentifyMessage whole = pushed && before != null ? before.message().updatedWith(message) : message;
        Identified now = new Identified(whole, recordVerified || (pushed && before != null && before.recordVerified()));
        current = now;
        if (latest.isDone()) {
            // A protocol that joins the host later must see the pushed state, because it has missed the push itself.
            Pending<Identified> replacement = new DefaultPending<>(waitPoint);
            replacement.complete(now);
            latest = replacement;
        } else {
            latest.complete(now);
        }
        return now;
    }

    /** Fails the result if no identify message has arrived, because none will. */
    public void failIfMissing(PeerException.Code code, String why) {
        if (!latest.isDone()) {
            latest.fail(new PeerException(code, why));
        }
    }

    public boolean speaks(String protocol) {
        Identified now = current;
        return now != null && now.message().protocols().contains(protocol);
    }
}
