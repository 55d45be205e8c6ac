package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.identity.PublicKey;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.crypto.ConnectionKeys;
import dev.starling.internal.quic.recovery.ReceivedPackets;
import dev.starling.internal.quic.recovery.Recovery;
import dev.starling.internal.quic.stream.ChunkPool;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.internal.quic.stream.Streams;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link QuicEndpoint}: the application's interface to it, and its life cycle (RFC 9000 §10). */
public final class QuicConnection {
    public enum State {
        HANDSHAKING,
        OPEN,
        CLOSING,
        DRAINING,
        CLOSED
    }

    /** A snapshot of a connection's sending state. */
    public record Statistics(
            long rttNs,
            long minRttNs,
            long windowBytes,
            long bytesInFlight,
            int datagramBytes,
            long sentPackets,
            long lostPackets,
            long keyUpdates) {}

    /** Further discarded connections skip their closing period. Stateless resets then answer their late packets. */
    private static final int DISCARDED_MAX = 256;

    private static final long NOT_HELD = Long.MIN_VALUE;
    private static final int UNBATCHED_DATAGRAMS = 100;
    private static final int BATCHES_PER_RTT = 8;
    private static final long BATCH_NS_MAX = 2 * MS;
    private static final long TRIM_AFTER_NS = SECOND;
    private static final long UNVALIDATED_PROBE_TIMEOUT_NS_MIN = SECOND;

    /** The closing period is three probe timeouts, which a remote peer could stretch far beyond this. */
    private static final long CLOSING_NS_MAX = 10 * SECOND;

    final QuicEndpoint endpoint;
    final boolean client;
    final Scheduler.Entry entry;
    public final HandshakeIds ids;
    public final ConnectionKeys keys;
    public final Recovery recovery;
    public final Streams streams;
    final Datagrams datagrams = new Datagrams();
    public final LocalIds localIds;
    final RemoteIds remoteIds;
    public final Paths paths;
    final IdleTimer idle;
    final PacketSender sender;
    public final Handshake handshake;
    final ChunkPool.Account sendMemory;
    final @Nullable Qlog qlog;

    private final ChunkPool.Account receiveMemory;
    private final PacketReceiver receiver;
    private final ReceivedPackets[] received = {new ReceivedPackets(), new ReceivedPackets(), new ReceivedPackets()};
    private final Endpoint firstAddress;
    private State state = State.HANDSHAKING;
    private @Nullable PublicKey remoteKey;
    private @Nullable Closure closure;
    private boolean remoteStarling;
    private boolean changed;
    private long holdUntilNs = NOT_HELD;
    private long lastTurnNs;
    private long receivedDatagrams;

    /** The end of the handshake's time, or of the closing or draining period. */
    private long stateEndNs;

    private boolean handshakeProlonged;
    private long datagramsWhileClosing;
    private boolean closePending;
    private boolean discarded;
    private long discardedUnsentBytes;

    QuicConnection(QuicEndpoint endpoint, Endpoint remote, HandshakeSetup setup, HandshakeIds ids, Env<?> env) {
        QuicConfig config = endpoint.config;
        this.endpoint = endpoint;
        this.ids = ids;
        client = setup.initiator();
        firstAddress = remote;
        stateEndNs = env.nowNs() + config.handshakes.timeoutNs();
        Qlog.Sink sink = endpoint.driver.qlog(ids.originalId, client);
        qlog = sink == null ? null : new Qlog(sink, ids.originalId, client, remote, env);
        entry = endpoint.scheduler.register(this);
        keys = new ConnectionKeys(config.aead);
        keys.installInitial(ids.initialId(), client);
        recovery = new Recovery(client, new RecoveryEvents(), env.nowNs());
        sendMemory = endpoint.budget.sendPool.openAccount();
        receiveMemory = endpoint.budget.receivePool.openAccount();
        streams = new Streams(client, config.streams, sendMemory, receiveMemory, this::wake);
        localIds = new LocalIds(this, env.random());
        remoteIds = new RemoteIds(this, ids.destinationId());
        paths = new Paths(this, new Path(remote, remoteIds.first, client || ids.isRetried()));
        idle = new IdleTimer(config, client, env.nowNs());
        sender = new PacketSender(this);
        receiver = new PacketReceiver(this);
        handshake = new Handshake(this, setup, env);
    }

    // ---- the application

    public State state() {
        return state;
    }

    /** Returns the authenticated identity key, or null unless the handshake has been completed. */
    public @Nullable PublicKey remoteKey() {
        return remoteKey;
    }

    /** Returns why the connection has ended, or null. Received data stays readable until the state is {@code CLOSED}. */
    public @Nullable Closure closure() {
        return closure;
    }

    /** Returns whether the remote peer's transport parameters are those of Starling. */
    public boolean isRemoteStarling() {
        return remoteStarling;
    }

    /** Returns whether senders should keep their buffers small. */
    public boolean isMemoryScarce() {
        return sendMemory.isScarce();
    }

    /** Sends nothing but CONNECTION_CLOSE until a time, or until {@link #resume}. */
    public void holdUntil(long timeNs) {
        holdUntilNs = timeNs;
    }

    public void resume() {
        holdUntilNs = NOT_HELD;
        wake();
    }

    public Endpoint remoteAddress() {
        return paths.active.address;
    }

    /** Returns the local address that the remote peer has dialed, or null if this is a client or the driver has not reported it. */
    public @Nullable IpAddress dialedAddress() {
        return paths.active.local;
    }

    /** Opens a stream. Returns null if the connection is not open, the remote peer allows no more, or {@code outboundMax} are open. */
    public @Nullable QuicStream openStream(int outboundMax) {
        return state == State.OPEN ? streams.open(outboundMax) : null;
    }

    /** Returns the next stream that is new, has become readable or writable, or has ended in one direction; or null. */
    public @Nullable QuicStream pollStream() {
        return streams.pollChanged();
    }

    /** Returns the number of written bytes that have not been sent. */
    public long unsentBytes() {
        return streams.unsentBytes() + discardedUnsentBytes;
    }

    /** Returns whether stream data waits for the congestion controller, and not for the remote peer's reader. */
    public boolean hasSendableData() {
        return streams.hasSendableData();
    }

    /** Returns the number of written bytes that have been sent at least once. */
    public long sentBytes() {
        return streams.sentBytes();
    }

    public long unacknowledgedBytes() {
        return streams.unacknowledgedBytes();
    }

    /** Returns whether the remote peer has acknowledged the data and the FIN of every finished stream. */
    public boolean isDelivered() {
        return streams.isDelivered();
    }

    /** Returns the largest size for {@link #sendDatagram}, which is negative if the remote peer accepts no datagrams. */
    public int datagramBytesMax() {
        return datagrams.bytesMax;
    }

    /** Queues an unreliable datagram. Returns false if it is too large, the queue is full, or the connection is not open. */
    public boolean sendDatagram(Bytes data) {
        wake();
        return state == State.OPEN && datagrams.offer(data);
    }

    public int unsentDatagrams() {
        return datagrams.unsent();
    }

    public @Nullable Bytes pollDatagram() {
        return datagrams.poll();
    }

    /** Makes the endpoint report this connection to the driver again. */
    public void reportAgain() {
        changed = true;
        wake();
    }

    /** Sends a PING frame. */
    public void ping() {
        sender.pingPending = true;
        wake();
    }

    /**
     * Moves a client to a new connection ID and a new congestion state, because its local address changes (RFC 9000 §9.2).
     *
     * @return false if the handshake is not confirmed, the server forbids migration, or it has provided no spare ID
     */
    public boolean migrate() {
        wake();
        return client && state == State.OPEN && handshake.isConfirmed() && paths.migrateLocally();
    }

    /** Closes the connection at once with an application's error code. Unacknowledged data may be lost. */
    public void close(long code) {
        end(new Closure(Closure.Cause.LOCAL_APPLICATION, WireWriter.requireVarint(code), "closed by this side"));
    }

    /** Closes the connection unless it has ended, and releases its data, because the application will not use it again. */
    public void discard() {
        close(0);
        releaseMemory();
        if (!discarded) {
            discarded = true;
            endpoint.budget.discarded++;
        }
    }

    /** Returns the number of UDP datagrams that have carried a new, authentic packet. */
    public long receivedDatagrams() {
        return receivedDatagrams;
    }

    public Statistics statistics() {
        return new Statistics(
                recovery.smoothedRttNs(),
                recovery.minRttNs(),
                recovery.windowBytes(),
                recovery.bytesInFlight(),
                recovery.datagramBytes(),
                recovery.sentPackets(),
                recovery.lostPackets(),
                keys.updates());
    }

    // ---- the components

    public ReceivedPackets received(Space space) {
        return received[space.ordinal()];
    }

    void wake() {
        endpoint.scheduler.wake(entry);
    }

    void onParameters(TransportParameters remote) throws TransportException {
        ids.authenticate(remote, client);
        remoteStarling = remote.isStarling();
        recovery.onParameters(
                remote,
                endpoint.driver.forbidsFragmentation() ? endpoint.config.datagramBytesMax : QuicConfig.SEND_BYTES_MIN);
        streams.onParameters(remote);
        datagrams.onParameters(remote);
        localIds.onParameters(remote);
        remoteIds.onParameters(remote);
        paths.onParameters(remote);
        idle.onParameters(remote);
    }

    void onHandshakeComplete(PublicKey key) {
        remoteKey = key;
        state = State.OPEN;
        stateEndNs = Env.NEVER;
        if (!client) {
            endpoint.acceptor.onHandshakeEnded(firstAddress);
        }
    }

    void fail(TransportException error) {
        endpoint.driver.count(QuicCounter.CONNECTION_ERRORS);
        end(Closure.of(error));
    }

    void end(Closure why) {
        State next = switch (why.cause()) {
            case LOCAL_APPLICATION, LOCAL_ERROR -> State.CLOSING;
            case REMOTE_APPLICATION, REMOTE_ERROR, STATELESS_RESET -> State.DRAINING;
            case IDLE_TIMEOUT, HANDSHAKE_TIMEOUT, NO_COMMON_VERSION -> State.CLOSED;
        };
        if (closure == null) {
            closure = why;
            stateEndNs = Env.NEVER;
        }
        if (next.compareTo(state) > 0) {
            state = next;
            closePending = next == State.CLOSING;
            changed = true;
            wake();
        }
    }

    // ---- the endpoint

    /** Handles the datagram whose first header the endpoint has parsed, and returns whether it had an authentic packet. */
    boolean receive(Endpoint from, int end, Env<?> env) {
        if (qlog != null) {
            qlog.at(env.nowNs());
        }
        Path path = paths.find(from);
        if (path != null) {
            path.onReceived(end - endpoint.header.start);
        }
        // More data usually follows a full datagram. After the first round trips, one turn and one ACK frame serve all
        // of it (RFC 9000 §13.2.2).
        boolean bulk =
                receivedDatagrams > UNBATCHED_DATAGRAMS && end - endpoint.header.start >= QuicConfig.SEND_BYTES_MIN;
        if (bulk && paths.active.equals(path)) {
            endpoint.scheduler.wakeBy(
                    entry, env.nowNs() + Math.min(BATCH_NS_MAX, recovery.minRttNs() / BATCHES_PER_RTT));
        } else {
            wake();
        }
        if (closure != null) {
            // Responses become exponentially rarer, so that two closing endpoints fall silent.
            closePending |= state == State.CLOSING && path != null && Long.bitCount(++datagramsWhileClosing) == 1;
            return false;
        }
        try {
            boolean authentic = receiver.receive(from, end, env);
            changed |= authentic;
            receivedDatagrams += authentic ? 1 : 0;
            return authentic;
        } catch (TransportException error) {
            fail(error);
            return true;
        } catch (RuntimeException bug) {
            onBug(bug);
            return true;
        }
    }

    /** Runs the timers, reports to the driver and sends. Returns whether more work remains. */
    boolean takeTurn(Env<?> env) {
        try {
            return advance(env);
        } catch (RuntimeException bug) {
            onBug(bug);
            return true;
        }
    }

    private void onBug(RuntimeException bug) {
        endpoint.batch.clear();
        if (closure == null) {
            fail(TransportError.INTERNAL_ERROR.exception("an internal error occurred: " + bug));
        } else {
            closePending = false;
            changed = false;
        }
        endpoint.driver.threw(bug);
    }

    private boolean advance(Env<?> env) {
        if (qlog != null) {
            qlog.at(env.nowNs());
        }
        runTimers(env.nowNs());
        if (changed) {
            changed = false;
            if (client || remoteKey != null) {
                endpoint.driver.changed(this);
            }
        }
        boolean more = false;
        if (closure != null) {
            boolean crowded = discarded && endpoint.budget.discarded > DISCARDED_MAX;
            long periodNs = crowded ? 0 : Math.min(3 * expiryProbeTimeoutNs(), CLOSING_NS_MAX);
            stateEndNs = Math.min(stateEndNs, env.nowNs() + periodNs);
            closePending = closePending && !sender.sendClose(env);
        } else if (env.nowNs() >= holdUntilNs) {
            holdUntilNs = NOT_HELD;
            long queued = streams.unsentBytes() + datagrams.unsent();
            more = sender.sendBurst(env);
            changed |= streams.unsentBytes() + datagrams.unsent() < queued;
            sendMemory.setOverhead(recovery.memoryBytes() + streams.overheadBytes());
        }
        endpoint.batch.flush();
        if (qlog != null) {
            qlog.update(this);
        }
        return more || changed;
    }

    private void runTimers(long nowNs) {
        if (closure != null) {
            if (nowNs >= stateEndNs) {
                state = State.CLOSED;
                changed = true;
            }
        } else if (nowNs >= stateEndNs && !prolongHandshake(nowNs)) {
            end(new Closure(Closure.Cause.HANDSHAKE_TIMEOUT, 0, "the handshake timed out"));
        } else if (nowNs >= idle.timeoutAtNs(expiryProbeTimeoutNs())) {
            end(new Closure(Closure.Cause.IDLE_TIMEOUT, 0, "no packet arrived within the idle timeout"));
        } else if (recovery.isPathTooSmall()) {
            fail(TransportError.NO_VIABLE_PATH.exception("the path carries no packets of the base size"));
        } else if (holdUntilNs == NOT_HELD) {
            if (nowNs - lastTurnNs > TRIM_AFTER_NS || recovery.hasUnusedRecordsSince(nowNs - TRIM_AFTER_NS)) {
                recovery.trim();
            }
            lastTurnNs = nowNs;
            sender.pingPending |= idle.pollKeepAlive(nowNs);
            paths.onTime(nowNs);
            recovery.onTime(paths.active.isBlocked(), keys.has(Space.HANDSHAKE), nowNs);
            try {
                keys.maintain(
                        handshake.isConfirmed(),
                        recovery.largestAcked(Space.APPLICATION),
                        recovery.probeTimeoutNs(),
                        nowNs);
            } catch (TransportException exhausted) {
                fail(exhausted);
            }
        }
    }

    /**
     * A client uses its connection before the server has its last flight. That connection should survive the same outages as any other, so
     * a server with spare slots waits for up to an idle timeout more.
     */
    private boolean prolongHandshake(long nowNs) {
        if (client || handshakeProlonged || !endpoint.acceptor.hasSpareSlots(firstAddress)) {
            return false;
        }
        handshakeProlonged = true;
        stateEndNs = nowNs + endpoint.config.idleTimeoutNs;
        return true;
    }

    /**
     * Returns the probe timeout for the idle timeout and the closing period. A client with a spoofed address can forge a tiny RTT sample.
     * Without a minimum, its handshakes would expire too soon to reach the threshold for Retry.
     */
    private long expiryProbeTimeoutNs() {
        boolean unvalidated = remoteKey == null && !paths.active.validated;
        return Math.max(recovery.probeTimeoutNs(), unvalidated ? UNVALIDATED_PROBE_TIMEOUT_NS_MIN : 0);
    }

    long deadlineNs() {
        if (closure != null) {
            return stateEndNs;
        }
        if (holdUntilNs != NOT_HELD) {
            return holdUntilNs;
        }
        boolean blocked = paths.active.isBlocked();
        long nextNs = Math.min(stateEndNs, idle.deadlineNs(expiryProbeTimeoutNs()));
        nextNs = Math.min(nextNs, Math.min(paths.deadlineNs(), recovery.deadlineNs(blocked)));
        return blocked ? nextNs : Math.min(nextNs, received(Space.APPLICATION).deadlineNs());
    }

    long memoryBytes() {
        return sendMemory.bytes() + receiveMemory.bytes();
    }

    void evict() {
        endpoint.driver.count(QuicCounter.EVICTIONS);
        fail(TransportError.INTERNAL_ERROR.exception(
                "QUIC's memory budget is used up, and this connection held the most"));
        releaseMemory();
    }

    private void releaseMemory() {
        discardedUnsentBytes += streams.unsentBytes();
        datagrams.clear();
        streams.discard();
        handshake.discardData();
        Space.ALL.forEach(recovery::discard);
        sendMemory.setOverhead(0);
        endpoint.budget.holders.remove(this);
    }

    /** Returns everything that the connection holds of its endpoint. */
    void release() {
        endpoint.budget.discarded -= discarded ? 1 : 0;
        releaseMemory();
        Space.ALL.forEach(keys::discard);
        localIds.release();
        remoteIds.release();
        if (qlog != null) {
            qlog.close();
        }
        if (!client) {
            endpoint.routes.removeInitialId(firstAddress, ids.initialId());
            if (remoteKey == null) {
                endpoint.driver.count(QuicCounter.HANDSHAKES_REFUSED);
                endpoint.acceptor.onHandshakeEnded(firstAddress);
            }
        }
    }

    private final class RecoveryEvents implements Recovery.Listener {
        @Override
        public void onPacketLost(Space space, long number) {
            if (qlog != null) {
                qlog.lost(space, number);
            }
        }

        @Override
        public void onProbeTimeout() {
            if (qlog != null) {
                qlog.probeTimeout();
            }
            endpoint.driver.count(QuicCounter.PROBE_TIMEOUTS);
            // While all packets vanish, nothing else makes the driver read the statistics again.
            changed = true;
        }

        @Override
        public void onBatchesLimited() {
            endpoint.driver.count(QuicCounter.OFFLOAD_FAILURES);
        }
    }
}
