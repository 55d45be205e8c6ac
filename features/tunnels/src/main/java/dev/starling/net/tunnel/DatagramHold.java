package dev.starling.net.tunnel;

import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds one caller's datagrams after a pause, and the responses to it, until the rules are up to date. A UDP flow has no resumption, so only
 * the pause shows that there may have been an outage. This class is thread-safe.
 */
final class DatagramHold {
    private static final Duration REQUEST_PAUSE = Duration.ofSeconds(2);

    /** A caller that only receives sends a keep-alive every 10 s. */
    private static final Duration KEEP_ALIVE_PAUSE = Duration.ofSeconds(15);

    private static final int HELD_BYTES_MAX = 1 << 20;

    /** What a datagram counts beside its payload, which bounds the number of empty ones. */
    private static final int OVERHEAD_BYTES = 128;

    private final ProtocolHost host;
    private final Runnable awaitRules;
    private final List<Runnable> held = new ArrayList<>();
    private int heldBytes;
    private boolean holding;
    private long heardNs;

    /** Creates the hold of a caller for which the rules are up to date now. */
    DatagramHold(ProtocolHost host, Runnable awaitRules) {
        this.host = host;
        this.awaitRules = awaitRules;
        heardNs = host.eventLoop().nowNs();
    }

    /** Notes a request or a keep-alive of the caller, and begins to hold if it follows a pause. */
    synchronized void onPacket(UdpPacket.Type type) {
        long nowNs = host.eventLoop().nowNs();
        Duration pause = type == UdpPacket.Type.REQUEST ? REQUEST_PAUSE : KEEP_ALIVE_PAUSE;
        if (!holding && nowNs - heardNs > pause.toNanos()) {
            holding = true;
            host.spawn("udp tunnel hold", this::release);
        }
        heardNs = nowNs;
    }

    /**
     * Takes the delivery of a datagram, and returns false if nothing is being held, so that it can run at once.
     *
     * @param delivery must check the rules, and must not throw
     */
    synchronized boolean defer(int bytes, Runnable delivery) {
        if (holding && heldBytes + bytes + OVERHEAD_BYTES > HELD_BYTES_MAX) {
            host.incrementCounter("tunnel-udp-dropped-held");
        } else if (holding) {
            heldBytes += bytes + OVERHEAD_BYTES;
            held.add(delivery);
        }
        return holding;
    }

    private void release() {
        try {
            awaitRules.run();
        } catch (RuntimeException e) {
            discard();
            throw e;
        }
        for (List<Runnable> batch = next(); !batch.isEmpty(); batch = next()) {
            batch.forEach(Runnable::run);
        }
    }

    /** Ends the hold only when nothing is left, so that the datagrams stay in order. */
    private synchronized List<Runnable> next() {
        List<Runnable> batch = List.copyOf(held);
        held.clear();
        heldBytes = 0;
        holding = !batch.isEmpty();
        return batch;
    }

    /** The next packet of the caller begins a new hold. */
    private synchronized void discard() {
        held.clear();
        heldBytes = 0;
        holding = false;
        heardNs = host.eventLoop().nowNs() - 2 * KEEP_ALIVE_PAUSE.toNanos();
    }
}
