package dev.starling.internal.simulator.tcp;

import java.nio.ByteBuffer;

/** Receives the events of a simulated TCP connection. */
public interface TcpConnectionListener {
    /** Returns whether the listener accepts no more data. */
    boolean isOver();

    /** Called with received bytes. The buffer is valid only during this call. */
    void received(ByteBuffer data);

    /** Called when no more bytes are available for now. */
    void pause();

    /** Called when the remote side has finished sending. */
    void ended();

    /** Called when this many bytes have been sent, possibly followed by the FIN. */
    void sent(int bytes);

    /** Called when the connection has ended. */
    void over(String code, String reason);
}
