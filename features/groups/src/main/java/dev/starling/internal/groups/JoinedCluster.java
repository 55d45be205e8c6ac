package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.Mailbox;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.GroupQuery;
import dev.starling.peer.GroupResponse;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The implementation of {@link PeerGroup} for one group that a peer has joined. */
final class JoinedCluster implements PeerGroup {
    private static final int ID_BYTES = 32;
    private static final int FETCHES_MAX = 4096;
    private static final Duration ORDER_TIMEOUT_MIN = Duration.ofMillis(10);
    private static final Bytes ROTATION = eventHash(KeyRotationCodec.EVENT);

    private final SrpHost peer;
    private final GroupKeys groupKeys;
    private final ClusterKeys keys;
    private final Bytes id;
    private final List<Mailbox<StreamMessage>> streams = new CopyOnWriteArrayList<>();
    private final List<Mailbox<GroupQuery>> questions = new CopyOnWriteArrayList<>();
    private final List<Mailbox<GroupResponse>> answers = new CopyOnWriteArrayList<>();
    /** Guarded by its own monitor. */
    private final SequencedMap<Bytes, Pending<Message>> fetches = new LinkedHashMap<>();

    JoinedCluster(SrpHost peer, GroupKeys groupKeys, ClusterKeys keys) {
        this.peer = peer;
        this.groupKeys = groupKeys;
        this.keys = keys;
        id = MessageDispatcher.groupOf(keys);
    }

    /** Converts keys to the state machine's type. */
    static ClusterKeys materialOf(GroupKeys keys) {
        return keys.isStrict()
                ? ClusterKeys.of(keys.clusterId(), keys.sharedKey())
                : ClusterKeys.reference(keys.clusterId(), keys.sharedKey());
    }

    @Override
    public GroupKeys keys() {
        return groupKeys;
    }

    ClusterKeys material() {
        return keys;
    }

    @Override
    public Publication publish(PublishOptions options, byte[] message) {
        requireCurrent();
        return peer.publish(peer.nextToken(), keys, options, Bytes.of(message));
    }

    private void requireCurrent() {
        if (peer.rotations().isRetired(keys)) {
            throw new PeerException(
                    PeerException.Code.CLOSED,
                    "the keys of this group were rotated, so excluded members would read the message; send it in the"
                            + " group with the next keys");
        }
    }

    @Override
    public Subscription subscribe(Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        return subscribe(message -> !isRotation(message), handler);
    }

    @Override
    public Subscription subscribe(String event, Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        Bytes hash = eventHash(event);
        return subscribe(message -> message.eventHash().equals(hash), handler);
    }

    private Subscription subscribe(Predicate<Message> wanted, Consumer<Message> handler) {
        return peer.dispatcher().subscribe(id, name("messages"), wanted, handler);
    }

    static boolean isRotation(Message message) {
        return message.verified() && message.eventHash().equals(ROTATION);
    }

    @Override
    public Subscription subscribeInOrder(Duration timeout, Consumer<Message> handler) {
        Objects.requireNonNull(handler, "handler");
        if (timeout.compareTo(ORDER_TIMEOUT_MIN) < 0) {
            throw new IllegalArgumentException("the timeout must be at least 10 ms, not " + timeout.toMillis() + " ms");
        }
        Consumer<Message> reading = peer.dispatcher().markingRead(handler);
        Consumer<Message> withoutRotations = message -> {
            if (!isRotation(message)) {
                reading.accept(message);
            }
        };
        String name = name("messages in order");
        CausalSubscription subscription = peer.dispatcher()
                .add(id, name, queue -> new CausalSubscription(peer.driver(), name, queue, timeout, withoutRotations));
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
        Pending<Message> wanted = new DefaultPending<>(peer.driver().waitPoint());
        wanted.onCancel(() -> {
            synchronized (fetches) {
                fetches.remove(packetId, wanted);
            }
        });
        return wanted;
    }

    void fetched(Message message) {
        Pending<Message> wanted;
        synchronized (fetches) {
            wanted = fetches.remove(message.packetId());
        }
        if (wanted != null) {
            wanted.complete(message);
        }
    }

    @Override
    public Publication rotate(GroupKeys next, Collection<Bytes> members) {
        requireStrict(groupKeys);
        requireStrict(next);
        if (next.sharedKey().equals(keys.sharedKey())) {
            throw new IllegalArgumentException(
                    "the next keys equal the current keys, so no member would be excluded; use another secret");
        }
        return peer.rotations().rotate(keys, Bytes.wrap(KeyRotationCodec.write(next, members)));
    }

    @Override
    public Subscription onRotation(Bytes owner, Consumer<GroupKeys> handler) {
        Objects.requireNonNull(handler, "handler");
        requireStrict(groupKeys);
        KeyRotationCodec.boxKey(owner);
        KeyRotations rotations = peer.rotations();
        rotations.follow(keys, owner);
        // The owner renews a rotation, and a second call of the handler could undo a later one.
        Set<Bytes> known = rotations.handled();
        return subscribe(message -> isRotation(message) && message.signer().equals(owner), message -> {
            Bytes name = KeyRotations.nameOf(keys, owner, message.payload());
            if (!known.contains(name)) {
                KeyRotationCodec.read(message.payload(), peer.identity()).ifPresent(next -> {
                    rotations.onHandling(keys);
                    handler.accept(next);
                    known.add(name);
                    rotations.markHandled(name);
                    rotations.unfollow(keys, owner);
                });
            }
        });
    }

    private static void requireStrict(GroupKeys keys) {
        if (!keys.isStrict()) {
            throw new IllegalArgumentException(
                    "a group in the reference's format has no key rotation; use GroupKeys.derive instead of " + keys);
        }
    }

    private String name(String what) {
        return peer.label() + " " + what;
    }

    @Override
    public Pending<Boolean> sendUnicast(Bytes peerId, String event, byte[] message) {
        requireCurrent();
        long token = peer.nextToken();
        Pending<Boolean> sent = new DefaultPending<>(peer.driver().waitPoint());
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

    @Override
    public Subscription onUnicast(Consumer<StreamMessage> handler) {
        Objects.requireNonNull(handler, "handler");
        Mailbox<StreamMessage> mailbox = new Mailbox<>(peer.driver(), name("streams"), handler, streams::remove);
        streams.add(mailbox);
        return mailbox;
    }

    @Override
    public Subscription query(String json, Consumer<GroupResponse> handler) {
        Objects.requireNonNull(handler, "handler");
        requireCurrent();
        Bytes question = Bytes.utf8(json);
        int most = SrpMachine.queryBytesMax(keys);
        if (question.length() > most) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a query of " + question.length() + " bytes exceeds the limit of " + most + " bytes; shorten it");
        }
        long token = peer.nextToken();
        Mailbox<GroupResponse> mailbox = new Mailbox<>(peer.driver(), name("answers"), handler, closed -> {
            answers.remove(closed);
            peer.requests().removeQuery(token);
        });
        answers.add(mailbox);
        peer.requests().addQuery(token, answer -> offer(mailbox, answer));
        try {
            peer.command(new SrpCommand.Query(token, keys, question));
        } catch (PeerException refused) {
            mailbox.close();
            throw refused;
        }
        return mailbox;
    }

    @Override
    public Subscription onQuery(Function<GroupQuery, Optional<byte[]>> handler) {
        Mailbox<GroupQuery> mailbox = new Mailbox<>(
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

    void streamed(SrpEvent.Streamed event) {
        StreamMessage message = new StreamMessage(
                event.from(),
                SrpPacket.isSet(event.eventHash()) ? event.eventHash() : Bytes.EMPTY,
                SrpPacket.isSet(event.signer()) ? event.signer() : Bytes.EMPTY,
                event.verified(),
                event.message());
        streams.forEach(mailbox -> offer(mailbox, message));
    }

    /** The network loses such messages too, so a program without a listener must already tolerate their loss. */
    private <T> void offer(Mailbox<T> mailbox, T message) {
        mailbox.putOrElse(message, () -> {
            peer.handlerIsSlow();
            mailbox.reportPossibleLoss(() -> new PeerException(
                    PeerException.Code.BUSY,
                    "a unicast, a query or a response was dropped, because its handler has fallen " + Mailbox.QUEUED_MAX
                            + " messages behind; handle them faster"));
        });
    }

    void queryReceived(SrpEvent.Asked event) {
        // A query without ids, as the reference implementation sends it, addresses all groups in its format.
        if (event.verified() == keys.isStrict()
                && !peer.rotations().isRetired(keys)
                && isFor(event.clusterId(), keys.clusterId())
                && isFor(event.subclusterId(), keys.subclusterId())) {
            GroupQuery question = new GroupQuery(event.queryId(), event.json());
            questions.forEach(mailbox -> offer(mailbox, question));
        }
    }

    private static boolean isFor(Bytes named, Bytes own) {
        return !SrpPacket.isSet(named) || named.equals(own);
    }

    void closeHandlers() {
        peer.dispatcher().close(id);
        streams.forEach(Mailbox::close);
        questions.forEach(Mailbox::close);
        answers.forEach(Mailbox::close);
        List<Pending<Message>> open;
        synchronized (fetches) {
            open = List.copyOf(fetches.values());
            fetches.clear();
        }
        open.forEach(wanted -> wanted.fail(
                new PeerException(PeerException.Code.CLOSED, "the group has been left; join it again with joinGroup")));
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

    /** Returns the SHA-256 hash of the name in UTF-8. */
    private static Bytes eventHash(String name) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray()));
    }
}
