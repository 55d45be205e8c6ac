package dev.starling.topics;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.driver.Precomputer;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.serving.Succession;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.gossipsub.Frames;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.internal.libp2p.gossipsub.GossipInput;
import dev.starling.internal.libp2p.gossipsub.GossipMachine;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.gossipsub.IdForm;
import dev.starling.internal.libp2p.gossipsub.PreparedRpc;
import dev.starling.libp2p.GossipMessage;
import dev.starling.libp2p.PeerBook;
import dev.starling.libp2p.Verdict;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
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

/**
 * Runs the gossipsub state machine on a host, with its streams, its heartbeat timer and the pending publications. Runs
 * on the host's event loop unless a method states otherwise.
 */
final class GossipService implements HostProtocol, NeighbourStreams.Listener, RendezvousClient.Listener {
    private static final String TAG = "gossipsub";
    /** The connection manager weight of a mesh peer, which equals that of a relay reservation. */
    private static final int WEIGHT = 10;

    private static final Duration INSPECT_TIMEOUT = Duration.ofSeconds(5);

    private record Publishing(Topic topic, Pending<Sent> result) {}

    private final ProtocolHost host;
    private final Linger linger;
    private final PeerObservers observers;
    private final LinkLoop home;
    private final GossipConfig config;
    private final GossipMachine machine;
    private final Deque<Runnable> afterOutputs = new ArrayDeque<>(0);
    private final MachineDriver<GossipInput, GossipOutput> driver;
    private final Precomputer precomputer;
    private final SigningQueue signing;
    private final NeighbourStreams streams;
    private final Map<PeerId, Identified> identifyByPeer = new HashMap<>();
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Map<Long, Publishing> publishing = new HashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    private final RendezvousClient rendezvous;
    private final TopicPeerFinder peerFinder;
    private final SequenceReservation sequences;
    private final TopicLimits limits;
    private final TopicProblems problems;
    private boolean stopped;
    private Optional<Bytes> lastPublished = Optional.empty();
    private volatile boolean nearby;
    private final List<Subscription> registrations = new CopyOnWriteArrayList<>();

    GossipService(ProtocolHost host, GossipConfig config) {
        this.host = host;
        this.config = config;
        linger = InternalHost.of(host).linger();
        observers = InternalHost.of(host).observers();
        home = host.eventLoop();
        machine = new GossipMachine(host.identity(), config);
        driver = MachineDriver.of(home, machine, this::onHeartbeat, this::perform);
        precomputer =
                new Precomputer(InternalHost.of(host).computingThreads(), () -> home.execute(this::onPrecomputed));
        signing = new SigningQueue(precomputer, (message, token) -> call(env -> machine.publish(token, message, env)));
        sequences = new SequenceReservation(host.protocolStore(TAG));
        limits = new TopicLimits(host, config.limits());
        streams = new NeighbourStreams(host, config, this);
        rendezvous = new RendezvousClient(host, this);
        peerFinder = new TopicPeerFinder(host, config.mesh().degree(), rendezvous);
        problems = new TopicProblems(host, peerFinder);
    }

    /** Returns the rendezvous client, which is a protocol of its own. */
    HostProtocol rendezvous() {
        return rendezvous;
    }

    private boolean isRemote(PeerId peer) {
        return !Succession.isPartner(host, peer);
    }

    /** Remembers a protocol registration to close later. May be called from any thread. */
    void joined(Subscription registration) {
        registrations.add(registration);
    }

    private void feed(GossipInput input) {
        call(env -> machine.handle(input, env));
    }

    private void onPrecomputed() {
        signing.drain();
        streams.onVerified();
    }

    private void onHeartbeat() {
        streams.onHeartbeat();
        feed(new GossipInput.Tick());
    }

    private void call(Consumer<Env<GossipOutput>> step) {
        driver.call(step);
        for (Runnable task = afterOutputs.poll(); task != null; task = afterOutputs.poll()) {
            task.run();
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
                            Frames.reading(version, config.limits().rpcBytesMax(), this::onRpcTooLong),
                            new InboundStream(connection, home, streams)));
        }
        return all;
    }

    private void onRpcTooLong() {
        host.incrementCounter("gossip-too-long");
        limits.onRpcTooLong();
    }

    @Override
    public void begin(ProtocolHost same) {
        sequences.restore(home::execute, home.epochMs(), machine::continueAfter);
        peerFinder.begin();
        if (DeferredBouncyCastle.isActive()) {
            // Every message needs a signature, for which the JDK takes twenty times as long.
            host.spawn("loading of curves", DeferredBouncyCastle::load);
        }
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
        if (identifyByPeer.put(peer, now) == null && host.isBootstrapPeer(peer)) {
            // The host may have been cut off from the rest of the network.
            peerFinder.resetBackoff();
        }
        streams.onIdentified(connection);
        if (streams.to(peer) != null) {
            passRecord(peer);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        identifyByPeer.remove(peer);
        streams.onDisconnected(peer);
    }

    @Override
    public void end() {
        signing.flush();
        stopped = true;
        identifyByPeer.clear();
        driver.stop();
        peerFinder.end();
        problems.cancel();
        streams.stop();
        publishing.values().forEach(open -> open.result.fail(closed()));
        publishing.clear();
    }

    private static PeerException closed() {
        return new PeerException(
                PeerException.Code.CLOSED, "gossipsub was stopped on this peer; open a new peer to use topics");
    }

    // ---- neighbours

    @Override
    public void onUp(OutboundStream stream) {
        PeerId peer = stream.connection.remote();
        Identified known = identifyByPeer.get(peer);
        GossipInput.PeerUp up = new GossipInput.PeerUp(
                peer,
                stream.version,
                stream.connection.outbound(),
                ip(stream.connection),
                known == null
                        ? IdForm.PEER_ID
                        : IdForm.ofAgent(known.message().agentVersion().orElse("")),
                host.isBootstrapPeer(peer));
        call(env -> {
            long refusals = machine.counted(GossipCount.TOO_MANY);
            machine.replaceStream(up, env);
            if (machine.counted(GossipCount.TOO_MANY) > refusals) {
                limits.onNeighbourRefused();
            }
        });
        passRecord(peer);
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

    @Override
    public void onDown(PeerId peer) {
        feed(new GossipInput.PeerDown(peer));
    }

    @Override
    public PreparedRpc prepare(PeerId from, Bytes rpc) {
        return machine.prepare(from, rpc, precomputer::add);
    }

    @Override
    public void onRpc(PreparedRpc rpc) {
        call(env -> machine.receive(rpc, env));
    }

    @Override
    public Bytes subscriptionsOf(PeerId peer) {
        return machine.subscriptionsOf(peer);
    }

    @Override
    public void onDropped(GossipOutput.Weight weight) {
        if (weight == GossipOutput.Weight.MESSAGE) {
            host.incrementCounter("gossip-messages-not-sent-to-slow-peers");
            limits.onSlowNeighbour();
        } else {
            host.incrementCounter("gossip-not-sent-to-slow-peers");
        }
    }

    // ---- machine outputs

    private void perform(GossipOutput output) {
        observers.gossipOutput(output);
        switch (output) {
            case GossipOutput.Send(List<PeerId> to, Bytes frame, GossipOutput.Weight weight) -> {
                for (PeerId peer : to) {
                    OutboundStream stream = streams.to(peer);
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
            case GossipOutput.Refused(GossipCount what) -> onRefused(what);
        }
    }

    private void onRefused(GossipCount reason) {
        host.incrementCounter("gossip-" + reason.code());
        if (reason == GossipCount.SUBSCRIPTIONS_FULL) {
            limits.onSubscriptionRefused();
        }
        machine.takeLosses(reason).forEach((name, count) -> {
            Topic topic = topics.get(name);
            if (topic != null) {
                topic.onLost(reason, count);
            }
        });
    }

    private void present(Topic topic, PeerId peer, boolean there) {
        OutboundStream stream = streams.to(peer);
        if (there && stream != null) {
            // The unsent messages follow in later outputs.
            afterOutputs.add(() -> topic.backlog.onNeighbour(stream));
        }
        if (!isRemote(peer)) {
            Succession.setPartnerIn(host, topic.name(), there);
            return;
        }
        topic.present(peer, there);
        if (!there) {
            topic.backlog.onNeighbourLost();
            peerFinder.onNeighbourLost(topic.name(), peer, /* unsubscribed= */ stream != null);
        } else if (peerFinder.onNeighbour(topic.name(), peer)) {
            afterOutputs.add(() -> call(env -> machine.graft(topic.name(), peer, env)));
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
        sequences.onUsed(machine.sequenceNumber(), home.epochMs());
        List<OutboundStream> recipients = sent.to().stream()
                .filter(this::isRemote)
                .map(streams::to)
                .filter(stream -> stream != null)
                .toList();
        lastPublished = Optional.of(sent.id());
        boolean alone =
                sent.to().isEmpty() && machine.present(waiting.topic.name()).isEmpty();
        waiting.topic.backlog.onRouted(sent, recipients, waiting.result, alone);
        PublishTracker.track(sent, recipients, waiting.result);
    }

    private void seek(PeerId peer, Bytes record, PeerId from) {
        if (record.isEmpty()) {
            peerFinder.dial(peer);
            return;
        }
        OutboundStream known = streams.to(from);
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
    @Override
    public Optional<IpAddress> addressSource(HostConnection connection) {
        return nearby ? Optional.of(IpAddress.LOOPBACK) : ip(connection).or(() -> PeerBook.UNKNOWN_SOURCE);
    }

    @Override
    public boolean hasJoined(PeerId neighbour, String name) {
        return peerFinder.isNeighbour(name.substring(TopicPeerFinder.PREFIX.length()), neighbour);
    }

    @Override
    public void rediscover() {
        peerFinder.resetBackoff();
    }

    // ---- from any thread

    Topic join(String name, TopicOptions options) {
        int nameBytes = Bytes.utf8(name).length();
        GossipConfig.Limits bounds = config.limits();
        int messageBytesMax = options.rules().messageBytesMax().orElse(bounds.messageBytesMax());
        if (nameBytes == 0 || nameBytes > bounds.topicBytesMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a topic name must have 1 to " + bounds.topicBytesMax() + " bytes, not " + nameBytes);
        }
        if (messageBytesMax > bounds.rpcBytesMax() / 2 && messageBytesMax > bounds.messageBytesMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "messages of " + messageBytesMax
                            + " bytes exceed the limit of "
                            + Math.max(bounds.rpcBytesMax() / 2, bounds.messageBytesMax())
                            + ", which is half of the GossipConfig's rpcBytesMax; raise that to " + 2L * messageBytesMax
                            + " on all peers");
        }
        return topics.computeIfAbsent(name, key -> {
            Topic topic =
                    new Topic(this, key, options, messageBytesMax, new TopicBacklog(host, machine::isCached), limits);
            linger.add(topic, "topic message", " in " + options.labelOf(key), topic.backlog);
            home.execute(() -> {
                feed(new GossipInput.Join(key, options.rules()));
                if (!stopped) {
                    peerFinder.join(key);
                }
                machine.present(key).forEach(peer -> present(topic, peer, true));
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
                signing.flush();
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
        signing.expect();
        home.execute(() -> {
            publishing.put(token, new Publishing(topic, sent));
            signing.add(token, machine.number(topic.name(), message, home.epochMs()));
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

    boolean mayWait() {
        return linger.mayWait();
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

    private <T> T inspect(Supplier<T> what, T otherwise) {
        Pending<T> seen = host.pending();
        home.execute(() -> seen.complete(what.get()));
        return seen.await(INSPECT_TIMEOUT).orElse(otherwise);
    }

    boolean closeAndConfirm(Duration timeout) {
        topics.values().forEach(linger::remove);
        DeliveryConfirmation confirmation = new DeliveryConfirmation(host, timeout);
        home.execute(() -> {
            signing.flush();
            confirmation.watch(
                    streams.all().stream()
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
