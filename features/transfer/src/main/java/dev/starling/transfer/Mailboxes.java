package dev.starling.transfer;

import dev.starling.config.AllowList;
import dev.starling.config.MailboxLimits;
import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.core.util.FairRate;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.FairShare;
import dev.starling.internal.host.serving.ServiceMonitor;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxInput;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxOutput;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxServer;
import dev.starling.peer.Peer;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.TextServer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A magic-wormhole mailbox server that runs on a peer. A WebSocket server, such as that of a seed, owns
 * the connections and passes their messages in. Waiting messages are persisted in the peer's store. This class is
 * thread-safe, and its methods do not block. Refusals are logged to the {@link System.Logger}
 * {@code dev.starling.mailbox} at the level DEBUG.
 */
public final class Mailboxes implements TextServer {
    /**
     * The delay before changes are persisted. A restart within it may lose the last messages, which Starling clients
     * detect and send again.
     */
    private static final long PERSIST_DELAY_NS = 200_000_000L;

    private static final String STORE_NAME = "mailboxes";

    private final ProtocolHost host;
    private final MailboxServer server;
    private final ProtocolStore protocolStore;
    private final MachineDriver<MailboxInput, MailboxOutput> driver;
    private final LinkLoop.Timer persistTimer;
    private final Map<Long, MailboxSession> sessions = new ConcurrentHashMap<>();
    private final ServiceMonitor monitor = new ServiceMonitor("mailbox");
    private volatile ServicePolicy policy = ServicePolicy.OPEN;
    private volatile int connectionsMax = Integer.MAX_VALUE;
    /** Guarded by its own monitor. */
    private final FairRate totalRate = new FairRate(() -> policy.totalBytesPerSecond(), 0);

    private MailboxLimits limits;
    private long numbers;
    private boolean changed;

    private Mailboxes(ProtocolHost host, MailboxLimits limits, String notice) {
        this.host = host;
        this.limits = limits;
        server = new MailboxServer(limits, notice);
        protocolStore = host.protocolStore(STORE_NAME);
        driver = MachineDriver.immediate(host.eventLoop(), server, this::tick, this::perform);
        persistTimer = host.eventLoop().timer(this::persist);
        host.eventLoop().execute(() -> restore(protocolStore.readBlob()));
        InternalProtocolStore.of(protocolStore)
                .onLateBlob((stored, merged) -> host.eventLoop().execute(() -> {
                    restore(stored);
                    persist();
                    merged.run();
                }));
    }

    private void restore(Bytes snapshot) {
        if (!server.restore(snapshot, host.eventLoop().nowNs())) {
            host.incrementCounter("mailboxes-unreadable");
        }
    }

    /**
     * Starts a mailbox server.
     *
     * @param peer the peer whose event loop and store the server uses
     * @param limits the server's limits
     * @param notice a message of the day for every client, or an empty string
     */
    public static Mailboxes on(Peer peer, MailboxLimits limits, String notice) {
        return new Mailboxes(ProtocolHost.of(peer), limits, notice);
    }

    /**
     * Replaces the limits and the policy. Clients that the new allow-list excludes are disconnected. Connections and
     * mailboxes beyond the new limits remain until they end.
     *
     * @param connections the maximum number of connected clients
     * @param policy the networks that may connect, and the rate limit for the messages of all clients together
     */
    public void configure(MailboxLimits limits, int connections, ServicePolicy policy) {
        this.policy = policy;
        connectionsMax = connections;
        host.eventLoop().execute(() -> {
            server.limits(limits);
            this.limits = limits;
            sessions.values().stream()
                    .filter(session -> !isAllowed(session.address))
                    .sorted(Comparator.comparingLong(session -> session.number))
                    .forEach(MailboxSession::revoke);
        });
    }

    /** Passes each refusal to a listener instead of logging it. The listener runs on any thread and must not block. */
    public void onRefusal(Consumer<? super Refusal> listener) {
        monitor.onRefusal(listener);
    }

    /**
     * Returns the counters {@code accepted}, {@code bytes} and {@code refused.REASON}, and the gauges
     * {@code connections}, {@code mailboxes} and {@code stored-bytes}. A missing name is zero. Call this on the host's
     * event loop.
     */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = monitor.counters();
        all.put("connections", (long) sessions.size());
        all.put("mailboxes", (long) server.mailboxes());
        all.put("stored-bytes", server.bytes());
        return all;
    }

    /**
     * Lets a transport refuse a client before its handshake. A refusal is counted and reported.
     *
     * @return {@link Refusal#NOT_ALLOWED}, {@link Refusal#FULL}, or empty if the client may enter
     */
    public Optional<String> checkAdmission(IpAddress address) {
        return screen(Optional.of(address));
    }

    private Optional<String> screen(Optional<IpAddress> address) {
        if (isAllowed(address)
                && (sessions.size() < connectionsMax || victimFor(address).isPresent())) {
            return Optional.empty();
        }
        if (isAllowed(address)) {
            reportConnections("refused a mailbox client");
        }
        String reason = isAllowed(address) ? Refusal.FULL : Refusal.NOT_ALLOWED;
        monitor.refused("connection", reason, address, Optional.empty());
        return Optional.of(reason);
    }

    /** Returns the newest client of the address that has the most, if a full server owes room to a client at this address. */
    private Optional<MailboxSession> victimFor(Optional<IpAddress> address) {
        return FairShare.victim(
                List.copyOf(sessions.values()),
                session -> FairShare.holder(session.address),
                FairShare.holder(address),
                Comparator.comparingLong(session -> -session.number));
    }

    private void reportConnections(String effect) {
        InternalHost.of(host)
                .reached(new Limit(
                        "mailbox-connections",
                        effect,
                        connectionsMax == Integer.MAX_VALUE
                                ? "that of the server's transport"
                                : connectionsMax + " connections",
                        SettingHint.MAILBOX_CONNECTIONS.after(
                                "run another server, or raise the limit if it is below its maximum")));
    }

    private void reportStorage() {
        boolean tooMany = server.mailboxes() >= limits.mailboxes();
        InternalHost.of(host)
                .reached(
                        tooMany
                                ? new Limit(
                                        "mailboxes",
                                        "refused to open a mailbox",
                                        limits.mailboxes() + " mailboxes",
                                        SettingHint.MAILBOXES.after("raise the limit"))
                                : new Limit(
                                        "mailbox-storage",
                                        "refused to store a mailbox message",
                                        limits.bytes() + " bytes in all mailboxes, and " + limits.mailboxBytes()
                                                + " in one",
                                        SettingHint.MAILBOX_STORAGE.after(
                                                "run another server, or raise the limit if it is below its maximum")));
    }

    private boolean isAllowed(Optional<IpAddress> address) {
        AllowList allowed = policy.allowed();
        return address.map(allowed::allows).orElse(allowed.isOpen());
    }

    /** Counts and reports a connection that the transport has closed because of its own connection limit. */
    public void reportOverload() {
        reportConnections("refused a mailbox client");
        monitor.refused("connection", Refusal.FULL, Optional.empty(), Optional.empty());
    }

    /** Adds a client whose address is unknown. It is dismissed if the server has an allow-list. */
    @Override
    public ClientSession accept(ClientConnection visitor) {
        return enter(visitor, Optional.empty());
    }

    /** Adds a client. It is dismissed if the allow-list excludes its address or the server is full. */
    @Override
    public ClientSession accept(ClientConnection visitor, IpAddress address) {
        return enter(visitor, Optional.of(address));
    }

    private ClientSession enter(ClientConnection visitor, Optional<IpAddress> address) {
        MailboxSession entered = new MailboxSession(visitor, address);
        host.eventLoop().execute(entered::begin);
        return entered;
    }

    private final class MailboxSession implements ClientSession {
        private final ClientConnection visitor;
        private final Optional<IpAddress> address;
        private final FairRate.Flow share;
        private long number;

        MailboxSession(ClientConnection visitor, Optional<IpAddress> address) {
            this.visitor = visitor;
            this.address = address;
            synchronized (totalRate) {
                share = totalRate.newFlow();
            }
        }

        @Override
        public Duration throttleDelay(int bytes) {
            monitor.add("bytes", bytes);
            long nowNs = host.eventLoop().nowNs();
            synchronized (totalRate) {
                share.charge(bytes, nowNs);
                return Duration.ofNanos(share.delayNs(nowNs));
            }
        }

        void begin() {
            number = numbers++;
            Optional<String> refusal = screen(address);
            if (refusal.isPresent()) {
                visitor.disconnect("this server refuses the connection: " + refusal.get());
                return;
            }
            if (sessions.size() >= connectionsMax) {
                victimFor(address).ifPresent(MailboxSession::evict);
            }
            sessions.put(number, this);
            monitor.add("accepted", 1);
            driver.feed(new MailboxInput.Joined(number));
        }

        private void evict() {
            reportConnections("disconnected a mailbox client for a new one");
            monitor.refused("connection", Refusal.QUOTA, address, Optional.empty());
            visitor.disconnect("this server is full, and your address has the most connections");
            end();
        }

        void revoke() {
            monitor.refused("connection", Refusal.REVOKED, address, Optional.empty());
            visitor.disconnect("this server no longer allows your address");
            end();
        }

        private void end() {
            sessions.remove(number);
            driver.feed(new MailboxInput.Left(number));
        }

        @Override
        public void received(String text) {
            host.eventLoop().execute(() -> {
                long before = server.refusals();
                driver.feed(new MailboxInput.Said(number, text));
                if (server.refusals() > before) {
                    reportStorage();
                    monitor.refused("message", Refusal.FULL, address, Optional.empty());
                }
            });
        }

        @Override
        public void disconnected() {
            host.eventLoop().execute(this::end);
        }
    }

    // ---- on the host's event loop

    private void tick() {
        driver.feed(new MailboxInput.Tick());
    }

    private void perform(MailboxOutput output) {
        switch (output) {
            case MailboxOutput.Send(long number, String text) -> {
                MailboxSession session = sessions.get(number);
                if (session != null) {
                    session.visitor.send(text);
                }
            }
            case MailboxOutput.Dismiss(long number, String reason) -> {
                MailboxSession session = sessions.get(number);
                if (session != null) {
                    session.visitor.disconnect(reason);
                }
            }
            case MailboxOutput.Changed change -> {
                if (!changed) {
                    changed = true;
                    persistTimer.at(host.eventLoop().nowNs() + PERSIST_DELAY_NS);
                }
            }
        }
    }

    private void persist() {
        changed = false;
        persistTimer.at(Env.NEVER);
        protocolStore.writeBlob(server.snapshot());
    }
}
