package dev.starling.peer.libp2p.stream;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.mux.YamuxConfig;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The host's internal services for streams that outlive their connections. The host's {@code ProtocolHost} implements this interface.
 * Methods may be called from any thread unless they state otherwise.
 */
public interface CarrierHost {
    WaitPoint waitPoint();

    /** Returns whether the host is draining or closing. */
    boolean isStopping();

    /** Returns the limits of ordinary streams. */
    YamuxConfig yamux();

    /**
     * Dials an additional connection at only these addresses, regardless of their backoff. The protocols learn of a success through
     * {@link HostProtocol#opened}. Call this and the result on the host's event loop.
     *
     * @return a task that cancels the dial
     */
    Runnable redial(PeerId peer, List<Multiaddr> addresses, long timeoutNs);

    /** Runs a handler on its own thread, and ends the stream afterwards. */
    void serve(ApplicationStream stream, StreamHandler handler);

    /** Delivers an event to the application's connection listeners. */
    void publish(ConnectionEvent event);

    /** Counts bytes that were written but not delivered. */
    void undelivered(long bytes);

    /** A protocol's stream that can be written without a buffer. Every {@link OpenedStream} of the host is one. */
    interface CarrierStream extends OpenedStream {
        /** Returns the multiplexer's number for the stream. */
        long number();

        /** Returns the number of bytes that {@link #writeInPlace} accepts now. */
        int credit();

        /** Sets a listener for new credit, which must not write. */
        void onCredit(Runnable listener);

        /**
         * Passes bytes directly to the multiplexer, which may overwrite the whole buffer up to its limit. Call this in a task of its
         * own, so that the buffer is free again afterwards.
         */
        void writeInPlace(ByteBuffer data);
    }

    /** The protocol that owns such streams. The host calls these methods in this order, on the thread that closes it. */
    interface StreamOwner extends HostProtocol {
        /** Wakes blocked readers and refuses new writes. */
        void interruptReaders();

        /** Ends each stream after its written data, and calls {@code emptied} when the last one has ended. */
        void endStreams(Runnable emptied);

        boolean isEmpty();

        /** Returns whether a stream has undelivered data and a working path. */
        boolean isDelivering();

        long undeliveredBytes();

        /** Ends the remaining streams without waiting. */
        void abandonStreams();
    }
}
