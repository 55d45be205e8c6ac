package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.gossipsub.Verdict;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A topic that a peer has joined, until it is closed. Safe to use from any thread. */
public final class Topic implements AutoCloseable {
    private final GossipHost host;
    private final String name;
    private final int messageBytesMax;
    private final List<Inbox<TopicMessage>> readers = new CopyOnWriteArrayList<>();
    private final @Nullable Inbox<TopicMessage> judge;

    /** Guards what follows. */
    private final Object lock = new Object();

    private final Set<PeerId> present = new TreeSet<>();
    private final List<Awaited> awaited = new ArrayList<>();
    private boolean closed;

    private record Awaited(int count, Pending<Boolean> there) {}

    Topic(GossipHost host, String name, TopicOptions options, int messageBytesMax) {
        this.host = host;
        this.name = name;
        this.messageBytesMax = messageBytesMax;
        Function<? super TopicMessage, Verdict> validator = options.validator();
        judge = validator == null
                ? null
                : host.inbox("validator of " + name, message -> judge(validator, message), ended -> {});
    }

    public String name() {
        return name;
    }

    /**
     * Publishes to everybody in the topic but ourselves.
     *
     * @return resolves when the message has left to our neighbours; whoever publishes much waits for it, as faster is no use. A
     *     neighbour that has stalled is waited for only as long as no other has taken it
     * @throws PeerException with TOO_LARGE, or CLOSED
     */
    public Pending<Sent> publish(byte[] message) {
        synchronized (lock) {
            if (closed) {
                throw new PeerException(PeerException.Code.CLOSED, "the topic " + name + " was left");
            }
        }
        if (message.length > messageBytesMax) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + message.length + " bytes exceeds the limit of " + messageBytesMax
                            + " in the topic " + name + "; publish it in parts, or raise the limit with everybody");
        }
        return host.publish(name, Bytes.of(message));
    }

    /** Publishes UTF-8 text. */
    public Pending<Sent> publish(String message) {
        return publish(Bytes.utf8(message).shared());
    }

    /** Every message of others, in order of arrival, one at a time; what a handler does not keep up with is dropped and counted. */
    public Subscription subscribe(Consumer<? super TopicMessage> handler) {
        Inbox<TopicMessage> inbox = host.inbox("messages of " + name, handler, readers::remove);
        readers.add(inbox);
        return inbox;
    }

    /** Neighbours who are in the topic now, sorted; there may be many more behind them. */
    public List<PeerId> peers() {
        synchronized (lock) {
            return List.copyOf(present);
        }
    }

    /** Those of them who get each message at once; the others hear what there was. */
    public List<PeerId> mesh() {
        return host.mesh(name);
    }

    /** Waits until so many neighbours are in the topic; false when the time is over first. */
    public boolean awaitPeers(int count, Duration timeout) {
        Pending<Boolean> there = host.pending();
        synchronized (lock) {
            if (present.size() >= count) {
                return true;
            }
            awaited.add(new Awaited(count, there));
        }
        try {
            return there.await(timeout).orElse(false);
        } finally {
            synchronized (lock) {
                awaited.removeIf(one -> one.there == there);
            }
        }
    }

    /** Leaves the topic, for all who have it from the same peer. */
    @Override
    public void close() {
        List<Awaited> left;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            present.clear();
            left = List.copyOf(awaited);
        }
        left.forEach(one -> one.there.complete(false));
        readers.forEach(Inbox::close);
        Inbox<TopicMessage> judging = judge;
        if (judging != null) {
            judging.close();
        }
        host.leave(this);
    }

    // ---- on the home loop

    void present(PeerId peer, boolean there) {
        List<Awaited> enough;
        synchronized (lock) {
            if (closed) {
                return;
            }
            if (there) {
                present.add(peer);
            } else {
                present.remove(peer);
            }
            enough = awaited.stream().filter(one -> one.count <= present.size()).toList();
        }
        enough.forEach(one -> one.there.complete(true));
    }

    void delivered(TopicMessage message) {
        readers.forEach(reader -> reader.put(message));
    }

    void judge(TopicMessage message) {
        Inbox<TopicMessage> judging = judge;
        if (judging != null) {
            judging.put(message);
        }
    }

    private void judge(Function<? super TopicMessage, Verdict> validator, TopicMessage message) {
        Verdict verdict = Verdict.IGNORE;
        try {
            verdict = validator.apply(message);
        } finally {
            host.judged(message.id(), verdict);
        }
    }
}
