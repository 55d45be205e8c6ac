package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.sync.Neighbours;
import dev.starling.internal.spaces.sync.Refusal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Session;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Carries a space's sessions on streams, with one thread for each direction. The space's lock guards its fields. */
final class SpaceLinks {
    /** The limit for connecting, and for each message before both sides have accepted each other. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration NO_LIMIT = Duration.ofDays(100 * 365);

    /** A caller that is not known as a member gets memory only for the introduction of a large space. */
    private static final int STRANGER_BYTES_MAX = 2 << 20;

    private static final int STRANGERS_MAX = 16;
    private static final int SESSIONS_PER_DEVICE_MAX = 2;

    private final SpaceDriver driver;
    private final Replica replica;
    private final Neighbours neighbours;
    /** The latest mark that is on each device's disk. */
    private final Map<Bytes, Long> stored = new TreeMap<>();

    private final Map<Session, Stream> streams = new HashMap<>();
    private final Map<Bytes, List<Multiaddr>> contacts = new HashMap<>();
    private final Set<Bytes> reportedFull = new HashSet<>();
    private long confirmedMark;
    /** A replica that has told this device that it is no member. */
    private @Nullable Bytes informant;

    SpaceLinks(SpaceDriver driver) {
        this.driver = driver;
        replica = driver.replica;
        neighbours = new Neighbours(replica.identity().publicKey(), replica.random());
    }

    /** Returns the devices with which a session is established. */
    Set<Bytes> linked() {
        Set<Bytes> devices = new TreeSet<>();
        replica.sessions().stream().filter(Session::isEstablished).forEach(session -> devices.add(session.device()));
        return devices;
    }

    /** Returns a replica that knows that this device is no member, once no session can deliver anything more. */
    Optional<Bytes> informant() {
        return Optional.ofNullable(informant).filter(device -> linked().isEmpty());
    }

    long confirmedMark() {
        return confirmedMark;
    }

    /** Returns the devices that have confirmed that a mark is on their disks. */
    List<Bytes> holders(long mark) {
        return stored.entrySet().stream()
                .filter(entry -> entry.getValue() >= mark)
                .map(Map.Entry::getKey)
                .toList();
    }

    void hurry() {
        neighbours.hurry();
    }

    /** Remembers where a link says that a device is. */
    void addContact(Bytes device, List<Multiaddr> addresses) {
        contacts.put(device, addresses);
    }

    /** Starts the calls that are due, and returns the time of the next. The caller does not hold the lock. */
    long call(long nowNs) {
        // A device that has left goes on calling until another replica knows that.
        if (driver.read(() -> replica.seat().isEmpty() && informant != null)) {
            return Env.NEVER;
        }
        for (Bytes device : driver.read(() -> neighbours.due(replica.roster(), linked(), nowNs))) {
            driver.host().spawn("space session", () -> {
                boolean synced = false;
                try {
                    Session session = run(open(device), device, /* calling= */ true);
                    synced = driver.read(() ->
                            session.confirmedMark() > 0 && session.refusal().isEmpty());
                } catch (PeerException unreachable) {
                    // The device is offline, which is its usual state.
                } finally {
                    boolean result = synced;
                    driver.later(() -> neighbours.onEnded(device, result, driver.nowNs()));
                }
            });
        }
        for (Stream surplus : driver.read(() -> surplusStreams(nowNs))) {
            driver.host().eventLoop().execute(() -> hangUp(surplus));
        }
        return driver.read(neighbours::deadlineNs);
    }

    /** A session that has not yet delivered this device's changes goes on. */
    private List<Stream> surplusStreams(long nowNs) {
        Set<Bytes> surplus = neighbours.takeSurplus(nowNs);
        return replica.sessions().stream()
                .filter(session -> session.isCalling()
                        && surplus.contains(session.device())
                        && session.confirmedMark() >= replica.mark())
                .map(streams::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Also closes the connections to that device unless a stream or a tag needs them, because their keep-alives are most of the idle traffic. */
    private void hangUp(Stream stream) {
        PeerId remote = stream.connection().remote();
        List<Connection> connections = driver.peer().connections().stream()
                .filter(connection -> connection.remote().equals(remote))
                .toList();
        if (connections.stream().mapToInt(Connection::streamCount).sum() <= 1
                && !InternalHost.of(driver.host()).isValued(remote)) {
            connections.forEach(connection -> InternalConnection.of(connection).retire());
        }
        stream.reset();
    }

    /** Opens a stream to a device, and names the space. */
    Stream open(Bytes device) {
        return open(device, Spaces.PROTOCOL);
    }

    Stream open(Bytes device, String protocol) {
        PeerId id = SpaceDriver.peerOf(device);
        List<Multiaddr> addresses = driver.read(() -> addressesOf(device));
        if (!addresses.isEmpty()) {
            try {
                driver.peer().connect(addresses, CALL_TIMEOUT.dividedBy(2));
            } catch (PeerException outdated) {
                // The search by id follows.
            }
        }
        Stream stream = driver.peer().open(id, CALL_TIMEOUT, protocol);
        stream.write(replica.log().space().backingArray());
        return stream;
    }

    /** Returns the addresses of a device that this replica has from a link or from an administrator, each with the peer id. */
    List<Multiaddr> addressesOf(Bytes device) {
        List<Multiaddr> addresses = new ArrayList<>(contacts.getOrDefault(device, List.of()));
        replica.roster().seatOf(device).ifPresent(seat -> {
            if (replica.log().get(seat.id()).body() instanceof Body.AddKeeper keeper) {
                for (Bytes address : keeper.addresses()) {
                    try {
                        addresses.add(Multiaddr.of(address));
                    } catch (IllegalArgumentException ofLaterRelease) {
                        // The others may do.
                    }
                }
            }
        });
        Optional<PeerId> id = Optional.of(SpaceDriver.peerOf(device));
        return addresses.stream().filter(address -> address.peerId().equals(id)).toList();
    }

    /** Runs a session until it ends, and returns it. The caller does not hold the lock. */
    Session run(Stream stream, Bytes device, boolean calling) {
        try {
            return runOn(stream, device, calling);
        } finally {
            stream.reset();
        }
    }

    private Session runOn(Stream stream, Bytes device, boolean calling) {
        List<Stream> replaced = new ArrayList<>();
        Session session = driver.request(() -> {
            driver.requireRead();
            Session opened = replica.open(device, calling);
            streams.put(opened, stream);
            replaced.addAll(evictFor(opened));
            return opened;
        });
        replaced.forEach(Stream::reset);
        stream.timeout(CALL_TIMEOUT);
        driver.host().spawn("space sender", () -> send(session, stream));
        try {
            receive(session, stream);
        } catch (PeerException ended) {
            // A later session continues where this one has stopped.
        } finally {
            driver.change(() -> {
                session.close();
                streams.remove(session);
            });
        }
        return session;
    }

    /** Returns the streams of the oldest sessions that exceed a limit, so that an unused one never keeps a member out. */
    private List<Stream> evictFor(Session opened) {
        boolean stranger = !replica.isMember(opened.device());
        List<Session> rivals = replica.sessions().stream()
                .filter(other -> stranger
                        ? !other.isEstablished() && !replica.isMember(other.device())
                        : other.device().equals(opened.device()))
                .toList();
        List<Stream> evicted = new ArrayList<>();
        for (Session old :
                rivals.subList(0, Math.max(0, rivals.size() - (stranger ? STRANGERS_MAX : SESSIONS_PER_DEVICE_MAX)))) {
            old.close();
            Optional.ofNullable(streams.remove(old)).ifPresent(evicted::add);
        }
        return evicted;
    }

    private void receive(Session session, Stream stream) {
        boolean established = driver.read(session::isEstablished);
        while (!driver.read(session::isFinished)) {
            int length = ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
            if (length <= 0 || length > (established ? Session.MESSAGE_BYTES_MAX : STRANGER_BYTES_MAX)) {
                driver.change(replica::countDropped);
                return;
            }
            Bytes message = Bytes.wrap(stream.readExactly(length));
            driver.change(() -> {
                driver.requireOpen();
                session.receive(message, driver.host().eventLoop().epochMs());
                noteProgress(session);
            });
            driver.documents.refresh();
            established |= driver.read(session::isEstablished);
            if (established) {
                stream.timeout(Duration.ZERO);
            }
        }
        if (driver.read(session::refusal).isEmpty()) {
            // The sender is writing this side's refusal, which a reset would discard.
            stream.timeout(CALL_TIMEOUT);
            stream.readAll(Session.MESSAGE_BYTES_MAX);
        }
    }

    private void noteProgress(Session session) {
        confirmedMark = Math.max(confirmedMark, session.confirmedMark());
        if (replica.seat().isPresent()) {
            informant = null;
        } else if (session.refusal().equals(Optional.of(Refusal.REMOVED))) {
            informant = session.device();
        }
        if (session.confirmedMark() > 0) {
            stored.put(session.device(), session.storedMark());
        }
        if (session.refusal().equals(Optional.of(Refusal.FULL))) {
            driver.compactions.onNeighbourFull();
        }
        if (session.refusal().equals(Optional.of(Refusal.FULL)) && reportedFull.add(session.device())) {
            driver.report("exceeds the quota of " + SpaceDriver.peerOf(session.device())
                    + ", so that device lacks the latest changes; raise its quota");
        }
        if (session.isFull() && reportedFull.add(replica.identity().publicKey())) {
            driver.report("exceeds this device's quota, so it refuses further changes; give the JVM a larger heap"
                    + " (-Xmx), or raise a keeper's quota");
        }
    }

    private void send(Session session, Stream stream) {
        try {
            List<Bytes> next = new ArrayList<>(1);
            while (driver.await(() -> poll(session, next), NO_LIMIT) && !next.isEmpty()) {
                write(stream, next.removeFirst());
            }
            if (driver.hasEnded()) {
                stream.reset();
            } else {
                stream.closeWrite();
            }
        } catch (PeerException ended) {
            stream.reset();
        }
    }

    private boolean poll(Session session, List<Bytes> next) {
        if (driver.hasEnded()) {
            return false;
        }
        driver.flush();
        session.poll().ifPresent(next::add);
        return !next.isEmpty() || session.isFinished();
    }

    static void write(Stream stream, Bytes message) {
        stream.write(ByteBuffer.allocate(Integer.BYTES + message.length())
                .putInt(message.length())
                .put(message.backingArray())
                .array());
    }
}
