package dev.starling.programs.gnutella;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.gnutella.GnutellaCodec;
import dev.starling.gnutella.GnutellaCommand;
import dev.starling.gnutella.GnutellaConfig;
import dev.starling.gnutella.GnutellaConfig.Role;
import dev.starling.gnutella.GnutellaEvent;
import dev.starling.gnutella.GnutellaMachine;
import dev.starling.gnutella.GnutellaMessage;
import dev.starling.gnutella.Guid;
import dev.starling.gnutella.Library;
import dev.starling.gnutella.handshake.Agreed;
import dev.starling.gnutella.handshake.DeflatedMessages;
import dev.starling.gnutella.handshake.HandshakeMachine;
import dev.starling.gnutella.handshake.Standing;
import dev.starling.peer.World;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.programs.ByteLink;
import dev.starling.programs.MachineRun;
import dev.starling.programs.TimelyDial;
import dev.starling.programs.Traffic;
import dev.starling.programs.transfer.OwnFiles;
import dev.starling.programs.transfer.UploadTalk;
import dev.starling.programs.transfer.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One Gnutella program on a host of its own: a port for neighbours and for downloads, connections that it keeps at a number
 * by the addresses it learns from pongs, and its files.
 */
public final class Servent implements AutoCloseable {
    /** What it tells. */
    public interface Watch {
        void hit(Servent servent, GnutellaMessage.QueryHit hit);

        /** Somebody is a neighbour now: the next search reaches it. */
        default void met(Contact neighbour) {}

        /** Somebody is no longer. */
        default void lost(Contact neighbour) {}

        /** Somebody whom it has tried is not there, or does not want it. */
        default void refused(Endpoint other, String why) {}
    }

    /**
     * A neighbour.
     *
     * @param address where its connection comes from, or where it was reached
     * @param program what it calls itself
     * @param deflated whether what it gets is compressed
     */
    public record Contact(Endpoint address, Role role, String program, boolean deflated) {}

    /**
     * How it behaves towards others.
     *
     * @param listen where it takes connections
     * @param modern whether links are compressed where the other side can, and ultrapeers have many neighbours and ask them in turn
     * @param nearby whether strangers may name private addresses; else only that of a neighbour
     * @param firewalled whether it says that nobody can connect to it
     * @param pause before it tries others, where somebody was not there
     */
    public record Manners(Multiaddr listen, boolean modern, boolean nearby, boolean firewalled, Duration pause) {
        private boolean isEverywhere() {
            return listen.endpoint().map(at -> at.ip().isAny()).orElse(false);
        }

        /** As programs of protocol 0.4, among friends. */
        static Manners plain(String listenHost) {
            return new Manners(Multiaddr.parse("/ip4/" + listenHost + "/tcp/0"), false, true, false, Duration.ZERO);
        }
    }

    /**
     * How many connections it keeps.
     *
     * @param wanted makes connections while it has fewer
     * @param equalsMax takes no more, of servents or of ultrapeers
     * @param leavesMax takes no more
     */
    record Degree(int wanted, int equalsMax, int leavesMax) {
        /** What today's programs expect of an ultrapeer. */
        static final Degree MODERN = new Degree(6, 32, 100);

        static Degree of(Role role) {
            return switch (role) {
                case SERVENT -> new Degree(3, 10, 0);
                case ULTRAPEER -> new Degree(4, 10, 60);
                case LEAF -> new Degree(3, 3, 0);
            };
        }
    }

    /** Below it, servers of other kinds listen. */
    private static final int PORT_MIN = 1024;

    private static final Duration AGAIN = Duration.ofSeconds(1);
    private static final int DISCOVER_TTL = 2;

    final int number;
    public final GnutellaConfig.Role role;
    public final LinkDriver links;
    private final Degree degree;
    private final Endpoint address;
    private final Manners manners;
    private final Calls calls;
    /** What others are told: they know it better where it listens at all addresses. */
    private volatile Endpoint told;

    private final OwnFiles files;
    private final Traffic traffic;
    private final Watch watch;
    private final HostCache hosts;
    private final LinkLoop.Timer again;
    private final MachineRun<
                    OverlayInput<GnutellaMessage, GnutellaCommand>, OverlayOutput<GnutellaMessage, GnutellaEvent>>
            run;
    /** The connections that passed the handshake, by the numbers that the machine knows them by. */
    private final Map<Integer, Neighbour> neighbours = new TreeMap<>();

    /** Those of them that the machine has been told of: a search that is begun earlier does not reach them. */
    private final Set<Integer> met = new TreeSet<>();

    private int dialing;
    private int nextLink;
    private volatile boolean closed;

    private record Neighbour(
            ByteLink link,
            Contact contact,
            Optional<Endpoint> dialed,
            @Nullable DeflatedMessages deflated) {
        Role role() {
            return contact.role();
        }
    }

    /**
     * A servent that listens and knows nobody.
     *
     * @param library what it finds for those who search
     * @param files what it gives to those who found it
     * @param bootstrap addresses of servents that are up, whenever it knows none: what host caches on the web gave
     */
    public Servent(
            World world,
            int number,
            Role role,
            String listenHost,
            Library library,
            OwnFiles files,
            SplittableRandom random,
            Traffic traffic,
            Supplier<List<Endpoint>> bootstrap,
            Watch watch) {
        this(world, number, role, Manners.plain(listenHost), library, files, random, traffic, bootstrap, watch);
    }

    /** The same with manners of its own. */
    public Servent(
            World world,
            int number,
            Role role,
            Manners manners,
            Library library,
            OwnFiles files,
            SplittableRandom random,
            Traffic traffic,
            Supplier<List<Endpoint>> bootstrap,
            Watch watch) {
        this.manners = manners;
        this.number = number;
        this.role = role;
        this.traffic = traffic;
        this.watch = watch;
        degree = manners.modern && role == Role.ULTRAPEER ? Degree.MODERN : Degree.of(role);
        this.files = files;
        links = world.links();
        again = links.home().timer(this::seek);
        address = links.listen(
                        manners.listen, link -> ByteLink.begin(link, ServentLink.taken(new Own(Optional.empty()))))
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow();
        told = address;
        hosts = new HostCache(address, bootstrap);
        Guid self = Guid.random(random);
        calls = new Calls(links, self, files, this::mayConnect);
        GnutellaMachine machine = new GnutellaMachine(config(role), self, new Self(), library);
        run = new MachineRun<>(world, counted(machine), new OverlayInput.Tick<>(), random, this::perform);
        run.start("servent " + number);
    }

    private static GnutellaConfig config(Role role) {
        return switch (role) {
            case SERVENT -> GnutellaConfig.SERVENT;
            case ULTRAPEER -> GnutellaConfig.ULTRAPEER;
            case LEAF -> GnutellaConfig.LEAF;
        };
    }

    /** The machine, with its duplicates counted where all others are. */
    private Machine<OverlayInput<GnutellaMessage, GnutellaCommand>, OverlayOutput<GnutellaMessage, GnutellaEvent>>
            counted(GnutellaMachine machine) {
        return new Machine<>() {
            @Override
            public void handle(
                    OverlayInput<GnutellaMessage, GnutellaCommand> input,
                    Env<? super OverlayOutput<GnutellaMessage, GnutellaEvent>> env) {
                int before = machine.duplicates();
                machine.handle(input, env);
                traffic.again(machine.duplicates() - before);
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

    /** Those it is connected with, and whom the next search reaches. */
    public synchronized List<Contact> neighbours() {
        return neighbours.entrySet().stream()
                .filter(one -> met.contains(one.getKey()))
                .map(one -> one.getValue().contact())
                .toList();
    }

    /** Where others are told to connect to. */
    public Endpoint told() {
        return told;
    }

    /** How to get a file that was found. */
    public Way way(GnutellaMessage.QueryHit hit, long index) {
        return calls.way(
                hit,
                wanted -> run.give(new OverlayInput.Command<>(
                        new GnutellaCommand.AskPush(Guid.random(new SplittableRandom()), hit.servent(), wanted, told))),
                index);
    }

    /** Whether a stranger's word is enough to connect there. */
    private boolean mayConnect(Endpoint other) {
        IpAddress ip = other.ip().leadsTo();
        if (ip.isAny() || ip.isMulticastOrReserved() || other.port() == 0 || other.equals(told)) {
            return false;
        }
        // A neighbour next door passes on what the whole internet says.
        return manners.nearby || !(ip.isPrivate() || ip.isLoopback()) || (other.port() >= PORT_MIN && isNeighbour(ip));
    }

    private synchronized boolean isNeighbour(IpAddress ip) {
        return neighbours.values().stream()
                .anyMatch(one -> one.contact().address().ip().equals(ip));
    }

    private final class Self implements GnutellaMachine.Self {
        @Override
        public Endpoint address() {
            return told;
        }

        @Override
        public boolean firewalled() {
            return manners.firewalled;
        }

        @Override
        public boolean asksInTurn() {
            return manners.modern;
        }
    }

    /** How many neighbours a search reaches. */
    public synchronized int degree() {
        return met.size();
    }

    /** The servents that it has made its connections to; the others have made theirs to it. */
    public synchronized Set<Endpoint> dialed() {
        return neighbours.values().stream()
                .flatMap(one -> one.dialed().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Looks for neighbours, now and whenever it has too few. */
    public void join() {
        links.home().execute(this::seek);
    }

    /** @throws IllegalArgumentException for more text than a query may have */
    public void search(Guid guid, String text) {
        Bytes words = Bytes.utf8(text);
        if (words.length() > GnutellaCodec.QUERY_TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("a query has up to " + GnutellaCodec.QUERY_TEXT_BYTES_MAX
                    + " bytes of text, not " + words.length());
        }
        run.give(new OverlayInput.Command<>(new GnutellaCommand.Search(guid, words)));
    }

    private void seek() {
        List<Endpoint> chosen = new ArrayList<>();
        synchronized (this) {
            while (!closed && neighbours.size() + dialing < degree.wanted()) {
                Optional<Endpoint> next = hosts.next(links.home().random());
                if (next.isEmpty()) {
                    again.at(links.home().nowNs() + AGAIN.toNanos());
                    break;
                }
                dialing++;
                chosen.add(next.get());
            }
        }
        for (Endpoint other : chosen) {
            TimelyDial.begin(
                    links,
                    other,
                    link -> ByteLink.begin(link, ServentLink.made(new Own(Optional.of(other)), link.remoteAddress())),
                    (code, reason) -> over(other, reason));
        }
    }

    /** An attempt came to nothing, or a connection is gone. */
    private void over(Endpoint other, String why) {
        synchronized (this) {
            dialing--;
            hosts.left(other);
        }
        watch.refused(other, why);
        links.home().execute(() -> {
            if (manners.pause.isZero()) {
                seek();
            } else {
                again.at(links.home().nowNs() + manners.pause.toNanos());
            }
        });
    }

    /** One connection's view of its owner. */
    private final class Own implements ServentLink.Owner {
        private final Optional<Endpoint> dialed;
        private String refusal = "it closed the connection";

        Own(Optional<Endpoint> dialed) {
            this.dialed = dialed;
        }

        @Override
        public Standing standing() {
            synchronized (Servent.this) {
                int leaves = (int) neighbours.values().stream()
                        .filter(one -> one.role() == Role.LEAF)
                        .count();
                // Who is an ultrapeer is its owner's choice: each says that further ones are needed, so that none steps
                // down.
                return new Standing(
                        role,
                        told,
                        Math.max(leaves, degree.leavesMax() / 2),
                        degree.leavesMax(),
                        neighbours.size() - leaves,
                        degree.equalsMax(),
                        hosts.some());
            }
        }

        @Override
        public HandshakeMachine.Manners manners(Optional<IpAddress> remote) {
            return manners.modern ? new HandshakeMachine.Manners(true, true, remote) : HandshakeMachine.Manners.PLAIN;
        }

        @Override
        public void refused(String why, List<Endpoint> tries) {
            refusal = why;
            synchronized (Servent.this) {
                tries.stream().filter(Servent.this::mayConnect).forEach(hosts::add);
            }
        }

        @Override
        public ByteLink.@Nullable Talk called(String words) {
            return calls.called(words);
        }

        /** Who listens everywhere learns where that is from those whom it has chosen itself. */
        private void learn(ByteLink link, Agreed agreed) {
            if (dialed.isPresent() && manners.isEverywhere()) {
                Optional<IpAddress> seen = agreed.head()
                        .value("Remote-IP")
                        .flatMap(Servent::ip)
                        .or(() -> link.link().localAddress().endpoint().map(Endpoint::ip));
                seen.ifPresent(ip -> told = new Endpoint(ip, address.port()));
            }
        }

        @Override
        public int agreed(ByteLink link, Agreed agreed, String program, @Nullable DeflatedMessages deflated) {
            learn(link, agreed);
            Contact contact = new Contact(
                    dialed.or(() -> link.link().remoteAddress().endpoint()).orElse(address),
                    agreed.other(),
                    program,
                    deflated != null);
            int made;
            synchronized (Servent.this) {
                made = nextLink++;
                neighbours.put(made, new Neighbour(link, contact, dialed, deflated));
                if (dialed.isPresent()) {
                    dialing--;
                }
            }
            run.give(
                    role == Role.SERVENT
                            ? new OverlayInput.LinkUp<>(made)
                            : new OverlayInput.Command<>(new GnutellaCommand.Meet(made, agreed.other())));
            if (role == Role.SERVENT && dialed.isPresent()) {
                // Pongs fill the host cache before it is needed.
                run.give(new OverlayInput.Command<>(
                        new GnutellaCommand.Discover(Guid.random(link.loop().random()), DISCOVER_TTL)));
            }
            synchronized (Servent.this) {
                met.add(made);
            }
            watch.met(contact);
            return made;
        }

        @Override
        public void received(int from, GnutellaMessage message) {
            run.give(new OverlayInput.Received<>(from, message));
        }

        @Override
        public void gone(ByteLink link, Optional<Integer> from) {
            if (from.isPresent()) {
                Neighbour gone;
                synchronized (Servent.this) {
                    gone = neighbours.remove(from.get());
                    met.remove(from.get());
                    dialed.ifPresent(hosts::left);
                }
                if (gone != null && !closed) {
                    watch.lost(gone.contact());
                }
                run.give(new OverlayInput.LinkDown<>(from.get()));
                links.home().execute(Servent.this::seek);
            } else {
                dialed.ifPresent(other -> over(other, refusal));
            }
        }

        @Override
        public ByteLink.Talk upload() {
            return UploadTalk.gnutella(files);
        }
    }

    private void perform(OverlayOutput<GnutellaMessage, GnutellaEvent> output) {
        switch (output) {
            case OverlayOutput.Send<GnutellaMessage, GnutellaEvent> send -> {
                Neighbour to = neighbour(send.to());
                if (to != null) {
                    byte[] bytes = GnutellaCodec.encode(send.message()).shared();
                    traffic.sent(bytes.length);
                    DeflatedMessages deflated = to.deflated();
                    if (deflated == null) {
                        to.link().send(bytes);
                    } else {
                        synchronized (deflated) {
                            to.link().send(deflated.deflate(bytes));
                        }
                    }
                }
            }
            case OverlayOutput.Notify<GnutellaMessage, GnutellaEvent> told -> told(told.event());
        }
    }

    private synchronized @Nullable Neighbour neighbour(int link) {
        return neighbours.get(link);
    }

    private void told(GnutellaEvent event) {
        switch (event) {
            case GnutellaEvent.Hit e -> watch.hit(this, e.hit());
            case GnutellaEvent.PeerFound e -> {
                if (mayConnect(e.address())) {
                    synchronized (this) {
                        hosts.add(e.address());
                    }
                }
            }
            case GnutellaEvent.Broken e -> {
                Neighbour broken = neighbour(e.peer());
                if (broken != null) {
                    broken.link().abort();
                }
            }
            case GnutellaEvent.Asked e -> {}
            case GnutellaEvent.PushAsked e -> calls.asked(e.index(), e.address());
        }
    }

    private static Optional<IpAddress> ip(String text) {
        try {
            return Optional.of(IpAddress.parse(text.strip()));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }

    /** Ends as a killed process does: its sockets close. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        run.close();
        links.close();
    }
}
