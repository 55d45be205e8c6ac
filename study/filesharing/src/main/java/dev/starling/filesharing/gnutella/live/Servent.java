package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaCommand;
import dev.starling.filesharing.gnutella.GnutellaConfig;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaEvent;
import dev.starling.filesharing.gnutella.GnutellaMachine;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.gnutella.handshake.Agreed;
import dev.starling.filesharing.gnutella.handshake.DeflatedMessages;
import dev.starling.filesharing.gnutella.handshake.HandshakeMachine;
import dev.starling.filesharing.gnutella.handshake.Standing;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SourceConnector;
import dev.starling.filesharing.transfer.UploadHandler;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Gnutella servent. It has one port for neighbours and downloads, maintains its number of connections with addresses
 * from pongs, and serves its files.
 */
public final class Servent implements AutoCloseable {
    /** Receives the servent's events. */
    public interface Listener {
        void hit(Servent servent, GnutellaMessage.QueryHit hit);

        /** Reports a new neighbour, which the next search will reach. */
        default void met(Contact neighbour) {}

        /** Reports that a neighbour has disconnected. */
        default void lost(Contact neighbour) {}

        /** Reports that a dial has failed or was rejected. */
        default void refused(Endpoint other, String why) {}
    }

    /**
     * A neighbour.
     *
     * @param address the remote address of its connection
     * @param program its User-Agent
     * @param deflated whether the data sent to it is compressed
     */
    public record Contact(Endpoint address, Role role, String program, boolean deflated) {}

    /**
     * A servent's network settings.
     *
     * @param listen the listen address
     * @param modern whether to compress links where possible, detect silent neighbours, follow {@link MeshDialPolicy} and, as an
     *     ultrapeer of a large network, use dynamic querying
     * @param nearby whether to dial private addresses from any source, and not only those that {@link LinkAddresses} admits
     * @param firewalled whether to advertise that it accepts no inbound connections
     * @param pause the first backoff after a failed dial
     */
    public record Settings(Multiaddr listen, boolean modern, boolean nearby, boolean firewalled, Duration pause) {
        boolean isEverywhere() {
            return listen.endpoint().map(at -> at.ip().isWildcard()).orElse(false);
        }

        /** Returns the settings of a protocol 0.4 servent on a trusted network. */
        static Settings plain(String listenHost) {
            return new Settings(Multiaddr.parse("/ip4/" + listenHost + "/tcp/0"), false, true, false, Duration.ZERO);
        }
    }

    /**
     * The connection targets of a role.
     *
     * @param wanted the number of connections up to which it dials
     * @param equalsMax the limit on connections with servents or ultrapeers
     * @param leavesMax the limit on leaves
     */
    record Degree(int wanted, int equalsMax, int leavesMax) {
        /** The numbers that current clients expect of an ultrapeer. */
        static final Degree MODERN = new Degree(6, 32, 100);

        static Degree of(Role role) {
            return switch (role) {
                case SERVENT -> new Degree(3, 10, 0);
                case ULTRAPEER -> new Degree(4, 10, 60);
                case LEAF -> new Degree(3, 3, 0);
            };
        }
    }

    /** The handshake header by which a servent recognizes a connection to itself. */
    private static final String NONCE_HEADER = "X-Connection-Nonce";

    private static final Duration AGAIN = Duration.ofSeconds(1);
    private static final int DISCOVER_TTL = 2;

    final int number;
    public final GnutellaConfig.Role role;
    public final LinkDriver links;
    private final Degree degree;
    private final Endpoint address;
    private final Settings settings;
    private final PushConnections pushes;
    private final String nonce;
    private final ServedFiles files;
    private final TrafficCounter traffic;
    private final Listener listener;
    private final DialPolicy hosts;
    private final LinkLoop.Timer again;
    private final MachineRunner<
                    OverlayInput<GnutellaMessage, GnutellaCommand>, OverlayOutput<GnutellaMessage, GnutellaEvent>>
            run;
    /** The connections that have completed the handshake, by the machine's link numbers. */
    private final Map<Integer, Neighbour> neighbours = new TreeMap<>();

    /** The neighbours that the machine already knows, and that a search therefore reaches. */
    private final Set<Integer> met = new TreeSet<>();

    private final SplittableRandom pushIds;
    private final AtomicLong filtered = new AtomicLong();
    private int nextLink;
    private volatile boolean closed;

    /**
     * Starts a servent without neighbours.
     *
     * @param library the index that answers queries
     * @param files the files that it serves
     * @param bootstrap supplies addresses whenever the host cache is empty, as a GWebCache did
     */
    public Servent(
            World world,
            int number,
            Role role,
            String listenHost,
            Library library,
            ServedFiles files,
            SplittableRandom random,
            TrafficCounter traffic,
            Supplier<List<Endpoint>> bootstrap,
            Listener listener) {
        this(world, number, role, Settings.plain(listenHost), library, files, random, traffic, bootstrap, listener);
    }

    /** Starts a servent with the given settings. */
    public Servent(
            World world,
            int number,
            Role role,
            Settings settings,
            Library library,
            ServedFiles files,
            SplittableRandom random,
            TrafficCounter traffic,
            Supplier<List<Endpoint>> bootstrap,
            Listener listener) {
        this.settings = settings;
        this.number = number;
        this.role = role;
        this.traffic = traffic;
        this.listener = listener;
        degree = settings.modern && role == Role.ULTRAPEER ? Degree.MODERN : Degree.of(role);
        this.files = files;
        links = InternalWorld.of(world).newLinkDriver();
        again = links.hostLoop().timer(this::seek);
        address = links.listen(
                        settings.listen,
                        link -> ByteLink.begin(link, ServentLink.inbound(new ConnectionOwner(Optional.empty()))))
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow();
        hosts = settings.modern
                ? new MeshDialPolicy(degree.wanted(), settings.pause, bootstrap.get())
                : new HostCache(address, degree.wanted(), bootstrap);
        Guid self = Guid.random(random);
        pushes = new PushConnections(links, self, files);
        pushIds = new SplittableRandom(self.hashCode());
        nonce = Long.toHexString(pushIds.nextLong());
        GnutellaMachine machine = new GnutellaMachine(config(role, settings), self, new Self(), library);
        run = new MachineRunner<>(world, counted(machine), new OverlayInput.Tick<>(), random, this::perform);
        run.start("servent " + number);
    }

    private static GnutellaConfig config(Role role, Settings settings) {
        return switch (role) {
            case SERVENT -> GnutellaConfig.SERVENT;
            case ULTRAPEER ->
                settings.modern
                        ? GnutellaConfig.ULTRAPEER.pongs(NeighbourPinger.PONG_CACHING)
                        : GnutellaConfig.ULTRAPEER;
            case LEAF -> GnutellaConfig.LEAF;
        };
    }

    /** Wraps the machine so that its duplicates are added to the shared counter. */
    private Machine<OverlayInput<GnutellaMessage, GnutellaCommand>, OverlayOutput<GnutellaMessage, GnutellaEvent>>
            counted(GnutellaMachine machine) {
        return new Machine<>() {
            @Override
            public void handle(
                    OverlayInput<GnutellaMessage, GnutellaCommand> input,
                    Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
                int before = machine.duplicates();
                machine.handle(input, env);
                traffic.addDuplicates(machine.duplicates() - before);
            }

            @Override
            public long deadlineNs() {
                return machine.deadlineNs();
            }
        };
    }

    public Endpoint address() {
        return address;
    }

    /** Returns the neighbours that the next search reaches. */
    public synchronized List<Contact> neighbours() {
        return neighbours.entrySet().stream()
                .filter(one -> met.contains(one.getKey()))
                .map(one -> one.getValue().contact())
                .toList();
    }

    /** Returns a connector for downloading a file from a query hit. */
    public SourceConnector connector(GnutellaMessage.QueryHit hit, long index) {
        return pushes.connector(
                hit,
                wanted -> run.submit(new OverlayInput.Command<>(
                        new GnutellaCommand.AskPush(newPushId(), hit.servent(), wanted, address))),
                index);
    }

    private synchronized Guid newPushId() {
        return Guid.random(pushIds);
    }

    private final class Self implements GnutellaMachine.Self {
        @Override
        public Endpoint address() {
            return address;
        }

        @Override
        public boolean firewalled() {
            return settings.firewalled;
        }

        /** Dynamic querying takes seconds for each neighbour, and saves little in a small network. */
        @Override
        public boolean asksInTurn() {
            synchronized (Servent.this) {
                return hosts.isNetworkLarge();
            }
        }

        @Override
        public boolean rotatesPongs() {
            return settings.modern;
        }
    }

    /** Returns the number of Pongs and Pushes that were dropped because their addresses must not be dialed. */
    long filtered() {
        return filtered.get();
    }

    /** Returns the number of neighbours that a search reaches. */
    public synchronized int degree() {
        return met.size();
    }

    /** Returns the neighbours that this servent has dialed. */
    public synchronized Set<Endpoint> dialed() {
        return neighbours.values().stream()
                .flatMap(one -> one.dialed().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Connects to neighbours, now and whenever there are too few. */
    public void join() {
        links.hostLoop().execute(this::seek);
    }

    /**
     * Starts a search.
     *
     * @throws IllegalArgumentException if the text is too long for a query
     */
    public void search(Guid guid, String text) {
        Bytes words = Bytes.utf8(text);
        if (words.length() > GnutellaCodec.QUERY_TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("a query may have at most " + GnutellaCodec.QUERY_TEXT_BYTES_MAX
                    + " bytes of text, not " + words.length());
        }
        run.submit(new OverlayInput.Command<>(new GnutellaCommand.Search(guid, words)));
    }

    private void seek() {
        LinkLoop loop = links.hostLoop();
        List<Endpoint> chosen;
        synchronized (this) {
            if (closed) {
                return;
            }
            chosen = hosts.due(neighbours.values(), loop.nowNs(), loop.random());
            if (hosts.needsTimer()) {
                again.at(loop.nowNs() + AGAIN.toNanos());
            }
        }
        for (Endpoint other : chosen) {
            TimedDial.begin(
                    links,
                    other,
                    link -> ByteLink.begin(link, ServentLink.outbound(new ConnectionOwner(Optional.of(other)), link)),
                    (code, reason) -> over(other, reason));
        }
    }

    /** Handles a failed dial or a closed connection. */
    private void over(Endpoint other, String why) {
        synchronized (this) {
            hosts.ended(other, links.hostLoop().nowNs());
        }
        listener.refused(other, why);
        links.hostLoop().execute(this::seek);
    }

    private synchronized void learn(Endpoint host) {
        hosts.add(host, links.hostLoop().nowNs());
    }

    private synchronized Standing standing(Endpoint local) {
        int leaves =
                (int) neighbours.values().stream().filter(Neighbour::isLeaf).count();
        // Ultrapeers behind NATs may have no other peer to connect to, so they can use the free slots for leaves.
        int spare = settings.modern ? Math.max(0, degree.leavesMax() - leaves) : 0;
        // The role is fixed, so the servent always reports that more ultrapeers are needed and none is demoted.
        return new Standing(
                role,
                local,
                Math.max(leaves, degree.leavesMax() / 2),
                degree.leavesMax(),
                Math.max(0, neighbours.size() - leaves - spare),
                degree.equalsMax(),
                hosts.suggestions(neighbours.values()));
    }

    /** Returns the listener's address on the interface of a connection. */
    private Endpoint localAddress(Link link) {
        return link.localAddress()
                .endpoint()
                .filter(local -> settings.isEverywhere() && local.ip().v4())
                .map(local -> new Endpoint(local.ip(), address.port()))
                .orElse(address);
    }

    /** The servent as the owner of one connection. */
    private final class ConnectionOwner implements ServentLink.Owner {
        private final Optional<Endpoint> dialed;
        private @Nullable NeighbourPinger pinger;
        private String refusal = "it closed the connection";

        ConnectionOwner(Optional<Endpoint> dialed) {
            this.dialed = dialed;
        }

        @Override
        public HandshakeMachine handshake(Link link) {
            HandshakeMachine handshake = new HandshakeMachine(
                    dialed.isPresent(),
                    standing(localAddress(link)),
                    Downloads.USER_AGENT,
                    settings.modern
                            ? new HandshakeMachine.Manners(
                                    true, true, link.remoteAddress().endpoint().map(Endpoint::ip))
                            : HandshakeMachine.Manners.PLAIN);
            if (settings.modern) {
                handshake.addHeader(NONCE_HEADER, nonce);
            }
            if (!settings.nearby) {
                handshake.addHeader(LinkAddresses.FILTER_HEADER, LinkAddresses.FILTER_VERSION);
            }
            return handshake;
        }

        @Override
        public boolean isSelf(HandshakeMachine handshake) {
            return handshake.remoteHeader(NONCE_HEADER).equals(Optional.of(nonce));
        }

        private Endpoint remote(ByteLink link) {
            return dialed.or(() -> link.link().remoteAddress().endpoint()).orElse(new Endpoint(IpAddress.ANY, 0));
        }

        private LinkAddresses addresses(ByteLink link, HandshakeMachine handshake) {
            return new LinkAddresses(
                    remote(link).ip(), dialed, localAddress(link.link()), settings, handshake::remoteHeader);
        }

        @Override
        public void refused(ByteLink link, String why, HandshakeMachine handshake) {
            refusal = why;
            addresses(link, handshake).admit(handshake.tries()).forEach(Servent.this::learn);
        }

        @Override
        public ByteLink.@Nullable Handler called(String words) {
            return pushes.onGiv(words);
        }

        @Override
        public int agreed(
                ByteLink link, Agreed agreed, HandshakeMachine handshake, @Nullable DeflatedMessages deflated) {
            Contact contact = new Contact(remote(link), agreed.other(), handshake.program(), deflated != null);
            Neighbour neighbour = new Neighbour(link, contact, dialed, addresses(link, handshake), deflated);
            int made;
            synchronized (Servent.this) {
                made = nextLink++;
                neighbours.put(made, neighbour);
                dialed.ifPresent(hosts::connected);
            }
            run.submitUnbounded(
                    role == Role.SERVENT
                            ? new OverlayInput.LinkUp<>(made)
                            : new OverlayInput.Command<>(new GnutellaCommand.Meet(made, agreed.other())));
            if (settings.modern) {
                pinger = NeighbourPinger.start(neighbour, traffic);
            } else if (role == Role.SERVENT && dialed.isPresent()) {
                // Pongs fill the host cache before it is needed.
                run.submit(new OverlayInput.Command<>(
                        new GnutellaCommand.Discover(Guid.random(link.loop().random()), DISCOVER_TTL)));
            }
            synchronized (Servent.this) {
                met.add(made);
            }
            listener.met(contact);
            return made;
        }

        @Override
        public void received(int from, GnutellaMessage message) {
            Neighbour sender = neighbour(from);
            if (sender == null) {
                return;
            }
            if (pinger != null) {
                pinger.onMessage();
            }
            sender.addresses()
                    .inbound(message)
                    .ifPresentOrElse(admitted -> deliver(from, sender, admitted), filtered::incrementAndGet);
        }

        private void deliver(int from, Neighbour sender, GnutellaMessage message) {
            if (settings.modern && message instanceof GnutellaMessage.Pong pong) {
                if (sender.isLeaf()) {
                    return;
                }
                learn(pong.address());
                // Only a neighbour's own Pong is cached, so the address of a peer that has left does not circulate.
                if (role != Role.SERVENT && pong.hops() > 0) {
                    return;
                }
            }
            run.submit(new OverlayInput.Received<>(from, message));
            if (message instanceof GnutellaMessage.Bye) {
                sender.link().finish();
            }
        }

        @Override
        public void gone(ByteLink link, Optional<Integer> from) {
            if (pinger != null) {
                pinger.stop();
            }
            if (from.isPresent()) {
                Neighbour gone;
                synchronized (Servent.this) {
                    gone = neighbours.remove(from.get());
                    met.remove(from.get());
                    dialed.ifPresent(other -> hosts.ended(other, link.loop().nowNs()));
                }
                if (gone != null && !closed) {
                    listener.lost(gone.contact());
                }
                run.submitUnbounded(new OverlayInput.LinkDown<>(from.get()));
                links.hostLoop().execute(Servent.this::seek);
            } else {
                dialed.ifPresent(other -> over(other, refusal));
            }
        }

        @Override
        public ByteLink.Handler upload() {
            return UploadHandler.gnutella(files);
        }
    }

    private void perform(OverlayOutput<GnutellaMessage, GnutellaEvent> output) {
        switch (output) {
            case OverlayOutput.Send<GnutellaMessage, GnutellaEvent> send -> {
                Neighbour to = neighbour(send.to());
                if (to != null) {
                    traffic.sent(to.send(send.message()));
                }
            }
            case OverlayOutput.Notify<GnutellaMessage, GnutellaEvent> notify -> onEvent(notify.event());
        }
    }

    private synchronized @Nullable Neighbour neighbour(int link) {
        return neighbours.get(link);
    }

    private void onEvent(GnutellaEvent event) {
        switch (event) {
            case GnutellaEvent.Hit e -> listener.hit(this, e.hit());
            case GnutellaEvent.PeerFound e -> learn(e.address());
            case GnutellaEvent.Broken e -> {
                Neighbour broken = neighbour(e.peer());
                if (broken != null) {
                    broken.link().abort();
                }
            }
            case GnutellaEvent.Asked e -> {}
            case GnutellaEvent.PushAsked e -> pushes.onPush(e.index(), e.address());
        }
    }

    /** Closes all sockets without notice, as if the process had been killed. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        run.close();
        links.close();
    }
}
