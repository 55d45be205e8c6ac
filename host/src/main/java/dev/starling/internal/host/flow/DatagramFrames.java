package dev.starling.internal.host.flow;

import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.FlowCodec;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The unreliable frames of one connection, such as QUIC's DATAGRAM frames (RFC 9221). Each begins with the id of the flow that receives it.
 * A transport implements the sending. Confined to the connection's event loop.
 */
public abstract class DatagramFrames {
    /** The size of the frames that a transport must be able to carry. */
    public static final int BYTES_MAX = FlowCodec.FRAME_BYTES_MAX;

    /** The receiver of the frames with one flow id. */
    public interface Receiver {
        /** Called with the part of a frame after the flow id. The buffer is valid only during this call. */
        void onFrame(ByteBuffer data);

        /** Called when the connection can take frames again. */
        void onWritable();
    }

    private final Map<Integer, Receiver> receivers = new LinkedHashMap<>(2);
    private int lastId = FlowCodec.NO_FRAMES;
    private int turn;
    private Consumer<String> counters = name -> {};

    /** Counts the frames that reach no flow, which a remote peer can send even if this side may not. */
    public final void countDrops(Consumer<String> counters) {
        this.counters = counters;
    }

    /** Returns whether the remote peer accepts frames of {@link #BYTES_MAX}. May be called from any thread. */
    public boolean isNegotiated() {
        return true;
    }

    /** Returns whether a frame would be sent without waiting behind another one. */
    public abstract boolean isWritable();

    /** Sends a frame, which the network may lose. Returns false if the transport has not taken it. */
    public abstract boolean send(ByteBuffer frame);

    /** Adds a receiver and returns its flow id. */
    public final int register(Receiver receiver) {
        do {
            lastId++;
        } while (lastId == FlowCodec.NO_FRAMES || receivers.putIfAbsent(lastId, receiver) != null);
        return lastId;
    }

    public final void unregister(int flowId) {
        receivers.remove(flowId);
    }

    /** Passes a received frame to its flow. Like a packet for a closed port, a frame for an unknown flow is only counted. */
    public final void dispatch(ByteBuffer frame) {
        if (frame.remaining() < Integer.BYTES) {
            counters.accept(DatagramDrop.MALFORMED.counter());
            return;
        }
        Receiver receiver = receivers.get(frame.getInt());
        if (receiver == null) {
            counters.accept(DatagramDrop.UNKNOWN_FLOW.counter());
        } else {
            receiver.onFrame(frame);
        }
    }

    /** Lets the flows send. They take turns at being first. */
    protected final void notifyWritable() {
        List<Receiver> all = List.copyOf(receivers.values());
        turn++;
        for (int i = 0; i < all.size() && isWritable(); i++) {
            all.get(Math.floorMod(turn + i, all.size())).onWritable();
        }
    }
}
