package dev.starling.programs.spread;

import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.epidemic.Delivered;
import dev.starling.epidemic.EpidemicEvent;
import dev.starling.epidemic.Item;
import dev.starling.epidemic.Publish;
import dev.starling.epidemic.View;
import dev.starling.epidemic.gossip.GossipConfig;
import dev.starling.epidemic.gossip.GossipMachine;
import dev.starling.epidemic.gossip.GossipMessage;
import dev.starling.membership.MembershipCommand;
import dev.starling.membership.MembershipEvent;
import dev.starling.membership.hyparview.HyParViewConfig;
import dev.starling.membership.hyparview.HyParViewMachine;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.programs.MachineRun;
import dev.starling.programs.Traffic;
import dev.starling.programs.frames.PeerBook;
import dev.starling.programs.frames.StreamLinks;
import dev.starling.tree.plumtree.PlumtreeConfig;
import dev.starling.tree.plumtree.PlumtreeMachine;
import dev.starling.tree.plumtree.PlumtreeMessage;
import java.time.Duration;
import java.util.LinkedHashMap;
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

/** One peer of gossip or Plumtree: a libp2p host, HyParView on its streams, and what spreads over HyParView's links. */
public final class SpreadPeer implements AutoCloseable {
    /** Of all peers together: each may make a connection, which is what a peer's time mostly goes into. */
    private static final int SHUFFLES_PER_SECOND = 20;

    private static final int BRINGERS_MAX = 64;
    private static final Duration PERIOD_MIN = Duration.ofSeconds(2);
    /** Ten rounds a second; an item is hot for a second, and asked for as long as it is kept. */
    private static final GossipConfig GOSSIP = new GossipConfig(
            GossipConfig.Mode.PUSH_PULL, 1, 10, Duration.ofMillis(100).toNanos(), 32, 1024);

    /** What brings items to everybody. */
    public enum Way {
        /** Push–pull gossip. */
        GOSSIP,
        /** The tree that a flood leaves when it prunes itself. */
        PLUMTREE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What a peer is to know before it begins.
     *
     * @param peers about how many there will be, which says how often each of them shuffles
     * @param listenHost the address to bind
     */
    public record Settings(Way way, int peers, String listenHost) {}

    public final int number;
    public final Peer peer;
    private final World world;
    private final Traffic traffic;
    private final PeerBook book;
    private final SpreadCodec codec;
    private final StreamLinks links;
    private final MachineRun<
                    OverlayInput<SpreadFrame, SpreadMachine.Order>, OverlayOutput<SpreadFrame, SpreadMachine.Told>>
            run;
    private final Set<Integer> neighbours = new ConcurrentSkipListSet<>();
    private final BiConsumer<? super SpreadPeer, ? super Delivered> delivered;
    private final List<Multiaddr> contacts;
    private final Duration period;
    private final AtomicBoolean alone = new AtomicBoolean();
    /** The neighbour that brought each of the latest items first. */
    private final Map<Long, Integer> bringers = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Integer> eldest) {
            return size() > BRINGERS_MAX;
        }
    };

    private volatile boolean closed;

    /**
     * A peer that is no member yet.
     *
     * @param contacts where it begins anew when it has lost all neighbours before it has heard of others
     * @param random of its own
     * @param delivered told of each item that comes to it first, on any thread; must not block
     */
    public SpreadPeer(
            World world,
            Settings settings,
            int number,
            List<Multiaddr> contacts,
            SplittableRandom random,
            Traffic traffic,
            BiConsumer<? super SpreadPeer, ? super Delivered> delivered) {
        this.world = world;
        this.number = number;
        this.traffic = traffic;
        this.delivered = delivered;
        this.contacts = List.copyOf(contacts);
        period = period(settings.peers());
        peer = world.peer(options ->
                options.srp(false).label("peer-" + number).listen("/ip4/" + settings.listenHost() + "/tcp/0"));
        book = new PeerBook(peer.addresses().getFirst());
        codec = new SpreadCodec(book);
        HyParViewMachine members = new HyParViewMachine(
                HyParViewConfig.DEFAULT.times(
                        period.toNanos(), HyParViewConfig.DEFAULT.answerNs(), HyParViewConfig.DEFAULT.refreshNs()),
                PeerBook.SELF);
        run = new MachineRun<>(
                world,
                settings.way() == Way.PLUMTREE
                        ? new SpreadMachine<>(members, tree())
                        : new SpreadMachine<>(members, gossip(members.view(), world.elapsed(), random)),
                new OverlayInput.Tick<>(),
                random,
                this::perform);
        links = new StreamLinks(
                world,
                peer,
                "/starling/" + settings.way() + "/1",
                book,
                period.multipliedBy(5).dividedBy(2),
                new StreamLinks.Receiver() {
                    @Override
                    public void received(int from, byte[] frame) {
                        SpreadPeer.this.received(from, codec.decode(frame));
                    }

                    @Override
                    public void down(int other) {
                        run.give(new OverlayInput.LinkDown<>(other));
                    }
                });
        run.start("peer " + number);
    }

    /** Between keep-alives and shuffles; a stream that idles for two and a half of them is no neighbour's. */
    private static Duration period(int peers) {
        Duration period = Duration.ofSeconds(1).multipliedBy(peers).dividedBy(SHUFFLES_PER_SECOND);
        return period.compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : period;
    }

    private static SpreadMachine.Spreading<GossipMessage, EpidemicEvent> gossip(
            View view, Duration now, SplittableRandom random) {
        // Rounds of different peers begin at different moments, as in any network that nobody synchronizes.
        long firstNs = now.toNanos() + 1 + random.nextLong(GOSSIP.periodNs());
        return new SpreadMachine.Spreading<>(
                new GossipMachine(GOSSIP, view, firstNs),
                SpreadFrame.Gossip::new,
                frame -> frame instanceof SpreadFrame.Gossip gossip ? Optional.of(gossip.message()) : Optional.empty());
    }

    private static SpreadMachine.Spreading<PlumtreeMessage, Delivered> tree() {
        return new SpreadMachine.Spreading<>(
                new PlumtreeMachine(PlumtreeConfig.DEFAULT),
                SpreadFrame.Tree::new,
                frame -> frame instanceof SpreadFrame.Tree tree ? Optional.of(tree.message()) : Optional.empty());
    }

    /** Where others reach it, with its id. */
    public Multiaddr address() {
        return book.address(PeerBook.SELF);
    }

    /** Becomes a member through one that is; through itself as the first of all. */
    public void join(Multiaddr contact) {
        run.give(new OverlayInput.Command<>(
                new SpreadMachine.Order.Member(new MembershipCommand.Join(book.number(contact)))));
    }

    public void publish(Item item) {
        run.give(new OverlayInput.Command<>(new SpreadMachine.Order.Spread(new Publish(item))));
    }

    /** HyParView's neighbours. */
    public Set<PeerId> neighbours() {
        return neighbours.stream()
                .map(book::address)
                .flatMap(address -> address.peerId().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void received(int from, SpreadFrame frame) {
        item(frame).ifPresent(item -> {
            // Taken back when it turns out to be new.
            traffic.again(1);
            synchronized (bringers) {
                bringers.putIfAbsent(item.id(), from);
            }
        });
        run.give(new OverlayInput.Received<>(from, frame));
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

    /** Who brought one of the latest items first; empty where it was published here. */
    public Optional<PeerId> bringer(long item) {
        synchronized (bringers) {
            return Optional.ofNullable(bringers.get(item))
                    .flatMap(from -> book.address(from).peerId());
        }
    }

    private void perform(OverlayOutput<SpreadFrame, SpreadMachine.Told> output) {
        switch (output) {
            case OverlayOutput.Send<SpreadFrame, SpreadMachine.Told> send -> {
                byte[] frame = codec.encode(send.message());
                traffic.sent(StreamLinks.sizeOf(frame));
                links.send(send.to(), frame);
            }
            case OverlayOutput.Notify<SpreadFrame, SpreadMachine.Told> told -> {
                switch (told.event()) {
                    case SpreadMachine.Told.Linked linked -> changed(linked.change());
                    case SpreadMachine.Told.Came came -> {
                        if (came.delivered().hops() > 0) {
                            traffic.again(-1);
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
                beginAnewIfAlone();
            }
            case MembershipEvent.Suspected suspected -> {}
        }
    }

    private void beginAnewIfAlone() {
        if (!closed && neighbours.isEmpty() && !contacts.isEmpty() && alone.compareAndSet(false, true)) {
            world.spawn("peer " + number + " is alone", this::beginAnew);
        }
    }

    /** HyParView asks those whom it has in reserve; who has come a moment ago has nobody there. */
    private void beginAnew() {
        try {
            for (int i = 0; !closed; i++) {
                world.sleep(period);
                if (!neighbours.isEmpty()) {
                    break;
                }
                join(contacts.get(i % contacts.size()));
            }
        } catch (PeerException worldIsOver) {
            // Nobody needs neighbours any more.
            return;
        }
        alone.set(false);
        // The last neighbour may have gone since they were looked at.
        beginAnewIfAlone();
    }

    /** Ends as a killed process does, at once: nobody is told but by streams that break and sockets that close. */
    @Override
    public void close() {
        closed = true;
        run.close();
        links.close();
        // Beside the caller: it takes its time over connections, and the dead have none.
        world.spawn("closing peer " + number, peer::close);
    }
}
