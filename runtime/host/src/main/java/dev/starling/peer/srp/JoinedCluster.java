package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Answer;
import dev.starling.peer.Cluster;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Question;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import dev.starling.peer.host.Mailbox;
import dev.starling.srp.ClusterKeys;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpMachine;
import dev.starling.srp.SrpPacket;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The implementation of {@link PeerGroup} for one group that a peer has joined. */
@SuppressWarnings("deprecation") // Peer.cluster returns the released interface.
final class JoinedCluster implements Cluster {
    private static final int ID_BYTES = 32;
    private static final int FETCHES_MAX = 4096;
    private static final Duration ORDER_TIMEOUT_MIN = Duration.ofMillis(10);
    private static final Duration ROTATION_TTL = Duration.ofDays(7);
    private static final Bytes ROTATION = EventNames.hash(KeyRotationCodec.EVENT);

    private final SrpHost peer;
    private final ClusterKeys keys;
    private final List<Mailbox<Message>> messages = new CopyOnWriteArrayList<>();
    private final List<Mailbox<StreamMessage>> streams = new CopyOnWriteArrayList<>();
    private final List<Mailbox<Question>> questions = new CopyOnWriteArrayList<>();
    private final List<Mailbox<Answer>> answers = new CopyOnWriteArrayList<>();
    private final List<CausalSubscription> ordered = new CopyOnWriteArrayList<>();
    /**
     * Ensures that a new subscription receives each unread message exactly once, either from the backlog or as it
     * arrives.
     */
    private final Object deliveryLock = new Object();

    private final LateSubscriberBuffer lateSubscriberBuffer;
    /** Guarded by its own monitor. */
    private final SequencedMap<Bytes, Pending<Message>> fetches = new LinkedHashMap<>();

    JoinedCluster(SrpHost peer, ClusterKeys keys) {
        this.peer = peer;
        this.keys = keys;
        lateSubscriberBuffer = new LateSubscriberBuffer(peer.driver(), name("early messages"));
    }

    @Override
    public ClusterKeys keys() {
        return keys;
    }

    @Override
    public Publication publish(PublishOptions options, byte[] message) {
        int fragments = message.length / SrpPacket.MESSAGE_MAX;
        int most = peer.fragmentsMax();
        if (fragments > most) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + message.length + " bytes exceeds the limit of " + most * SrpPacket.MESSAGE_MAX
                            + " bytes; publish it in parts");
        }
        long token = peer.nextToken();
        PendingCommands.TrackedPublication publishing =
                peer.requests().publishing(peer, token, keys, options.confirm());
        peer.command(new SrpCommand.Publish(
                token,
                keys,
                options.event().orElse(null),
                Bytes.of(message),
                options.after().orElse(null),
                options.ttl().toMillis(),
                options.confirm()));
        return publishing;
    }

    @Override
    public Subscription subscribe(Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        return subscribe(message -> !isRotation(message), handler);
    }

    @Override
    public Subscription subscribe(String event, Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        Bytes hash = EventNames.hash(event);
        return subscribe(message -> message.eventHash().equals(hash), handler);
    }

    private Subscription subscribe(Predicate<Message> wanted, Consumer<Message> handler) {
        Consumer<Message> reading = markingRead(handler);
        Mailbox<Message> mailbox = new Mailbox<>(
                peer.driver(),
                name("messages"),
                message -> {
                    if (wanted.test(message)) {
                        reading.accept(message);
                    }
                },
                messages::remove);
        synchronized (deliveryLock) {
            backlog(wanted).forEach(mailbox::putWithoutLimit);
            messages.add(mailbox);
        }
        return mailbox;
    }

    private Consumer<Message> markingRead(Consumer<Message> handler) {
        return peer.deliveryLog().markingRead(message -> {
            lateSubscriberBuffer.remove(message);
            handler.accept(message);
        });
    }

    /** Returns the backlog of unread messages for a new subscription. */
    private List<Message> backlog(Predicate<Message> wanted) {
        List<Message> left = peer.deliveryLog()
                .waiting(message -> message.clusterId().equals(keys.clusterId())
                        && message.subclusterId().equals(keys.subclusterId()));
        return Stream.concat(left.stream(), lateSubscriberBuffer.buffered().stream())
                .filter(wanted)
                .toList();
    }

    private boolean isRotation(Message message) {
        return keys.isStrict() && message.eventHash().equals(ROTATION);
    }

    @Override
    public Subscription subscribeInOrder(Duration timeout, Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        if (timeout.compareTo(ORDER_TIMEOUT_MIN) < 0) {
            throw new IllegalArgumentException("the timeout must be at least 10 ms, not " + timeout.toMillis() + " ms");
        }
        Consumer<Message> reading = markingRead(handler);
        CausalSubscription subscription = new CausalSubscription(
                peer.driver(),
                name("messages in order"),
                timeout,
                message -> {
                    if (!isRotation(message)) {
                        reading.accept(message);
                    }
                },
                ordered::remove);
        synchronized (deliveryLock) {
            backlog(message -> true).forEach(subscription::putBacklog);
            ordered.add(subscription);
        }
        peer.withMachine(machine -> subscription.assumeDelivered(machine.past()));
        return subscription;
    }

    @Override
    public Pending<Message> fetch(Bytes packetId) {
        if (packetId.length() != ID_BYTES) {
            throw new IllegalArgumentException("a packet id must have 32 bytes, not " + packetId.length());
        }
        Pending<Message> wanted;
        Pending<Message> evicted = null;
        synchronized (fetches) {
            wanted = fetches.computeIfAbsent(packetId, this::newFetch);
            if (fetches.size() > FETCHES_MAX) {
                evicted = fetches.pollFirstEntry().getValue();
            }
        }
        if (evicted != null) {
            evicted.fail(new PeerException(
                    PeerException.Code.BUSY,
                    "the fetch was abandoned because " + FETCHES_MAX
                            + " later fetches are pending; run fewer at once"));
        }
        peer.command(new SrpCommand.Fetch(packetId));
        peer.withMachine(machine -> machine.read(packetId)
                .filter(event -> event.clusterId().equals(keys.clusterId())
                        && event.subclusterId().equals(keys.subclusterId()))
                .ifPresent(event -> fetched(messageOf(event))));
        return wanted;
    }

    private Pending<Message> newFetch(Bytes packetId) {
        Pending<Message> wanted = new Pending<>(peer.driver().waitPoint());
        wanted.onCancel(() -> {
            synchronized (fetches) {
                fetches.remove(packetId, wanted);
            }
        });
        return wanted;
    }

    private void fetched(Message message) {
        Pending<Message> wanted;
        synchronized (fetches) {
            wanted = fetches.remove(message.packetId());
        }
        if (wanted != null) {
            wanted.complete(message);
        }
    }

    @Override
    public Publication rotate(ClusterKeys next, Collection<Bytes> members) {
        requireStrict(keys);
        requireStrict(next);
        if (next.sharedKey().equals(keys.sharedKey())) {
            throw new IllegalArgumentException(
                    "the next keys equal the current keys, so no member would be excluded; use another secret");
        }
        return publish(
                PublishOptions.DEFAULT.event(KeyRotationCodec.EVENT).ttl(ROTATION_TTL),
                KeyRotationCodec.write(next, members));
    }

    @Override
    public Subscription onRotation(Bytes owner, Consumer<ClusterKeys> handler) {
        Objects.requireNonNull(handler, "handler");
        requireStrict(keys);
        KeyRotationCodec.boxKey(owner);
        return subscribe(
                message -> isRotation(message) && message.signer().equals(owner),
                message -> KeyRotationCodec.read(message.payload(), peer.identity())
                        .ifPresent(handler));
    }

    private static void requireStrict(ClusterKeys keys) {
        if (!keys.isStrict()) {
            throw new IllegalArgumentException(
                    "a group in the reference's format has no key rotation; use ClusterKeys.derive instead of " + keys);
        }
    }

    private String name(String what) {
        return peer.label() + " " + what;
    }

    @Deprecated
    @Override
    public Pending<Boolean> stream(Bytes peerId, String event, byte[] message) {
        long token = peer.nextToken();
        Pending<Boolean> sent = new Pending<>(peer.driver().waitPoint());
        peer.requests().stream(token, sent);
        try {
            peer.command(
                    new SrpCommand.AwaitedStream(new SrpCommand.Stream(token, keys, peerId, event, Bytes.of(message))));
        } catch (RuntimeException refused) {
            peer.requests().endStream(token);
            throw refused;
        }
        return sent;
    }

    @Deprecated
    @Override
    public Subscription onStream(Consumer<StreamMessage> handler) {
        Objects.requireNonNull(handler, "handler");
        Mailbox<StreamMessage> mailbox = new Mailbox<>(peer.driver(), name("streams"), handler, streams::remove);
        streams.add(mailbox);
        return mailbox;
    }

    @Override
    public Subscription query(String json, Consumer<Answer> handler) {
        Objects.requireNonNull(handler, "handler");
        Bytes question = Bytes.utf8(json);
        int most = SrpMachine.queryBytesMax(keys);
        if (question.length() > most) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a query of " + question.length() + " bytes exceeds the limit of " + most + " bytes; shorten it");
        }
        long token = peer.nextToken();
        Mailbox<Answer> mailbox = new Mailbox<>(peer.driver(), name("answers"), handler, closed -> {
            answers.remove(closed);
            peer.requests().removeQuery(token);
        });
        answers.add(mailbox);
        peer.requests().addQuery(token, mailbox::put);
        try {
            peer.command(new SrpCommand.Query(token, keys, question));
        } catch (PeerException refused) {
            mailbox.close();
            throw refused;
        }
        return mailbox;
    }

    @Override
    public Subscription onQuery(Function<Question, Optional<byte[]>> handler) {
        Mailbox<Question> mailbox = new Mailbox<>(
                peer.driver(),
                name("questions"),
                question -> handler.apply(question)
                        .ifPresent(answer ->
                                peer.command(new SrpCommand.Answer(keys, question.queryId(), Bytes.of(answer)))),
                questions::remove);
        questions.add(mailbox);
        return mailbox;
    }

    @Override
    public List<Bytes> peers() {
        return peer.inspect(machine -> machine.members(keys.clusterId(), keys.subclusterId()))
                .orElse(List.of());
    }

    @Override
    public void leave() {
        closeHandlers();
        peer.left(this);
    }

    @Override
    public void close() {
        peer.awaitPublications();
        leave();
    }

    void delivered(Message message) {
        synchronized (deliveryLock) {
            if (peer.deliveryLog().isCarriedOver(message)) {
                messages.forEach(mailbox -> mailbox.putWithoutLimit(message));
                ordered.forEach(subscription -> subscription.putBacklog(message));
            } else {
                if (isRotation(message)
                        && KeyRotationCodec.read(message.payload(), peer.identity())
                                .isPresent()) {
                    lateSubscriberBuffer.addRotation(message);
                } else {
                    lateSubscriberBuffer.add(message);
                }
                messages.forEach(mailbox -> mailbox.putOrElse(message, peer::handlerIsSlow));
                ordered.forEach(subscription -> subscription.put(message, peer::handlerIsSlow));
            }
        }
        fetched(message);
    }

    /**
     * Marks this peer's own message as delivered in causal order. Subscriptions do not receive it, but other messages
     * may follow it.
     */
    void published(Bytes packetId) {
        ordered.forEach(subscription -> subscription.published(packetId));
    }

    void streamed(SrpEvent.Streamed event) {
        StreamMessage message = new StreamMessage(
                event.from(),
                SrpPacket.isSet(event.eventHash()) ? event.eventHash() : Bytes.EMPTY,
                SrpPacket.isSet(event.signer()) ? event.signer() : Bytes.EMPTY,
                event.verified(),
                event.message());
        streams.forEach(mailbox -> mailbox.putOrElse(message, peer::handlerIsSlow));
    }

    void queryReceived(SrpEvent.Asked event) {
        // A query without ids, as the reference implementation sends it, addresses all groups in its format.
        if (event.verified() == keys.isStrict()
                && isFor(event.clusterId(), keys.clusterId())
                && isFor(event.subclusterId(), keys.subclusterId())) {
            Question question = new Question(event.queryId(), event.json());
            questions.forEach(mailbox -> mailbox.putOrElse(question, peer::handlerIsSlow));
        }
    }

    private static boolean isFor(Bytes named, Bytes own) {
        return !SrpPacket.isSet(named) || named.equals(own);
    }

    void closeHandlers() {
        lateSubscriberBuffer.close();
        messages.forEach(Mailbox::close);
        streams.forEach(Mailbox::close);
        questions.forEach(Mailbox::close);
        answers.forEach(Mailbox::close);
        ordered.forEach(CausalSubscription::close);
        List<Pending<Message>> open;
        synchronized (fetches) {
            open = List.copyOf(fetches.values());
            fetches.clear();
        }
        open.forEach(wanted -> wanted.fail(new PeerException(
                PeerException.Code.CLOSED, "the group has been left; join it again with joinGroup")));
    }

    static Message messageOf(SrpEvent.Delivered event) {
        return new Message(
                event.clusterId(),
                event.subclusterId(),
                event.packetId(),
                SrpPacket.isSet(event.previousId()) ? Optional.of(event.previousId()) : Optional.empty(),
                SrpPacket.isSet(event.eventHash()) ? event.eventHash() : Bytes.EMPTY,
                SrpPacket.isSet(event.signer()) ? event.signer() : Bytes.EMPTY,
                event.verified(),
                event.hops(),
                event.message());
    }
}
