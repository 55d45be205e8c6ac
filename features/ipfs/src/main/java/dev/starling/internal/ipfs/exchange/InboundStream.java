package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.bitswap.BitswapCodec;
import dev.starling.internal.ipfs.bitswap.BitswapMessage;
import dev.starling.internal.ipfs.bitswap.BitswapStream;
import dev.starling.internal.ipfs.bitswap.BitswapVersion;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One inbound Bitswap stream, on its connection's event loop. Wantlists reach the host in order. Each large message is hashed on a thread
 * of its own, so hashing runs in parallel and beside decryption.
 */
final class InboundStream implements StreamUse.Result<Boolean>, BitswapStream.Observer {
    /** Smaller messages are hashed on the event loop, because that is quicker than a handover. */
    private static final int HANDOVER_BYTES_MIN = 64 << 10;
    /** An allowance for the objects of a decoded message. */
    private static final int OVERHEAD_BYTES = 512;

    private static final long REPORT_INTERVAL_NS = 500_000_000L;

    private final Exchange exchange;
    private final ProtocolHost host;
    private final InboundMemory memory;
    private final HostConnection connection;
    private final BitswapVersion version;
    private @Nullable OpenedStream stream;
    private int incompleteBytes;
    private long reportedNs;
    private boolean over;

    InboundStream(
            Exchange exchange,
            ProtocolHost host,
            InboundMemory memory,
            HostConnection connection,
            BitswapVersion version) {
        this.exchange = exchange;
        this.host = host;
        this.memory = memory;
        this.connection = connection;
        this.version = version;
        reportedNs = connection.loop().nowNs();
    }

    /** Kubo keeps its stream open between messages. {@link BitswapPeers#markActive} protects the connections that carry blocks. */
    @Override
    public boolean isExpendable() {
        return true;
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        exchange.setOpen(this, true);
    }

    /** Resets the stream. May be called from any thread. */
    void close() {
        connection.loop().execute(() -> Objects.requireNonNull(stream).reset());
    }

    @Override
    public boolean admits(int messageBytes) {
        // The machine finishes its input even if an earlier message of it has ended the stream.
        boolean admitted = !over && memory.begin(connection.remote(), messageBytes);
        incompleteBytes = admitted ? messageBytes : 0;
        if (!admitted && !over) {
            InternalHost.of(host).reached(memory.limit());
        }
        return admitted;
    }

    @Override
    public void completed() {
        releaseIncomplete();
    }

    private void releaseIncomplete() {
        if (incompleteBytes > 0) {
            memory.end(connection.remote(), incompleteBytes);
            incompleteBytes = 0;
        }
    }

    @Override
    public void progressed(long nowNs) {
        if (nowNs - reportedNs >= REPORT_INTERVAL_NS) {
            reportedNs = nowNs;
            host.eventLoop().execute(() -> exchange.receiving(connection.remote()));
        }
    }

    @Override
    public void received(ByteBuffer data) {
        OpenedStream open = Objects.requireNonNull(stream);
        int bytes = data.remaining() + OVERHEAD_BYTES;
        BitswapMessage message;
        try {
            message = BitswapCodec.decode(data);
        } catch (IllegalArgumentException malformed) {
            host.incrementCounter("bitswap-malformed");
            open.reset();
            return;
        }
        PeerId peer = connection.remote();
        if (memory.enqueue(peer, bytes, () -> connection.loop().execute(() -> open.reading(true)))) {
            open.reading(false);
        }
        if (!message.entries().isEmpty() || message.full()) {
            host.eventLoop().execute(() -> exchange.wantlist(connection, version, message));
        }
        Runnable hashing = () -> {
            Response response = Response.hashed(exchange.nameOf(peer), message.blocks(), message.presences());
            host.eventLoop().execute(() -> {
                memory.dequeue(peer, bytes);
                exchange.response(response);
            });
        };
        if (bytes < HANDOVER_BYTES_MIN || message.blocks().isEmpty()) {
            hashing.run();
        } else {
            host.spawn("bitswap hashing", hashing);
        }
    }

    @Override
    public void ended(String code, String reason) {
        over = true;
        exchange.setOpen(this, false);
        if (!connection.isOpen() && !code.equals(StreamUse.DONE)) {
            exchange.onConnectionLost(connection.remote(), /* withMessages= */ true);
        }
        releaseIncomplete();
        if (CloseCode.MALFORMED.is(code) || CloseCode.NO_MEMORY.is(code) || CloseCode.STALLED.is(code)) {
            host.incrementCounter("bitswap-" + code);
        }
    }
}
