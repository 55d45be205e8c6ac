package dev.starling.documents;

import dev.starling.document.MalformedUpdate;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.host.serving.Succession;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a document's exchanges with its neighbours when {@link SyncSchedule} or a caller asks for them. This class is thread-safe. It never
 * takes the document's lock or completes a result while it holds its own monitor.
 */
final class NeighbourSync {
    /** @param shared a state of this replica that the neighbour has, if the exchange is complete */
    private record Outcome(SyncResult result, @Nullable Digest shared) {}

    private final TopicDocument document;
    private final SharedResources peer;
    private final DocumentKeys keys;
    private final ProblemReporter problems;
    private final Supplier<List<PeerId>> connected;
    private final Transfers transfers;

    // The monitor guards the following fields.
    private final SyncSchedule schedule = new SyncSchedule();
    private final List<SyncWaiter> waiters = new ArrayList<>();
    private long exchanges;
    private long nowNs;
    private boolean closed;

    NeighbourSync(
            TopicDocument document,
            SharedResources peer,
            DocumentKeys keys,
            ProblemReporter problems,
            Supplier<List<PeerId>> connected) {
        this.document = document;
        this.peer = peer;
        this.keys = keys;
        this.problems = problems;
        this.connected = connected;
        transfers = new Transfers(peer.partMemory(), peer.random());
    }

    // ---- starting exchanges

    /**
     * Runs every second.
     *
     * @param spread whether this replica has fetched updates that its other neighbours may lack
     */
    void tick(long now, Digest digest, boolean hasGap, boolean spread) {
        transfers.tick(now);
        update(neighbours -> {
            nowNs = now;
            schedule.tick(now, digest, hasGap, peer.random());
            if (spread) {
                schedule.requestAllWithout(digest);
            }
            waiters.forEach(waiter -> waiter.next(witnesses(neighbours)).ifPresent(schedule::demand));
        });
    }

    void onAnnouncement(PeerId via) {
        update(neighbours -> schedule.onAnnouncement(via, nowNs));
    }

    /**
     * Synchronizes with the neighbours until one exchange is complete. The result is false if all have refused it. The caller may complete
     * the result itself to stop.
     *
     * @param retries see {@link SyncWaiter}
     */
    Pending<Boolean> syncWithAny(boolean retries) {
        Pending<Boolean> result = peer.host().pending();
        update(neighbours -> {
            SyncWaiter waiter = new SyncWaiter(result, exchanges, retries);
            waiters.add(waiter);
            waiter.next(witnesses(neighbours)).ifPresent(schedule::demand);
        });
        return result;
    }

    private List<PeerId> witnesses(List<PeerId> neighbours) {
        return neighbours.stream().filter(this::isWitness).toList();
    }

    /** An edit that only this process's other peer has is not delivered. */
    private boolean isWitness(PeerId neighbour) {
        return !Succession.isPartner(peer.host(), neighbour);
    }

    private interface Change {
        void apply(List<PeerId> neighbours);
    }

    /** Changes the state under the monitor, and then starts the exchanges and ends the waits that are due. */
    private void update(Change change) {
        List<PeerId> neighbours = neighbours();
        List<PeerId> due;
        List<SyncWaiter> hopeless = List.of();
        synchronized (this) {
            schedule.setNeighbours(neighbours);
            waiters.removeIf(waiter -> waiter.result.isDone());
            change.apply(neighbours);
            due = closed ? List.of() : schedule.takeDue(nowNs);
            if (!waiters.isEmpty()) {
                hopeless = waiters.stream()
                        .filter(waiter -> closed || waiter.isHopeless(witnesses(neighbours)))
                        .toList();
            }
        }
        due.forEach(neighbour -> peer.exchanges().submit(neighbour, () -> initiate(neighbour)));
        hopeless.forEach(waiter -> waiter.result.complete(false));
    }

    /** An interrupted download dials its source again, because a limited relay ends one circuit after another. */
    private List<PeerId> neighbours() {
        List<PeerId> neighbours = connected.get();
        List<PeerId> sources = transfers.sources();
        return neighbours.containsAll(sources)
                ? neighbours
                : java.util.stream.Stream.concat(neighbours.stream(), sources.stream())
                        .distinct()
                        .toList();
    }

    private void initiate(PeerId neighbour) {
        long number = begin();
        Outcome outcome = new Outcome(SyncResult.FAILED, null);
        try {
            // A neighbour may have left while the exchange was queued.
            if (!isClosed() && neighbours().contains(neighbour)) {
                outcome = open(neighbour);
            }
        } finally {
            end(number, neighbour, outcome, /* initiated= */ true);
        }
    }

    private Outcome open(PeerId neighbour) {
        try (Stream stream = peer.peer().open(neighbour, Documents.PROTOCOL)) {
            stream.timeout(TopicDocument.EXCHANGE_TIMEOUT);
            return exchange(stream, /* initiator= */ true);
        } catch (PeerException | MalformedUpdate failure) {
            peer.host().incrementCounter("documents-not-compared");
            return new Outcome(SyncResult.FAILED, null);
        }
    }

    // ---- incoming streams

    /** Handles a stream of {@link Documents#PROTOCOL}. */
    void answer(Stream stream) {
        long number = begin();
        end(number, stream.connection().remote(), exchange(stream, /* initiator= */ false), /* initiated= */ false);
    }

    // ---- both directions

    private Outcome exchange(Stream stream, boolean initiator) {
        SyncChannel channel = new SyncChannel(stream, peer.peer().peerId(), keys, peer.random());
        Exchange exchange = new Exchange(document, channel, transfers, problems);
        try {
            if (initiator) {
                stream.write(keys.id().toArray());
            }
            return new Outcome(exchange.run(initiator), exchange.shared());
        } catch (MalformedUpdate wrong) {
            peer.host().incrementCounter("documents-not-compared");
            stream.reset();
            return new Outcome(SyncResult.REFUSED, null);
        } catch (PeerException broken) {
            peer.host().incrementCounter("documents-not-compared");
            if (broken.code() == PeerException.Code.LIMITED) {
                // The relay's allowance is used up. A graceful close delivers what was written, and the next exchange
                // gets a new circuit.
                stream.connection().close();
            } else {
                stream.reset();
            }
            return new Outcome(exchange.hasProgressed() ? SyncResult.INTERRUPTED : SyncResult.FAILED, null);
        }
    }

    private synchronized long begin() {
        return ++exchanges;
    }

    private void end(long number, PeerId neighbour, Outcome outcome, boolean initiated) {
        List<SyncWaiter> satisfied = new ArrayList<>(0);
        update(neighbours -> {
            if (initiated) {
                schedule.onEnded(neighbour);
            }
            if (outcome.result == SyncResult.COMPLETE && outcome.shared != null) {
                schedule.onComplete(neighbour, outcome.shared);
            } else if (initiated || outcome.result != SyncResult.BUSY) {
                schedule.onIncomplete(neighbour, outcome.result, nowNs);
            }
            for (SyncWaiter waiter : isWitness(neighbour) ? waiters : List.<SyncWaiter>of()) {
                if (waiter.onResult(number, neighbour, outcome.result)) {
                    satisfied.add(waiter);
                } else if (outcome.result == SyncResult.COMPLETE) {
                    schedule.demand(neighbour);
                }
            }
            waiters.removeAll(satisfied);
        });
        satisfied.forEach(waiter -> waiter.result.complete(true));
    }

    boolean isDownloading() {
        return transfers.isDownloading();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    void close() {
        update(neighbours -> closed = true);
        transfers.close();
    }
}
