package dev.starling.transfer;

import dev.starling.config.AllowList;
import dev.starling.config.ImmutableSettings;
import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.core.util.FairRate;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.listen.DualStackListener;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.serving.FairShare;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.ServiceMonitor;
import dev.starling.internal.host.serving.Throttle;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.transfer.wormhole.transit.RelayDesk;
import dev.starling.internal.transfer.wormhole.transit.TransitKeys;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transit relay for magic-wormhole transfers that have no direct connection. It forwards encrypted bytes between two
 * clients that present the same token, and never dials. This class is thread-safe. Events are logged to the
 * {@link System.Logger} {@code dev.starling.transit} at the level DEBUG.
 */
public final class TransitRelay implements AutoCloseable {
    /** The limits of a relay. */
    public static final class Settings extends ImmutableSettings<Settings> {
        /** Allows 2,000 connections from any address, without rate limits. */
        public static final Settings DEFAULT = new Settings();

        private int connections = 2_000;
        private long bytesPerSecond = 0;
        private ServicePolicy policy = ServicePolicy.OPEN;

        private Settings() {}

        /** Returns the maximum number of connections; a transfer needs two. */
        public int connections() {
            return connections;
        }

        /** Returns a copy with another value for {@link #connections()}. */
        public Settings connections(int value) {
            return with(copy -> copy.connections = value);
        }

        /**
         * Returns the rate limit for each side of a pair, with a burst of one second's worth; 0 or less for no limit.
         */
        public long bytesPerSecond() {
            return bytesPerSecond;
        }

        /** Returns a copy with another value for {@link #bytesPerSecond()}. */
        public Settings bytesPerSecond(long value) {
            return with(copy -> copy.bytesPerSecond = value);
        }

        /** Returns the networks that may connect, and the rate limit for all pairs together. */
        public ServicePolicy policy() {
            return policy;
        }

        /** Returns a copy with another value for {@link #policy()}. */
        public Settings policy(ServicePolicy value) {
            return with(copy -> copy.policy = value);
        }
    }

    private static final long WAITING_NS_MAX = 900_000_000_000L;
    private static final int UNSENT_MAX = 1 << 20;
    private static final int UNSENT_MAX_IF_SCARCE = 32 << 10;
    /** The time in which the last data of a failed client can reach its partner, before the reset discards it. */
    private static final long RESET_DELAY_NS = 1_000_000_000L;

    /** The same for a partner that has a backlog. The time restarts whenever its socket accepts data. */
    private static final long DRAIN_IDLE_NS = 30_000_000_000L;

    /** The time after which unsent data shows that the partner reads slowly, and is not merely on its way to the socket. */
    private static final long BACKLOG_CHECK_NS = RESET_DELAY_NS / 4;

    private final ProtocolHost host;
    private final ByteBudget memory;
    private volatile Settings settings;
    private final ServiceMonitor monitor = new ServiceMonitor("transit");
    private final FairRate totalRate;
    private final Listening listening;
    private final Map<Long, Client> ends = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    /** Guarded by its own monitor. */
    private final RelayDesk matcher = new RelayDesk();

    private TransitRelay(ProtocolHost host, Multiaddr address, Settings initial) {
        this.host = host;
        settings = initial;
        memory = InternalHost.of(host).budgets().get(HeapBudgets.Use.BACKLOGS);
        totalRate = new FairRate(() -> settings.policy().totalBytesPerSecond(), 0);
        listening = DualStackListener.open(address, at -> host.listenRaw(at, this::accepted));
    }

    /**
     * Starts a relay.
     *
     * @param peer the peer whose event loops the relay uses
     * @param address a TCP address, such as {@code /ip4/0.0.0.0/tcp/4001}
     * @param bytesPerSecond the rate limit for each side of a pair
     * @throws dev.starling.peer.PeerException with {@code CANNOT_BIND} if the address cannot be bound
     */
    public static TransitRelay on(Peer peer, Multiaddr address, long bytesPerSecond) {
        return on(peer, address, Settings.DEFAULT.bytesPerSecond(bytesPerSecond));
    }

    /** Starts a relay like {@link #on(Peer, Multiaddr, long)}, with an allow-list and total limits. */
    public static TransitRelay on(Peer peer, Multiaddr address, Settings settings) {
        return new TransitRelay(ProtocolHost.of(peer), address, settings);
    }

    /**
     * Replaces the settings, without blocking. Clients that the new allow-list excludes are disconnected. Connections
     * beyond the new limit remain until they end.
     */
    public void configure(Settings settings) {
        this.settings = settings;
        for (Client end : ends.values()) {
            if (!isAllowed(end)) {
                refuse(end, Refusal.REVOKED);
            }
        }
    }

    /** Passes each refusal to a listener instead of logging it. The listener runs on any thread and must not block. */
    public void onRefusal(Consumer<? super Refusal> listener) {
        monitor.onRefusal(listener);
    }

    /**
     * Returns the counters {@code pairs}, {@code bytes} and {@code refused.REASON}, and the gauge {@code connections}.
     * A missing name is zero.
     */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = monitor.counters();
        all.put("connections", (long) ends.size());
        return all;
    }

    /** Returns the addresses on which the relay listens. */
    public List<Multiaddr> addresses() {
        return listening.addresses();
    }

    private LinkHandler accepted(Link link) {
        Client end = new Client(numbers.incrementAndGet(), link);
        // The client is registered before the checks, so that neither another event loop nor configure() can miss it.
        ends.put(end.number, end);
        if (!isAllowed(end)) {
            refuse(end, Refusal.NOT_ALLOWED);
        } else if (InternalHost.of(host).inFlight().isDraining()) {
            host.incrementCounter("drain-refused");
            refuse(end, Refusal.FULL);
        } else if (ends.size() > settings.connections() && !makeRoom(end)) {
            host.incrementCounter("transit-relay-full");
            refuse(end, Refusal.FULL);
        } else {
            end.begin();
        }
        return end;
    }

    /** Evicts a client of the address that has the most, one without a partner if possible, and returns whether there was one. */
    private boolean makeRoom(Client newcomer) {
        Optional<Client> victim = FairShare.victim(
                ends.values().stream().filter(end -> !end.equals(newcomer)).toList(),
                end -> FairShare.holder(end.address),
                FairShare.holder(newcomer.address),
                Comparator.comparing((Client end) -> end.other != null).thenComparingLong(end -> -end.number));
        InternalHost.of(host)
                .reached(new Limit(
                        "transit-connections",
                        victim.isPresent()
                                ? "closed a transit connection for a new one"
                                : "refused a transit connection",
                        settings.connections() + " connections",
                        SettingHint.TRANSIT_CONNECTIONS.after("raise the limit")));
        victim.ifPresent(end -> refuse(end, Refusal.QUOTA));
        return victim.isPresent();
    }

    private int unsentMax() {
        return memory.isScarce() ? UNSENT_MAX_IF_SCARCE : UNSENT_MAX;
    }

    private boolean isAllowed(Client end) {
        AllowList allowed = settings.policy().allowed();
        return end.address.map(allowed::allows).orElse(allowed.isOpen());
    }

    private void refuse(Client end, String reason) {
        if (ends.remove(end.number) != null) {
            end.refused = true;
            monitor.refused("connection", reason, end.address, Optional.empty());
            end.link.loop().execute(end.link::abort);
        }
    }

    private void perform(RelayDesk.Answer answer) {
        switch (answer) {
            case RelayDesk.Answer.Refuse(long connection, String line) -> {
                host.incrementCounter("transit-relay-refused");
                Optional<IpAddress> address =
                        Optional.ofNullable(ends.get(connection)).flatMap(end -> end.address);
                monitor.refused("handshake", Refusal.MALFORMED, address, Optional.empty());
                sendLine(connection, line, true);
            }
            case RelayDesk.Answer.Spare(long connection) -> sendLine(connection, "", true);
            case RelayDesk.Answer.Join(long first, long second) -> {
                Client one = ends.get(first);
                Client other = ends.get(second);
                if (one != null && other != null) {
                    host.incrementCounter("transit-relay-pairs");
                    monitor.add("pairs", 1);
                    monitor.debug(() -> "joined " + one.link.remoteAddress() + " and " + other.link.remoteAddress());
                    one.other = other;
                    other.other = one;
                    track(one, other);
                    sendLine(first, TransitKeys.RELAYED, false);
                    sendLine(second, TransitKeys.RELAYED, false);
                } else {
                    sendLine(first, "", true);
                    sendLine(second, "", true);
                }
            }
        }
    }

    /** Makes a drain wait for a pair until both of its connections have closed. */
    private void track(Client one, Client other) {
        InFlight inFlight = InternalHost.of(host).inFlight();
        one.work = inFlight.begin(new CutOff("transit", Optional.empty(), false), () -> {
            one.link.loop().execute(one.link::abort);
            other.link.loop().execute(other.link::abort);
        });
        other.work = inFlight.hold();
        // A connection may have closed on its own event loop in the meantime.
        Stream.of(one, other).filter(end -> !ends.containsKey(end.number)).forEach(Client::endWork);
    }

    private void sendLine(long connection, String line, boolean last) {
        Client end = ends.get(connection);
        if (end != null) {
            end.write(ByteBuffer.wrap(RelayDesk.bytes(line)), last);
        }
    }

    /** One client connection. Its fields belong to its event loop unless they are marked otherwise. */
    private final class Client implements LinkHandler {
        final long number;
        private final Link link;
        private final Optional<IpAddress> address;
        private volatile boolean refused;
        private final LinkLoop.Timer timer;
        /** The paired connection. Both event loops read it. */
        private volatile @Nullable Client other;

        private volatile InFlight.@Nullable Work work;

        private final AtomicLong unsent = new AtomicLong();
        private final ByteBudget.Backlog backlog;
        /** What it holds already counts as unsent data of the partner. */
        private final Throttle throttle;

        private volatile boolean full;
        private boolean joined;
        private volatile boolean finished;
        private boolean closed;
        private LinkLoop.@Nullable Timer reset;
        /** Whether this client still had a backlog some time after its partner failed. */
        private boolean slowReader;

        Client(long number, Link link) {
            this.number = number;
            this.link = link;
            address = link.remoteAddress().endpoint().map(Endpoint::ip);
            timer = link.loop().timer(this::endWait);
            throttle = new Throttle(
                    link.loop(),
                    new FairRate(() -> settings.bytesPerSecond(), 0),
                    totalRate,
                    this::forward,
                    this::updateReading);
            backlog = memory.backlog(() -> link.loop().execute(() -> {
                InternalHost.of(host)
                        .reached(MemoryLimits.of(
                                "unread-data", "closed a transit connection whose reader had stalled", memory));
                refuse(this, Refusal.FULL);
            }));
        }

        void begin() {
            link.loop().execute(() -> timer.at(link.loop().nowNs() + WAITING_NS_MAX));
        }

        void endWork() {
            InFlight.Work present = work;
            if (present != null) {
                present.close();
            }
        }

        private void endWait() {
            if (other == null) {
                link.abort();
            }
        }

        /** Writes to this connection, from any thread. */
        void write(ByteBuffer data, boolean last) {
            unsent.addAndGet(data.remaining());
            writeCounted(data, last);
        }

        /** Writes data that {@link #unsent} already includes. */
        private void writeCounted(ByteBuffer data, boolean last) {
            link.loop().execute(() -> {
                backlog.update(unsent.get());
                link.write(data);
                link.flush();
                if (last) {
                    link.finish();
                }
            });
        }

        @Override
        public void received(ByteBuffer data) {
            if (refused) {
                data.position(data.limit());
                return;
            }
            if (!joined) {
                // The pairing thread queues "ok" for both clients before it releases the lock, so no data can overtake
                // it.
                synchronized (matcher) {
                    if (other == null) {
                        matcher.received(number, data).forEach(TransitRelay.this::perform);
                        return;
                    }
                }
                joined = true;
            }
            Client to = Objects.requireNonNull(other);
            int count = data.remaining();
            if (to.unsent.addAndGet(count) > unsentMax()) {
                // The partner clears the flag when it has sent enough, at the latest after these bytes.
                full = true;
                updateReading();
            }
            throttle.add(ByteBuffer.allocate(count).put(data).flip());
        }

        private void forward(ByteBuffer part) {
            monitor.add("bytes", part.remaining());
            Objects.requireNonNull(other).writeCounted(part, false);
        }

        private void updateReading() {
            link.reading(!full && !throttle.isPaused());
        }

        @Override
        public void pause() {}

        @Override
        public void sent(int count) {
            Client from = other;
            long left = unsent.addAndGet(-count);
            backlog.update(left);
            postponeReset();
            if (from != null && from.full && left < unsentMax() / 2) {
                from.link.loop().execute(() -> {
                    from.full = false;
                    from.updateReading();
                });
            }
        }

        private void drainAndReset() {
            reset = link.loop().timer(link::abort);
            postponeReset();
            LinkLoop.Timer check = link.loop().timer(() -> {
                slowReader = unsent.get() > 0;
                postponeReset();
            });
            check.at(link.loop().nowNs() + BACKLOG_CHECK_NS);
        }

        private void postponeReset() {
            if (reset != null) {
                reset.at(closed ? Env.NEVER : link.loop().nowNs() + (slowReader ? DRAIN_IDLE_NS : RESET_DELAY_NS));
            }
        }

        @Override
        public void ended() {
            finished = true;
            Client to = other;
            if (to != null) {
                to.write(ByteBuffer.allocate(0), true);
            } else {
                link.finish();
            }
        }

        @Override
        public void closed(String code, String reason) {
            timer.at(Env.NEVER);
            closed = true;
            postponeReset();
            ends.remove(number);
            endWork();
            backlog.close();
            throttle.close();
            Client to = other;
            if (to == null) {
                synchronized (matcher) {
                    matcher.left(number);
                }
            } else if (!finished || !to.finished) {
                // Even after a half-close, a partner that can still send must learn that nobody reads.
                to.link.loop().execute(to::drainAndReset);
            }
        }
    }

    @Override
    public void close() {
        listening.close();
        ends.values().forEach(end -> end.link.loop().execute(end.link::abort));
    }
}
