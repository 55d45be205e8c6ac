package dev.starling.documents;

import dev.starling.document.Document;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Synchronizes a document with neighbours: both sides exchange state vectors and send what the other lacks. Neighbours
 * are queried one after another, so that no update is downloaded twice. This class is thread-safe.
 */
final class NeighbourSync {
    /** A neighbour that has not begun to respond within this time may be dead, so the next one is queried. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum size of a difference in one frame. */
    private static final int FRAME_BYTES_MAX = 64 << 20;
    /**
     * The limit for a state vector, which is read before the peer has proved that it knows the secret. It suffices for
     * 100,000 clients.
     */
    private static final int VECTOR_BYTES_MAX = 1 << 20;
    /** The final byte of an exchange whose difference was not applied. */
    private static final byte REFUSED = 1;

    private final OpenDocument document;
    private final Peer peer;
    private final ProtocolHost host;
    private final DocumentKeys keys;
    private final HashRandom random;
    private final ProblemReporter problems;
    private final Inbox<Runnable> queue;
    private final Set<PeerId> waiting = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> inProgress = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> synchronizedPeers = ConcurrentHashMap.newKeySet();

    NeighbourSync(OpenDocument document, Peer peer, DocumentKeys keys, HashRandom random, ProblemReporter problems) {
        this.document = document;
        this.peer = peer;
        host = ProtocolHost.of(peer);
        this.keys = keys;
        this.random = random;
        this.problems = problems;
        queue = host.inbox("comparing " + keys.name(), Runnable::run, task -> 0, ended -> {});
    }

    /** Schedules an exchange with each neighbour that is new, has sent an invitation, or did not respond last time. */
    void syncWithNew(List<PeerId> neighbours) {
        synchronizedPeers.retainAll(neighbours);
        for (PeerId neighbour : neighbours) {
            if (synchronizedPeers.add(neighbour)) {
                schedule(neighbour);
            }
        }
    }

    void schedule(PeerId neighbour) {
        if (waiting.add(neighbour)) {
            queue.put(() -> {
                waiting.remove(neighbour);
                if (inProgress.contains(neighbour)) {
                    // An exchange with this neighbour is still running. The next check repeats it.
                    synchronizedPeers.remove(neighbour);
                } else {
                    runExchange(neighbour, same -> {});
                }
            });
        }
    }

    /** Synchronizes with the topic's peers until one exchange succeeds. The result is false if none does. */
    Pending<Boolean> syncWithAny(Topic topic) {
        Pending<Boolean> done = host.pending();
        queue.put(() -> {
            List<PeerId> neighbours = topic.peers();
            AtomicInteger left = new AtomicInteger(neighbours.size());
            if (neighbours.isEmpty()) {
                done.complete(false);
            }
            for (int i = 0; i < neighbours.size() && !done.isDone(); i++) {
                runExchange(neighbours.get(i), same -> {
                    if (same || left.decrementAndGet() == 0) {
                        done.complete(same);
                    }
                });
            }
        });
        return done;
    }

    void inviteAll(List<PeerId> neighbours) {
        neighbours.forEach(neighbour -> host.spawn("inviting", () -> invite(neighbour)));
    }

    private void runExchange(PeerId neighbour, Consumer<Boolean> outcome) {
        inProgress.add(neighbour);
        Pending<Boolean> answering = host.pending();
        Pending<Boolean> over = host.pending();
        host.spawn("asking", () -> {
            try {
                outcome.accept(exchange(neighbour, () -> answering.complete(true)));
            } finally {
                inProgress.remove(neighbour);
                answering.complete(false);
                over.complete(true);
            }
        });
        try {
            boolean busy = answering.await(RESPONSE_TIMEOUT).orElse(false);
            while (busy) {
                busy = over.await(OpenDocument.EXCHANGE_TIMEOUT).isEmpty();
            }
        } catch (PeerException ended) {
            // The peer is closed, so no further exchange follows.
        }
    }

    /** Runs an exchange as the initiator, and returns whether both sides applied the differences. */
    private boolean exchange(PeerId neighbour, Runnable answering) {
        try (Stream stream = peer.open(neighbour, Documents.PROTOCOL)) {
            stream.timeout(OpenDocument.EXCHANGE_TIMEOUT);
            stream.write(keys.id().toArray());
            write(stream, document.locked(Document::stateVector));
            int length = length(stream, FRAME_BYTES_MAX);
            answering.run();
            byte[] lacking = content(stream, length);
            byte[] theirs = read(stream, VECTOR_BYTES_MAX);
            long edit = document.backlog().latest();
            write(stream, document.locked(mine -> mine.encodeDiff(theirs)));
            stream.closeWrite();
            boolean taken = document.applyDifference(lacking);
            // The end of the stream without a further byte confirms that the responder has applied the difference.
            boolean confirmed = stream.read().length == 0;
            if (confirmed) {
                document.backlog().onConfirmed(edit);
            }
            return confirmed && taken;
        } catch (PeerException | MalformedUpdate notNow) {
            host.incrementCounter("documents-not-compared");
            synchronizedPeers.remove(neighbour);
            return false;
        }
    }

    /**
     * Invites a neighbour to start an exchange. It chooses the time, because other peers may offer it the same updates.
     */
    private void invite(PeerId neighbour) {
        try (Stream stream = peer.open(neighbour, Documents.PROTOCOL)) {
            stream.timeout(OpenDocument.EXCHANGE_TIMEOUT);
            stream.write(keys.id().toArray());
            write(stream, new byte[0]);
        } catch (PeerException gone) {
            host.incrementCounter("documents-not-compared");
        }
    }

    /** Handles an incoming exchange or invitation. */
    void answer(Stream stream) {
        byte[] theirs = read(stream, VECTOR_BYTES_MAX);
        if (theirs.length == 0) {
            synchronizedPeers.remove(stream.connection().remote());
            return;
        }
        long edit = document.backlog().latest();
        write(stream, document.locked(mine -> mine.encodeDiff(theirs)));
        write(stream, document.locked(Document::stateVector));
        byte[] difference = read(stream, FRAME_BYTES_MAX);
        // The initiator sends its difference only after it has read this peer's.
        document.backlog().onConfirmed(edit);
        if (!document.applyDifference(difference)) {
            // A reset would make the initiator send everything again at once.
            stream.write(new byte[] {REFUSED});
        }
        stream.close();
    }

    private void write(Stream stream, byte[] content) {
        byte[] sealed = keys.encrypt(content, random);
        if (sealed.length > FRAME_BYTES_MAX) {
            problems.report(ProblemReporter.Kind.TOO_LONG_TO_SEND);
        }
        stream.write(ByteBuffer.allocate(Integer.BYTES + sealed.length)
                .putInt(sealed.length)
                .put(sealed)
                .array());
    }

    private byte[] read(Stream stream, int bytesMax) {
        return content(stream, length(stream, bytesMax));
    }

    private int length(Stream stream, int bytesMax) {
        int length = ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
        if (length < 0 || length > bytesMax) {
            if (bytesMax == FRAME_BYTES_MAX) {
                problems.report(ProblemReporter.Kind.TOO_LONG_TO_SEND);
            }
            stream.reset();
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a peer sent a document of " + length
                            + " bytes, which exceeds the limit for synchronization; that peer's copy was not merged");
        }
        return length;
    }

    private byte[] content(Stream stream, int length) {
        return keys.decrypt(stream.readExactly(length))
                .orElseThrow(() -> new MalformedUpdate("the message is encrypted with another secret"));
    }

    void close() {
        queue.close();
    }
}
