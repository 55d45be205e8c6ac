package dev.starling.overlay.live.spread;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.gossip.GossipConfig;
import dev.starling.overlay.epidemic.gossip.GossipMachine;
import dev.starling.overlay.epidemic.gossip.GossipMessage;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import dev.starling.overlay.membership.hyparview.HyParViewMachine;
import dev.starling.overlay.tree.plumtree.PlumtreeConfig;
import dev.starling.overlay.tree.plumtree.PlumtreeMachine;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** One broadcast peer: a libp2p host that runs HyParView, with gossip or Plumtree over its links. */
public final class SpreadPeer implements AutoCloseable {
    /** The total shuffle rate of all peers. Each shuffle may open a connection, which dominates the CPU time. */
    private static final int SHUFFLES_PER_SECOND = 20;

    private static final int FIRST_SENDERS_MAX = 64;
    private static final Duration PERIOD_MIN = Duration.ofSeconds(2);
    /** Ten rounds per second. An item is pushed for one second, and can be pulled while it is stored. */
    private static final GossipConfig GOSSIP = new GossipConfig(
            GossipConfig.Mode.PUSH_PULL, 1, 10, Duration.ofMillis(100).toNanos(), 32, 1024);

    /** The broadcast protocol. */
    public enum Protocol {
        /** Push–pull gossip. */
        GOSSIP,
        /** Plumtree, which prunes a flood to a spanning tree. */
        PLUMTREE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A peer's settings.
     *
     * @param peers the expected number of peers, which determines the shuffle period
     * @param listenHost the address to bind
     */
    public record Settings(Protocol protocol, int peers, String listenHost) {}

    public final int number;
    public final Peer peer;
    private final World world;
    private final TrafficCounter traffic;
    private final PeerNumbers numbers;
    private final SpreadCodec codec;
    private final StreamLinks links;
    private final MachineRunner<
                    OverlayInput<SpreadFrame, SpreadMachine.Command>, OverlayOutput<SpreadFrame, SpreadMachine.Event>>
            run;
    private final Set<Integer> neighbours = new ConcurrentSkipListSet<>();
    private final BiConsumer<? super SpreadPeer, ? super Delivered> delivered;
    private final List<Multiaddr> contacts;
    private final Duration period;
    private final AtomicBoolean alone = new AtomicBoolean();
    /** The neighbour that first delivered each recent item. */
    private final Map<Long, Integer> firstSenders = BoundedMap.fifo(FIRST_SENDERS_MAX);

    private volatile boolean closed;

    /**
     * Creates a peer that has not joined yet.
     *
     * @param contacts the peers through which it rejoins if it loses all neighbours
     * @param random this peer's own generator
     * @param delivered receives each new item, on any thread; it must not block
     */
    public SpreadPeer(
            World world,
            Settings settings,
            int number,
            List<Multiaddr> contacts,
            SplittableRandom random,
            TrafficCounter traffic,
            BiConsumer<? super SpreadPeer, ? super Delivered> delivered) {
        this.world = world;
        this.number = number;
        this.traffic = traffic;
        this.delivered = delivered;
        this.contacts = List.copyOf(contacts);
        period = period(settings.peers());
        peer = world.peer(options ->
                options.srp(false).label("peer-" + number).listen("/ip4/" + settings.listenHost() + "/tcp/0"));
        numbers = new PeerNumbers(peer.addresses().getFirst());
        codec = new SpreadCodec(numbers);
        HyParViewMachine members = new HyParViewMachine(
                HyParViewConfig.DEFAULT.times(
                        period.toNanos(), HyParViewConfig.DEFAULT.answerNs(), HyParViewConfig.DEFAULT.refreshNs()),
                PeerNumbers.SELF);
        run = new MachineRunner<>(
                world,
                settings.protocol() == Protocol.PLUMTREE
                        ? new SpreadMachine<>(members, tree())
                        : new SpreadMachine<>(members, gossip(members.view(), world.elapsed(), random)),
                new OverlayInput.Tick<>(),
                random,
                this::perform);
        links = new StreamLinks(
                world,
                peer,
                "/starling/" + settings.protocol() + "/1",
                numbers,
                period.multipliedBy(5).dividedBy(2),
                new StreamLinks.Receiver() {
                    @Override
                    public void received(int from, byte[] frame) {
                        SpreadPeer.this.received(from, codec.decode(frame));
                    }

                    @Override
                    public void down(int other) {
                        run.submitUnbounded(new OverlayInput.LinkDown<>(other));
                    }
                });
        run.start("peer " + number);
    }

    /**
     * Returns the period of keep-alives and shuffles. A stream that is idle for 2.5 periods does not belong to a
     * neighbour.
     */
    private static Duration period(int peers) {
        Duration period = Duration.ofSeconds(1).multipliedBy(peers).dividedBy(SHUFFLES_PER_SECOND);
        return period.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : period;
    }

    private static SpreadMachine.BroadcastProtocol<GossipMessage, EpidemicEvent> gossip(
            View view, Duration now, SplittableRandom random) {
        // The rounds of different peers start at different times, as in a real network.
        long firstNs = now.toNanos() + 1 + random.nextLong(GOSSIP.periodNs());
        return new SpreadMachine.BroadcastProtocol<>(
                new GossipMachine(GOSSIP, view, firstNs),
                SpreadFrame.Gossip::new,
                frame -> frame instanceof SpreadFrame.Gossip gossip ? Optional.of(gossip.message()) : Optional.empty());
    }

    private static SpreadMachine.BroadcastProtocol<PlumtreeMessage, Delivered> tree() {
        return new SpreadMachine.BroadcastProtocol<>(
                new PlumtreeMachine(PlumtreeConfig.DEFAULT),
                SpreadFrame.Tree::new,
                frame -> frame instanceof SpreadFrame.Tree tree ? Optional.of(tree.message()) : Optional.empty());
    }

    /** Returns the peer's address with its peer id. */
    public Multiaddr address() {
        return numbers.address(PeerNumbers.SELF);
    }

    /** Joins the overlay through a member. The first peer passes its own address. */
    public void join(Multiaddr contact) {
        run.submit(new OverlayInput.Command<>(
                new SpreadMachine.Command.Member(new MembershipCommand.Join(numbers.number(contact)))));
    }

    public void publish(Item item) {
        run.submit(new OverlayInput.Command<>(new SpreadMachine.Command.Spread(new Publish(item))));
    }

    /** Returns the peers in HyParView's active view. */
    public Set<PeerId> neighbours() {
        return neighbours.stream()
                .map(numbers::address)
                .flatMap(address -> address.peerId().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void received(int from, SpreadFrame frame) {
        item(frame).ifPresent(item -> {
            // The count is corrected if the item turns out to be new.
            traffic.addDuplicates(1);
            synchronized (firstSenders) {
                firstSenders.putIfAbsent(item.id(), from);
            }
        });
        run.submit(new OverlayInput.Received<>(from, frame));
    }

    private static Optional<Item> item(SpreadFrame frame) {
        return switch (frame) {
            case SpreadFrame.Overlay f -> Optional.empty();
            case SpreadFrame.Gossip f ->
                switch (f.message()) {
                    case GossipMessage.Push push -> Optional.of(push.item());
                    case GossipMessage.Reply reply -> Optional.of(reply.item());
                    case GossipMessage.Pull pull -> Optional.empty();
                };
            case SpreadFrame.Tree f ->
                f.message() instanceof PlumtreeMessage.Gossip gossip ? Optional.of(gossip.item()) : Optional.empty();
        };
    }

    /** Returns the neighbour that first delivered a recent item, or empty if it was published here. */
    public Optional<PeerId> firstSender(long item) {
        synchronized (firstSenders) {
            return Optional.ofNullable(firstSenders.get(item))
                    .flatMap(from -> numbers.address(from).peerId());
        }
    }

    private void perform(OverlayOutput<SpreadFrame, SpreadMachine.Event> output) {
        switch (output) {
            case OverlayOutput.Send<SpreadFrame, SpreadMachine.Event> send -> {
                byte[] frame = codec.encode(send.message());
                traffic.sent(StreamLinks.sizeOf(frame));
                links.send(send.to(), frame);
            }
            case OverlayOutput.Notify<SpreadFrame, SpreadMachine.Event> notification -> {
                switch (notification.event()) {
                    case SpreadMachine.Event.Linked linked -> changed(linked.change());
                    case SpreadMachine.Event.Delivery came -> {
                        if (came.delivered().hops() > 0) {
                            traffic.addDuplicates(-1);
                        }
                        delivered.accept(this, came.delivered());
                    }
                }
            }
        }
    }

    private void changed(MembershipEvent change) {
        switch (change) {
            case MembershipEvent.Up up -> neighbours.add(up.peer());
            case MembershipEvent.Down down -> {
                neighbours.remove(down.peer());
                rejoinIfAlone();
            }
            case MembershipEvent.Suspected suspected -> {}
        }
    }

    private void rejoinIfAlone() {
        if (!closed && neighbours.isEmpty() && !contacts.isEmpty() && alone.compareAndSet(false, true)) {
            world.spawn("peer " + number + " is alone", this::rejoin);
        }
    }

    /** Rejoins through the contacts. HyParView would use its passive view, which is empty for a new peer. */
    private void rejoin() {
        try {
            for (int i = 0; !closed; i++) {
                world.sleep(period);
                if (!neighbours.isEmpty()) {
                    break;
                }
                join(contacts.get(i % contacts.size()));
            }
        } catch (PeerException worldIsOver) {
            // The world is closed.
            return;
        }
        alone.set(false);
        // The last neighbour may have left since the check.
        rejoinIfAlone();
    }

    /** Stops at once, as if the process had been killed. Other peers notice only the failed streams. */
    @Override
    public void close() {
        closed = true;
        run.close();
        links.close();
        // Closing the host waits for its connections, so it runs in a separate task.
        world.spawn("closing peer " + number, peer::close);
    }
}
