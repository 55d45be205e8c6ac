package dev.starling.internal.host.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.quic.Qlog;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The services that the QUIC transport of one peer needs from its world. */
public interface QuicEnvironment {
    /** Returns the event loop of all of the peer's QUIC sockets and connections. */
    LinkLoop loop();

    LinkLoop hostLoop();

    /**
     * Runs a task with the loop's state, and waits until the ports that it has closed are free.
     *
     * @throws PeerException with {@code CLOSED} if the loop has ended, or if the task throws it
     */
    <T> T call(Supplier<T> task);

    /**
     * Binds a port. Call this on the loop.
     *
     * @throws PeerException with {@code CANNOT_BIND} or {@code BAD_ADDRESS}
     */
    UdpPort bind(QuicAddress local, UdpPort.Receiver receiver);

    /** Returns the address for sockets that only dial. */
    default ListenIp listenIp() {
        return ListenIp.NONE;
    }

    /** Returns where the events of a new connection go, or null if they are not logged. */
    default Qlog.@Nullable Sink qlog(Bytes originalId, boolean client) {
        return null;
    }

    /** Returns what takes the lines of the key log, or null if there is none. */
    default @Nullable Consumer<String> keyLog() {
        return null;
    }

    /** Reports a bug in Starling or in the application. */
    void failed(String text, Throwable cause);
}
