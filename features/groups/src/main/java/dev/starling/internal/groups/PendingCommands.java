package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.spi.InternalPublication;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.peer.GroupResponse;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the SRP commands in flight by token. Beyond its limit, it stops tracking the oldest publication
 * that the protocol has accepted, until the application asks for its holders.
 */
final class PendingCommands {
    /** The number of publications that can be waiting to be sent. */
    private static final int PUBLICATIONS_MAX = 8192;
    /** This exceeds the combined capacity of the send queue and the command queue. */
    private static final int STREAMS_MAX = 65_536;

    /** The implementation of {@link Publication}. */
    static final class TrackedPublication implements InternalPublication {
        private final SrpHost peer;
        private final long token;
        private final ClusterKeys keys;
        private final Pending<Bytes> stored;
        private final WaitPoint waitPoint;
        private volatile boolean confirming;
        private volatile boolean accepted;
        private volatile boolean inspected;
        /** Whether it is counted in {@link PendingCommands#unnoticedLosses}. That object's monitor guards this field. */
        private boolean unnoticed;

        private volatile boolean exempt;

        private volatile int holders;
        private volatile @Nullable PeerException failure;

        TrackedPublication(SrpHost peer, long token, ClusterKeys keys, boolean confirming) {
            this.peer = peer;
            this.token = token;
            this.keys = keys;
            this.confirming = confirming;
            waitPoint = peer.driver().waitPoint();
            stored = new DefaultPending<>(peer.driver().waitPoint());
        }

        @Override
        public Pending<Bytes> stored() {
            return stored;
        }

        @Override
        public int holders() {
            confirm();
            return holders;
        }

        @Override
        public int members() {
            return peer.inspect(machine -> machine.members(keys.clusterId(), keys.subclusterId())
                            .size())
                    .orElse(0);
        }

        private synchronized void confirm() {
            inspected = true;
            peer.requests().notice(this);
            if (!confirming && failure == null) {
                peer.requests().track(this);
                peer.command(new SrpCommand.Confirm(token));
                confirming = true;
            }
        }

        @Override
        public boolean awaitHolders(int count, Duration timeout) {
            confirm();
            waitPoint.await(() -> holders >= count || failure != null, timeout);
            PeerException cause = failure;
            if (cause != null && holders < count) {
                throw cause;
            }
            return holders >= count;
        }

        @Override
        public void exempt() {
            exempt = true;
        }

        ClusterKeys keys() {
            return keys;
        }

        void onStored(Bytes packetId, boolean durable) {
            peer.requests().lastWriteFailed = !durable;
            if (durable) {
                stored.complete(packetId);
            } else {
                stored.fail(
                        new PeerException(
                                PeerException.Code.STORAGE,
                                "the message is published but could not be saved to disk; see the warning about the state folder"));
            }
        }

        private void holders(int count) {
            holders = Math.max(holders, count);
            // The protocol has stopped looking, so the next call requests the confirmations again.
            confirming = confirming && holders > 0;
            waitPoint.signal();
        }

        private void fail(PeerException cause) {
            failure = cause;
            stored.fail(cause);
            waitPoint.signal();
        }
    }

    private final Map<Long, TrackedPublication> publications = new LinkedHashMap<>();
    private final Map<Long, Consumer<GroupResponse>> queries = new LinkedHashMap<>();
    private final Map<Long, Pending<Boolean>> streams = new LinkedHashMap<>();

    private volatile boolean lastWriteFailed;
    private long unnoticedLosses;

    /** Returns the number of accepted publications that have expired without being sent, and whose holders the application has not asked for. */
    synchronized long unnoticedLosses() {
        return unnoticedLosses;
    }

    private synchronized void notice(TrackedPublication publication) {
        if (publication.unnoticed) {
            publication.unnoticed = false;
            unnoticedLosses--;
        }
    }

    /** Returns whether the peer's store has failed to write the latest publication. */
    boolean lastWriteFailed() {
        return lastWriteFailed;
    }

    synchronized void track(TrackedPublication publishing) {
        if (publications.put(publishing.token, publishing) == null && publications.size() > PUBLICATIONS_MAX) {
            publications.values().stream()
                    .filter(one -> one.accepted)
                    .findFirst()
                    .ifPresent(oldest -> {
                        publications.remove(oldest.token);
                        oldest.confirming = false;
                    });
        }
    }

    /** Returns the number of publications without a holder whose holders the application has asked for. */
    synchronized long knownWithoutHolders() {
        return publications.values().stream()
                .filter(one -> one.inspected && one.holders == 0)
                .count();
    }

    /** Forgets a publication whose command could not be queued. */
    synchronized void untrack(long token) {
        publications.remove(token);
    }

    synchronized void addQuery(long token, Consumer<GroupResponse> handler) {
        queries.put(token, handler);
    }

    synchronized void removeQuery(long token) {
        queries.remove(token);
    }

    synchronized void stream(long token, Pending<Boolean> sent) {
        if (streams.size() >= STREAMS_MAX) {
            streams.remove(streams.keySet().iterator().next());
        }
        streams.put(token, sent);
    }

    synchronized void endStream(long token) {
        streams.remove(token);
    }

    /** Called when the last packet of a unicast message has been sent. */
    void streamed(long token) {
        Pending<Boolean> sent;
        synchronized (this) {
            sent = streams.remove(token);
        }
        if (sent != null) {
            sent.complete(true);
        }
    }

    private synchronized @Nullable TrackedPublication find(long token) {
        return publications.get(token);
    }

    /**
     * Called when the protocol has accepted a publication, so that a later failure is a loss and not a rejection.
     *
     * @return the publication, or null if the peer has closed
     */
    @Nullable
    TrackedPublication accepted(long token) {
        TrackedPublication publishing = find(token);
        if (publishing != null) {
            publishing.accepted = true;
        }
        return publishing;
    }

    void holders(SrpEvent.Holders event) {
        TrackedPublication publishing = find(event.token());
        if (publishing != null) {
            publishing.holders(event.count());
        }
    }

    void answered(SrpEvent.Answered event) {
        Consumer<GroupResponse> handler;
        synchronized (this) {
            handler = queries.get(event.token());
        }
        if (handler != null) {
            handler.accept(new GroupResponse(event.from(), event.message()));
        }
    }

    private synchronized void countUnnoticed(TrackedPublication lost) {
        if (lost.accepted && !lost.inspected && !lost.exempt && lost.holders == 0) {
            lost.unnoticed = true;
            unnoticedLosses++;
        }
    }

    /** @param stalled whether publications wait to be sent, so that one which expires now has reached nobody */
    void failed(SrpEvent.Failed event, boolean stalled) {
        TrackedPublication publishing;
        Pending<Boolean> sent;
        synchronized (this) {
            publishing = publications.remove(event.token());
            sent = streams.remove(event.token());
        }
        if (publishing != null) {
            PeerException.Code code =
                    publishing.accepted ? PeerException.Code.UNREACHABLE : PeerException.Code.TOO_LARGE;
            boolean rotated = publishing.peer.rotations().isRetired(publishing.keys);
            if (stalled && !rotated) {
                countUnnoticed(publishing);
            }
            publishing.fail(new PeerException(rotated ? PeerException.Code.CLOSED : code, event.reason()));
        }
        if (sent != null) {
            sent.complete(false);
        }
    }

    void failAll(PeerException cause) {
        List<TrackedPublication> open;
        List<Pending<Boolean>> sending;
        synchronized (this) {
            open = List.copyOf(publications.values());
            sending = List.copyOf(streams.values());
            publications.clear();
            streams.clear();
            queries.clear();
        }
        open.forEach(publishing -> publishing.fail(cause));
        sending.forEach(sent -> sent.fail(cause));
    }
}
