package dev.starling.internal.host.transport;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionMachine;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A byte stream as a connection with streams. It runs a {@link ConnectionMachine} on the link, and limits what waits there. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public final class UpgradedLink extends TransportConnection implements LinkHandler {
    /** The maximum number of unsent bytes in the link. */
    private static final int UNSENT_BYTES_MAX = 512 << 10;
    /** Above this many unsent bytes, reading is suspended. This stops a peer that triggers responses without reading them. */
    private static final int UNSENT_BYTES_SUSPEND_READS = 2 * UNSENT_BYTES_MAX;

    private final Link link;
    private final @Nullable CircuitQuota quota;
    private @Nullable ConnectionMachine machine;
    private int unsent;
    private boolean readsSuspended;
    private boolean ended;

    private UpgradedLink(Link link, @Nullable CircuitQuota quota) {
        super(link.loop());
        this.link = link;
        this.quota = quota;
    }

    /**
     * Passes a new link to {@code acceptor} as a connection, and returns the link's handler.
     *
     * @param quota the limits of the relay that carries the link, or null if there is none
     */
    public static LinkHandler upgrade(Link link, @Nullable CircuitQuota quota, ConnectionAcceptor acceptor) {
        UpgradedLink connection = new UpgradedLink(link, quota);
        link.reading(false);
        connection.handOver(acceptor);
        return connection;
    }

    @Override
    protected MultiplexedStreams build(ConnectionSetup setup, YamuxMachine.Growth windows) {
        machine = new ConnectionMachine(setup, windows);
        return machine.multiplexed();
    }

    private ConnectionMachine machine() {
        return Objects.requireNonNull(machine);
    }

    @Override
    public void start() {
        owner().feed(new ConnectionInput.Begin());
        owner().feed(new ConnectionInput.Room(UNSENT_BYTES_MAX));
        link.reading(true);
    }

    @Override
    public void handle(ConnectionInput input) {
        machine().cork();
        machine().handle(input, env());
    }

    @Override
    public long deadlineNs() {
        return machine().deadlineNs();
    }

    @Override
    protected void out(ConnectionOutput output) {
        if (output instanceof ConnectionOutput.Down(ByteBuffer data)) {
            write(data);
        } else {
            super.out(output);
        }
    }

    private void write(ByteBuffer data) {
        unsent += data.remaining();
        link.write(data);
        if (unsent > UNSENT_BYTES_SUSPEND_READS && !readsSuspended) {
            readsSuspended = true;
            link.reading(false);
        }
    }

    @Override
    protected void transmit() {
        if (!ended) {
            machine().uncork(env());
        }
        link.flush();
    }

    @Override
    protected boolean hasUnsentBytes() {
        return unsent > 0;
    }

    @Override
    protected void closeGracefully() {
        link.finish();
    }

    @Override
    public void abort() {
        ended = true;
        link.abort();
    }

    @Override
    public Multiaddr localAddress() {
        return link.localAddress();
    }

    @Override
    public Multiaddr remoteAddress() {
        return link.remoteAddress();
    }

    @Override
    public boolean acknowledges() {
        return false;
    }

    @Override
    public int backlogBytes() {
        return unsent;
    }

    @Override
    public long refusedStreams() {
        return machine().refusedStreams();
    }

    @Override
    public @Nullable CircuitQuota quota() {
        return quota;
    }

    // ---- the link's events

    @Override
    public void received(ByteBuffer data) {
        owner().feedInBatch(new ConnectionInput.FromBelow(data), /* heard= */ true);
    }

    @Override
    public void pause() {
        owner().batchEnded();
    }

    @Override
    public void sent(int bytes) {
        unsent -= bytes;
        if (readsSuspended && unsent < UNSENT_BYTES_MAX) {
            readsSuspended = false;
            link.reading(true);
        }
        // Less room is not worth an input.
        long room = UNSENT_BYTES_MAX - unsent - machine().roomBytes();
        if (room >= UNSENT_BYTES_MAX / 4) {
            owner().feed(new ConnectionInput.Room((int) room));
        }
        finishIfSent();
    }

    @Override
    public void ended() {
        owner().feed(new ConnectionInput.EndBelow());
    }

    @Override
    public void closed(String code, String reason) {
        ended = true;
        reportClosed(code, reason);
    }
}
