package dev.starling.sim.tcp;

import java.nio.ByteBuffer;

/** Whoever reads from a connection and writes to it. */
public interface TcpUser {
    /** Whether it wants to hear no more. */
    boolean isOver();

    /** Bytes have come; lent. */
    void received(ByteBuffer data);

    /** No more are at hand just now. */
    void pause();

    /** The other side has ended its stream. */
    void ended();

    /** So many bytes have left for the wire, perhaps with the end of the stream behind them. */
    void left(int bytes);

    /** The connection is gone. */
    void over(String code, String reason);
}
