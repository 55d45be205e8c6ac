package dev.starling.webrtc;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.loop.IceSession;
import dev.starling.internal.webrtc.loop.SessionRunner;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Connects the channels of a session with their {@link DataChannel}s. Its commands may be called from any thread. */
final class ChannelTable implements SessionRunner.Handler {
    private static final int UNACCEPTED_MAX = 256;
    /** The event loop learns of reads in steps of this size. */
    private static final int READ_STEP_BYTES = 64 << 10;
    /** The limit that applies before the remote description is known (RFC 8841 §6.1). */
    private static final int MESSAGE_BYTES_DEFAULT = 64 << 10;

    /** A channel that is not read for this long no longer holds back the others. */
    private static final long STALLED_NS = Nanos.SECOND;

    /** The state that other threads read. */
    record Path(Endpoint remote, boolean relayed) {}

    /** The end of the session. */
    record End(String code, String reason) {
        boolean isFailure() {
            return !code.equals(Session.CLOSED);
        }
    }

    final Condition changed;
    final Queue<DataChannel> unaccepted = new ConcurrentLinkedQueue<>();
    final Pending<Boolean> finished;
    volatile @Nullable Path path;
    volatile @Nullable End end;

    private final ProtocolHost host;
    private final IceSession runner;
    private final Queue<DataChannel> live = new ConcurrentLinkedQueue<>();
    private final SharedWindow window;
    private final AtomicLong unreportedBytes = new AtomicLong();
    private volatile int messageBytesMax = MESSAGE_BYTES_DEFAULT;

    // On the event loop.
    private final Map<Channel, DataChannel> channels = new LinkedHashMap<>();
    private final List<Runnable> beforeConnected = new ArrayList<>();
    private final Set<DataChannel> touched = new LinkedHashSet<>();
    /** The number of messages in {@link #beforeConnected}. */
    private int earlyMessages;

    private boolean stallCheckScheduled;

    ChannelTable(ProtocolHost host, IceSession runner) {
        this.host = host;
        this.runner = runner;
        window = new SharedWindow(InternalHost.of(host).budgets().get(HeapBudgets.Use.BACKLOGS));
        changed = new Condition(host);
        finished = host.pending();
    }

    int messageBytesMax() {
        return messageBytesMax;
    }

    void remoteAccepts(long bytes) {
        int own = SctpConfig.DEFAULT.messageBytesMax();
        messageBytesMax = bytes == 0 ? own : (int) Math.min(own, bytes);
    }

    // ---- commands

    private void whenConnected(Runnable command) {
        runner.loop().execute(() -> runWhenConnected(command));
    }

    /** Runs or queues a command, and returns false if the session has ended. Called on the event loop. */
    boolean runWhenConnected(Runnable command) {
        if (runner.hasEnded()) {
            return false;
        }
        if (path == null) {
            beforeConnected.add(command);
        } else {
            command.run();
            runner.wake();
        }
        return true;
    }

    /** Returns whether messages wait for the connection to be established. Called on the event loop. */
    boolean hasEarlyMessages() {
        return earlyMessages > 0;
    }

    DataChannel open(String label, ChannelOptions options) {
        DataChannel opened = new DataChannel(this, host, label, options);
        live.add(opened);
        End over = end;
        if (over != null) {
            opened.end(over.isFailure() ? over.reason() : null);
        }
        whenConnected(() -> {
            Session session = runner.session();
            Channel channel = options.negotiatedId() < 0
                    ? session.open(label, options.protocol(), options.delivery())
                    : session.negotiate(options.negotiatedId(), label, options.protocol(), options.delivery());
            if (channel == null) {
                live.remove(opened);
                opened.end("the data channel cannot be opened: its id is in use, or too many channels are open");
            } else {
                opened.channel = channel;
                channels.put(channel, opened);
            }
        });
        return opened;
    }

    void send(DataChannel on, byte[] message, boolean text) {
        Runnable command = () -> {
            Channel channel = on.channel;
            if (channel == null
                    || !runner.session()
                            .send(channel, message, text, runner.loop().env().nowNs())) {
                runner.loop().count("message-after-close");
            }
        };
        runner.loop().execute(() -> {
            if (!runWhenConnected(command)) {
                runner.loop().count(Session.MESSAGE_UNSENT);
            } else if (path == null) {
                earlyMessages++;
            }
        });
    }

    void close(DataChannel closed) {
        whenConnected(() -> {
            closed.discardUnread();
            if (closed.channel != null) {
                runner.session().close(closed.channel);
            }
        });
    }

    SharedWindow.Account newAccount(DataChannel channel) {
        // The host's loop outlasts the session, whose unread messages can still be evicted.
        return window.new Account(() -> host.eventLoop().execute(() -> {
            host.incrementCounter("webrtc-channel-evicted");
            InternalHost.of(host)
                    .reached(MemoryLimits.stalledStream(
                            InternalHost.of(host).budgets().get(HeapBudgets.Use.BACKLOGS)));
            channel.evict();
            close(channel);
        }));
    }

    void read(SharedWindow.Account account, long bytes) {
        account.read(bytes, host.eventLoop().nowNs());
        if (unreportedBytes.addAndGet(bytes) >= READ_STEP_BYTES) {
            unreportedBytes.set(0);
            runner.loop().execute(runner::wake);
        }
    }

    // ---- events of the session

    @Override
    public void connected(Fingerprint remote) {
        path = new Path(runner.remoteAddress(), runner.isRelayed());
        earlyMessages = 0;
        beforeConnected.forEach(Runnable::run);
        beforeConnected.clear();
        changed.signal();
    }

    @Override
    public void opened(Channel channel) {
        if (unaccepted.size() >= UNACCEPTED_MAX) {
            runner.loop().count("channel-refused");
            runner.session().close(channel);
            return;
        }
        DataChannel accepted = new DataChannel(
                this, host, channel.label(), new ChannelOptions(channel.delivery(), channel.protocol(), -1));
        accepted.channel = channel;
        channels.put(channel, accepted);
        live.add(accepted);
        unaccepted.add(accepted);
        changed.signal();
    }

    @Override
    public void received(Channel channel, byte[] message, boolean text) {
        DataChannel target = channels.get(channel);
        if (target != null) {
            target.arrived(message, text, host.eventLoop().nowNs());
            runner.session().association().unread(window.occupiedBytes());
            touched.add(target);
        }
    }

    @Override
    public void dequeued(Channel channel, int bytes) {
        DataChannel source = channels.get(channel);
        if (source != null) {
            source.dequeued(bytes);
            touched.add(source);
        }
    }

    @Override
    public void closed(Channel channel) {
        DataChannel closed = channels.remove(channel);
        if (closed != null) {
            live.remove(closed);
            closed.end(null);
        }
    }

    @Override
    public void afterBurst() {
        touched.forEach(DataChannel::signal);
        touched.clear();
        Path known = path;
        if (known != null) {
            runner.session().association().unread(window.occupiedBytes());
            if (!stallCheckScheduled && window.isCongested()) {
                stallCheckScheduled = true;
                runner.loop().timer(this::checkForStalls).at(runner.loop().nowNs() + STALLED_NS / 2);
            }
            if (known.relayed() != runner.isRelayed() || !known.remote().equals(runner.remoteAddress())) {
                path = new Path(runner.remoteAddress(), runner.isRelayed());
            }
        }
    }

    /** Back-pressure stays in force unless the application waits for another channel, or for a new one. */
    private void checkForStalls() {
        stallCheckScheduled = false;
        boolean readerWaits = channels.values().stream().anyMatch(DataChannel::pollDemand);
        boolean acceptorWaits = changed.pollDemand();
        if ((readerWaits || acceptorWaits) && window.isCongested()) {
            window.parkStalled(host.eventLoop().nowNs() - STALLED_NS, readerWaits);
        }
        runner.wake();
    }

    @Override
    public void ended(String code, String reason) {
        End over = new End(code, reason);
        end = over;
        live.forEach(channel -> channel.end(over.isFailure() ? reason : null));
        channels.clear();
        live.clear();
        for (; earlyMessages > 0; earlyMessages--) {
            runner.loop().count(Session.MESSAGE_UNSENT);
        }
        beforeConnected.clear();
        changed.signal();
        finished.complete(true);
    }
}
