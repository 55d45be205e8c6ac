package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.gossipsub.Frames;
import dev.starling.gossipsub.GossipConfig;
import dev.starling.gossipsub.GossipCount;
import dev.starling.gossipsub.GossipInput;
import dev.starling.gossipsub.GossipMachine;
import dev.starling.gossipsub.GossipMessage;
import dev.starling.gossipsub.GossipOutput;
import dev.starling.gossipsub.GossipVersion;
import dev.starling.gossipsub.IdForm;
import dev.starling.gossipsub.Verdict;
import dev.starling.identity.SignedEnvelope;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.observe.PeerObservers;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.serving.Linger;
import dev.starling.peer.serving.Succession;
import dev.starling.peerstore.PeerBook;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the gossipsub state machine on a host, with its streams, its heartbeat timer and the pending publications. Runs
 * on the host's event loop unless a method states otherwise.
 */
final class GossipService implements HostProtocol, OutboundStream.Listener, InboundStream.Listener {
    private static final String TAG = "gossipsub";
    /** The connection manager weight of a mesh peer, which equals that of a relay reservation. */
    private static final int WEIGHT = 10;

    private static final long REOPEN_DELAY_NS = 5_000_000_000L;
    private static final Duration INSPECT_TIMEOUT = Duration.ofSeconds(5);

    private record Publishing(Topic topic, Pending<Sent> result) {}

    private final ProtocolHost host;
    private final Linger linger;
    private final PeerObservers observers;
    private final LinkLoop home;
    private final GossipConfig config;
    private final GossipMachine machine;
    private final Deque<GossipOutput> outputs = new ArrayDeque<>();
    private final Deque<Runnable> afterOutputs = new ArrayDeque<>(0);
    private final LoopEnv<GossipOutput> env;
    private final Map<PeerId, OutboundStream> outbound = new LinkedHashMap<>();
    /** The outbound streams that are ready, whose peers the machine knows as neighbours. */
    private final Map<PeerId, OutboundStream> up = new HashMap<>();

    private final Map<PeerId, InboundStream> inbound = new HashMap<>();
    private final Map<PeerId, Identified> identifyByPeer = new HashMap<>();
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Map<Long, Publishing> publishing = new HashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    private final TopicPeerFinder peerFinder;
    private final TopicProblems problems;
    private LinkLoop.@Nullable Timer timer;
    private boolean stopped;
    private Optional<Bytes> lastPublished = Optional.empty();
    private volatile boolean nearby;
    private final List<Subscription> registrations = new CopyOnWriteArrayList<>();

    GossipService(ProtocolHost host, GossipConfig config) {
        this.host = host;
        this.config = config;
        linger = Linger.of(host);
        observers = host instanceof PeerObservers.Source source ? source.observers() : new PeerObservers();
        home = host.eventLoop();
        machine = new GossipMachine(host.identity(), config);
        env = new LoopEnv<>(home, outputs::add);
        problems = new TopicProblems(host);
        peerFinder = new TopicPeerFinder(
                host, config.mesh().wanted(), topic -> neighbours(topic).size());
    }

    private List<PeerId> neighbours(String topic) {
        return machine.present(topic).stream().filter(this::isRemote).toList();
    }

    private boolean isRemote(PeerId peer) {
        return !Succession.isPartner(host, peer);
    }

    /** Remembers a protocol registration to close later. May be called from any thread. */
    void joined(Subscription registration) {
        registrations.add(registration);
    }

    private void feed(GossipInput input) {
        machine.handle(input, env.refreshTime());
        for (GossipOutput output = outputs.poll(); output != null; output = outputs.poll()) {
            perform(output);
        }
        for (Runnable task = afterOutputs.poll(); task != null; task = afterOutputs.poll()) {
            task.run();
        }
        LinkLoop.Timer heartbeat = timer;
        if (heartbeat != null) {
            heartbeat.at(machine.deadlineNs());
        }
    }

    // ---- HostProtocol callbacks

    @Override
    public Map<String, StreamService> serves() {
        Map<String, StreamService> all = new LinkedHashMap<>();
        for (GossipVersion version : GossipVersion.newestFirst()) {
            all.put(
                    version.protocol(),
                    connection -> new StreamUse<>(
                            Frames.reading(
                                    version,
                                    config.limits().rpcBytesMax(),
                                    () -> host.incrementCounter("gossip-too-long")),
                            new InboundStream(connection, home, this)));
        }
        return all;
    }

    @Override
    public void begin(ProtocolHost same) {
        timer = home.timer(() -> feed(new GossipInput.Tick()));
        peerFinder.begin();
    }

    /** Replays the identify information of peers that connected before this protocol was added. */
    @Override
    public void connected(PeerId peer) {
        for (HostConnection connection : host.connections()) {
            if (connection.remote().equals(peer)) {
                connection.identified().onValue(known -> home.execute(() -> identified(connection, known)));
            }
        }
    }

    @Override
    public void identified(HostConnection connection, Identified now) {
        PeerId peer = connection.remote();
        if (!connection.isOpen() || stopped) {
            return;
        }
        identifyByPeer.put(peer, now);
        OutboundStream present = outbound.get(peer);
        boolean better = present != null && present.connection.relayed() && !connection.relayed();
        if (present == null || better) {
            openOutbound(connection);
        } else if (up.containsKey(peer)) {
            passRecord(peer);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        identifyByPeer.remove(peer);
        inbound.remove(peer);
        over(outbound.remove(peer), peer);
    }

    @Override
    public void end() {
        stopped = true;
        identifyByPeer.clear();
        LinkLoop.Timer heartbeat = timer;
        if (heartbeat != null) {
            heartbeat.at(Env.NEVER);
        }
        peerFinder.end();
        problems.cancel();
        outbound.values().forEach(OutboundStream::finish);
        outbound.clear();
        up.clear();
        publishing.values().forEach(open -> open.result.fail(closed()));
        publishing.clear();
    }

    private static PeerException closed() {
        return new PeerException(
                PeerException.Code.CLOSED, "gossipsub was stopped on this peer; open a new peer to use topics");
    }

    // ---- outbound streams

    private void openOutbound(HostConnection connection) {
        for (GossipVersion version : GossipVersion.newestFirst()) {
            if (connection.supportsProtocol(version.protocol())) {
                OutboundStream begun = new OutboundStream(connection, version, this);
                OutboundStream before = outbound.put(connection.remote(), begun);
                if (before != null) {
                    over(before, connection.remote());
                    before.finish();
                }
                connection
                        .loop()
                        .execute(() -> connection.open(
                                List.of(version.protocol()), new StreamUse<>(Frames.writing(version), begun)));
                return;
            }
        }
    }

    /** Runs on the connection's event loop. */
    @Override
    public void ready(OutboundStream begun) {
        home.execute(() -> {
            PeerId peer = begun.connection.remote();
            if (outbound.get(peer) != begun) {
                return;
            }
            up.put(peer, begun);
            Identified known = identifyByPeer.get(peer);
            feed(new GossipInput.PeerUp(
                    peer,
                    begun.version,
                    begun.connection.outbound(),
                    ip(begun.connection),
                    known == null
                            ? IdForm.PEER_ID
                            : IdForm.ofAgent(known.message().agentVersion().orElse("")),
                    host.isBootstrapPeer(peer)));
            passRecord(peer);
            InboundStream waiting = inbound.get(peer);
            if (waiting != null) {
                waiting.resume();
            }
        });
    }

    /**
     * Returns a peer's IP address. It is empty for a relayed peer, because all peers behind one relay would otherwise
     * count as one address.
     */
    private static Optional<IpAddress> ip(HostConnection connection) {
        return connection.relayed()
                ? Optional.empty()
                : connection.remoteAddress().endpoint().map(Endpoint::ip);
    }

    private void passRecord(PeerId peer) {
        Identified known = identifyByPeer.get(peer);
        if (known != null && known.recordVerified()) {
            known.message().record().ifPresent(record -> feed(new GossipInput.Recorded(peer, record.encoded())));
        }
    }

    /** Runs on the connection's event loop. */
    @Override
    public void over(OutboundStream ended) {
        home.execute(() -> {
            PeerId peer = ended.connection.remote();
            if (outbound.remove(peer, ended)) {
                over(ended, peer);
                // The peer may have another connection. If it refused the stream on an open connection, retry after a
                // delay.
                LinkLoop.Timer again = home.timer(() -> reopenOutbound(peer));
                again.at(home.nowNs() + (ended.connection.isOpen() ? REOPEN_DELAY_NS : 0));
            }
        });
    }

    private void over(@Nullable OutboundStream ended, PeerId peer) {
        if (ended != null && up.remove(peer, ended)) {
            InboundStream remaining = inbound.get(peer);
            if (remaining != null) {
                remaining.hold(machine.subscriptionsOf(peer));
            }
            feed(new GossipInput.PeerDown(peer));
        }
    }

    private void reopenOutbound(PeerId peer) {
        // A connection that has not been identified supports no protocol, and may close before it does.
        for (HostConnection connection : host.connections()) {
            if (connection.remote().equals(peer)
                    && connection.isOpen()
                    && identifyByPeer.containsKey(peer)
                    && !outbound.containsKey(peer)) {
                openOutbound(connection);
            }
        }
    }

    @Override
    public void onDropped(GossipOutput.Weight weight) {
        host.incrementCounter(
                weight == GossipOutput.Weight.MESSAGE
                        ? "gossip-messages-not-sent-to-slow-peers"
                        : "gossip-not-sent-to-slow-peers");
    }

    // ---- inbound streams

    /** Runs on the connection's event loop. */
    @Override
    public void opened(InboundStream begun) {
        home.execute(() -> {
            PeerId peer = begun.connection.remote();
            InboundStream before = inbound.put(peer, begun);
            if (before != null) {
                before.reset();
            }
            if (up.containsKey(peer)) {
                begun.resume();
            }
        });
    }

    @Override
    public void onRpc(InboundStream from, Bytes rpc) {
        feed(new GossipInput.Received(from.connection.remote(), rpc));
    }

    @Override
    public void over(InboundStream ended) {
        inbound.remove(ended.connection.remote(), ended);
    }

    // ---- machine outputs

    private void perform(GossipOutput output) {
        observers.gossipOutput(output);
        switch (output) {
            case GossipOutput.Send(List<PeerId> to, Bytes frame, GossipOutput.Weight weight) -> {
                for (PeerId peer : to) {
                    OutboundStream stream = up.get(peer);
                    if (stream != null) {
                        stream.send(frame, weight);
                    }
                }
            }
            case GossipOutput.Delivered(Bytes id, GossipMessage message, PeerId via) ->
                topic(message, topic -> topic.delivered(message(id, message, via)));
            case GossipOutput.Judge(Bytes id, GossipMessage message, PeerId via) ->
                topic(message, topic -> topic.validate(message(id, message, via)));
            case GossipOutput.Published(long token, Bytes id, List<PeerId> to) -> published(token, new Sent(id, to));
            case GossipOutput.Present(String name, PeerId peer, boolean there) -> {
                Topic topic = topics.get(name);
                if (topic != null) {
                    present(topic, peer, there);
                    problems.update(name, !there && machine.present(name).isEmpty());
                }
            }
            case GossipOutput.Meshed(PeerId peer, boolean wanted) -> host.tagPeer(peer, TAG, wanted ? WEIGHT : 0);
            case GossipOutput.Seek(PeerId peer, Bytes record, PeerId source) -> seek(peer, record, source);
            case GossipOutput.Refused(GossipCount what) -> host.incrementCounter("gossip-" + what.code());
        }
    }

    private void present(Topic topic, PeerId peer, boolean there) {
        OutboundStream stream = up.get(peer);
        if (there && stream != null) {
            // The unsent messages follow in later outputs.
            afterOutputs.add(() -> topic.backlog.onNeighbour(stream));
        }
        if (isRemote(peer)) {
            topic.present(peer, there);
        } else {
            Succession.setPartnerIn(host, topic.name(), there);
        }
    }

    private void topic(GossipMessage message, Consumer<Topic> use) {
        Topic topic = topics.get(message.topic());
        if (topic != null) {
            use.accept(topic);
        }
    }

    private static TopicMessage message(Bytes id, GossipMessage message, PeerId via) {
        return new TopicMessage(message.topic(), id, message.author(), via, message.content());
    }

    private void published(long token, Sent sent) {
        Publishing waiting = publishing.remove(token);
        if (waiting == null) {
            return;
        }
        List<OutboundStream> streams = sent.to().stream()
                .filter(this::isRemote)
                .map(up::get)
                .filter(stream -> stream != null)
                .toList();
        lastPublished = Optional.of(sent.id());
        boolean alone =
                sent.to().isEmpty() && machine.present(waiting.topic.name()).isEmpty();
        waiting.topic.backlog.onRouted(sent, streams, waiting.result, alone);
        PublishTracker.track(sent, streams, waiting.result);
    }

    private void seek(PeerId peer, Bytes record, PeerId from) {
        if (record.isEmpty()) {
            peerFinder.dial(peer);
            return;
        }
        OutboundStream known = up.get(from);
        if (known != null) {
            host.withPeerBook(book -> {
                book.certified(SignedEnvelope.of(record), addressSource(known.connection), home.nowNs());
                peerFinder.dial(peer);
            });
        }
    }

    /**
     * Returns the source for addresses that a peer supplies, so that it cannot direct this host to a network that is
     * more private than its own.
     */
    Optional<IpAddress> addressSource(HostConnection connection) {
        return nearby ? Optional.of(IpAddress.LOOPBACK) : ip(connection).or(() -> PeerBook.ANYBODY);
    }

    // ---- from any thread

    Topic join(String name, TopicOptions options) {
        int nameBytes = Bytes.utf8(name).length();
        GossipConfig.Limits limits = config.limits();
        int messageBytesMax = options.rules().messageBytesMax().orElse(limits.messageBytesMax());
        if (nameBytes == 0 || nameBytes > limits.topicBytesMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a topic name must have 1 to " + limits.topicBytesMax() + " bytes, not " + nameBytes);
        }
        if (messageBytesMax > limits.rpcBytesMax() / 2 && messageBytesMax > limits.messageBytesMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "messages of " + messageBytesMax
                            + " bytes exceed the limits of the GossipConfig; raise those limits");
        }
        return topics.computeIfAbsent(name, key -> {
            Topic topic = new Topic(this, key, options, messageBytesMax, new TopicBacklog(host, machine::isCached));
            linger.add(topic, "topic message", " in " + options.labelOf(key), topic.backlog);
            home.execute(() -> {
                feed(new GossipInput.Join(key, options.rules()));
                machine.present(key).forEach(peer -> present(topic, peer, true));
                peerFinder.join(key);
                if (options.warnsIfAlone() && !stopped) {
                    problems.watch(key, options.labelOf(key));
                    problems.update(key, machine.present(key).isEmpty());
                }
            });
            return topic;
        });
    }

    /** Waits briefly for the messages of topics that are about to close, and logs the rest. */
    void linger(List<Topic> closing) {
        linger.await(closing);
        linger.abandon(closing);
    }

    void leave(Topic topic) {
        if (topics.remove(topic.name(), topic)) {
            home.execute(() -> {
                feed(new GossipInput.Leave(topic.name()));
                peerFinder.leave(topic.name());
                problems.forget(topic.name());
            });
        }
    }

    Pending<Sent> publish(Topic topic, Bytes message) {
        Pending<Sent> sent = host.pending();
        long token = tokens.incrementAndGet();
        observers.topicPublish(token, topic.name(), message);
        topic.backlog.onPublish();
        home.execute(() -> {
            publishing.put(token, new Publishing(topic, sent));
            feed(new GossipInput.Publish(token, topic.name(), message));
        });
        return sent;
    }

    void judged(Bytes id, Verdict verdict) {
        home.execute(() -> feed(new GossipInput.Judged(id, verdict)));
    }

    void explicit(PeerId peer, boolean wanted) {
        host.protect(peer, TAG + "-explicit", wanted);
        home.execute(() -> feed(new GossipInput.Explicit(peer, wanted)));
    }

    void rate(PeerId peer, double score) {
        home.execute(() -> feed(new GossipInput.Rate(peer, score)));
    }

    Inbox<TopicMessage> inbox(
            String name, Consumer<? super TopicMessage> handler, Consumer<? super Inbox<TopicMessage>> ended) {
        return host.inbox(name, handler, message -> message.content().length(), ended);
    }

    <T> Pending<T> pending() {
        return host.pending();
    }

    SortedMap<String, Long> counters() {
        return inspect(machine::counters, new TreeMap<>());
    }

    Map<PeerId, Double> scores() {
        return inspect(machine::scores, Map.of());
    }

    List<PeerId> mesh(String topic) {
        return inspect(() -> machine.mesh(topic), List.of());
    }

    void nearby(boolean value) {
        nearby = value;
    }

    /** Adds a source of topic peers. */
    void discovery(Discovery source) {
        home.execute(() -> peerFinder.addSource(source));
    }

    /** Restarts discovery because a source has a new server to ask. Runs on the host's event loop. */
    void rediscover() {
        peerFinder.resetBackoff();
    }

    private <T> T inspect(Supplier<T> what, T otherwise) {
        Pending<T> seen = host.pending();
        home.execute(() -> seen.complete(what.get()));
        return seen.await(INSPECT_TIMEOUT).orElse(otherwise);
    }

    boolean closeAndConfirm(Duration timeout) {
        topics.values().forEach(linger::remove);
        DeliveryConfirmation confirmation = new DeliveryConfirmation(host, timeout);
        home.execute(() -> {
            confirmation.watch(
                    up.values().stream()
                            .filter(stream ->
                                    lastPublished.filter(stream::lastPublished).isPresent())
                            .toList(),
                    identifyByPeer);
            end();
        });
        try {
            return confirmation.await();
        } finally {
            close();
        }
    }

    void close() {
        linger(List.copyOf(topics.values()));
        List.copyOf(topics.values()).forEach(Topic::close);
        registrations.forEach(Subscription::close);
    }
}
