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
 * Two neighbours give each other what the other lacks of a document. We ask one after another, so that nothing comes twice. Safe to use from any
 * thread.
 */
final class Comparing {
    /** Who has not begun to answer by then may be dead, and keeps the next one waiting no longer. */
    private static final Duration TURN = Duration.ofSeconds(2);

    /** The longest document that is sent at once. */
    private static final int FRAME_BYTES_MAX = 64 << 20;
    /** Read before anybody has shown that he knows the secret; enough for 100,000 clients. */
    private static final int VECTOR_BYTES_MAX = 1 << 20;
    /** The last word of a comparison whose difference was not taken. */
    private static final byte REFUSED = 1;

    private final OpenDocument document;
    private final Peer peer;
    private final ProtocolHost host;
    private final Room room;
    private final Chance random;
    private final Troubles troubles;
    private final Inbox<Runnable> turns;
    private final Set<PeerId> waiting = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> asking = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> compared = ConcurrentHashMap.newKeySet();

    Comparing(OpenDocument document, Peer peer, Room room, Chance random, Troubles troubles) {
        this.document = document;
        this.peer = peer;
        host = ProtocolHost.of(peer);
        this.room = room;
        this.random = random;
        this.troubles = troubles;
        turns = host.inbox("comparing " + room.name(), Runnable::run, task -> 0, ended -> {});
    }

    /** With those of them who are new, have invited us, or did not answer the last time. */
    void look(List<PeerId> neighbours) {
        compared.retainAll(neighbours);
        for (PeerId neighbour : neighbours) {
            if (compared.add(neighbour)) {
                soon(neighbour);
            }
        }
    }

    void soon(PeerId neighbour) {
        if (waiting.add(neighbour)) {
            turns.put(() -> {
                waiting.remove(neighbour);
                if (asking.contains(neighbour)) {
                    // He is slow, and is asked again when he has answered.
                    compared.remove(neighbour);
                } else {
                    turn(neighbour, same -> {});
                }
            });
        }
    }

    /** Whether one of them and we have the same afterwards. */
    Pending<Boolean> withAnyOf(Topic topic) {
        Pending<Boolean> done = host.pending();
        turns.put(() -> {
            List<PeerId> neighbours = topic.peers();
            AtomicInteger left = new AtomicInteger(neighbours.size());
            if (neighbours.isEmpty()) {
                done.complete(false);
            }
            for (int i = 0; i < neighbours.size() && !done.isDone(); i++) {
                turn(neighbours.get(i), same -> {
                    if (same || left.decrementAndGet() == 0) {
                        done.complete(same);
                    }
                });
            }
        });
        return done;
    }

    void inviteAll(List<PeerId> neighbours) {
        neighbours.forEach(neighbour -> host.apart("inviting", () -> invite(neighbour)));
    }

    private void turn(PeerId neighbour, Consumer<Boolean> outcome) {
        asking.add(neighbour);
        Pending<Boolean> answering = host.pending();
        Pending<Boolean> over = host.pending();
        host.apart("asking", () -> {
            try {
                outcome.accept(compare(neighbour, () -> answering.complete(true)));
            } finally {
                asking.remove(neighbour);
                answering.complete(false);
                over.complete(true);
            }
        });
        try {
            boolean busy = answering.await(TURN).orElse(false);
            while (busy) {
                busy = over.await(OpenDocument.PATIENCE).isEmpty();
            }
        } catch (PeerException ended) {
            // The peer is closed, and no turn follows.
        }
    }

    /** We ask: each learns what the other has, and gives what he lacks. */
    private boolean compare(PeerId neighbour, Runnable answering) {
        try (Stream stream = peer.open(neighbour, Documents.PROTOCOL)) {
            stream.timeout(OpenDocument.PATIENCE);
            stream.write(room.id().toArray());
            write(stream, document.locked(Document::stateVector));
            int length = length(stream, FRAME_BYTES_MAX);
            answering.run();
            byte[] lacking = content(stream, length);
            byte[] theirs = read(stream, VECTOR_BYTES_MAX);
            write(stream, document.locked(mine -> mine.difference(theirs)));
            stream.closeWrite();
            boolean taken = document.took(lacking);
            // An end without a word tells that the other side has taken it in.
            return stream.read().length == 0 && taken;
        } catch (PeerException | MalformedUpdate notNow) {
            host.count("documents-not-compared");
            compared.remove(neighbour);
            return false;
        }
    }

    /** He is to ask us in his own time: others may have the same news for him. */
    private void invite(PeerId neighbour) {
        try (Stream stream = peer.open(neighbour, Documents.PROTOCOL)) {
            stream.timeout(OpenDocument.PATIENCE);
            stream.write(room.id().toArray());
            write(stream, new byte[0]);
        } catch (PeerException gone) {
            host.count("documents-not-compared");
        }
    }

    /** Somebody asks, or invites us to. */
    void answer(Stream stream) {
        byte[] theirs = read(stream, VECTOR_BYTES_MAX);
        if (theirs.length == 0) {
            compared.remove(stream.connection().remote());
            return;
        }
        write(stream, document.locked(mine -> mine.difference(theirs)));
        write(stream, document.locked(Document::stateVector));
        if (!document.took(read(stream, FRAME_BYTES_MAX))) {
            // No reset: then he would send it all again at once.
            stream.write(new byte[] {REFUSED});
        }
        stream.close();
    }

    private void write(Stream stream, byte[] content) {
        byte[] sealed = room.sealed(content, random);
        if (sealed.length > FRAME_BYTES_MAX) {
            troubles.tell(Troubles.Kind.TOO_LONG_TO_SEND);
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
                troubles.tell(Troubles.Kind.TOO_LONG_TO_SEND);
            }
            stream.reset();
            throw new PeerException(PeerException.Code.TOO_LARGE, "a document of " + length + " bytes");
        }
        return length;
    }

    private byte[] content(Stream stream, int length) {
        return room.opened(stream.readExactly(length))
                .orElseThrow(() -> new MalformedUpdate("sealed with another secret"));
    }

    void close() {
        turns.close();
    }
}
