package dev.starling.sim.quic;

import dev.starling.peer.flow.DatagramFrames;
import dev.starling.peer.link.LinkLoop;
import dev.starling.sim.tcp.TcpConnection;
import dev.starling.sim.tcp.TcpSegment;
import dev.starling.sim.time.SimEvent;
import java.nio.ByteBuffer;

/** The DATAGRAM frames of a modelled QUIC connection. Each is a packet of its own, which waits for the uplink but not for the congestion window. */
public final class ModelDatagrams extends DatagramFrames {
    private final TcpConnection connection;
    private final LinkLoop loop;
    private boolean busy;

    public ModelDatagrams(TcpConnection connection, LinkLoop loop) {
        this.loop = loop;
        this.connection = connection;
    }

    @Override
    public boolean isWritable() {
        return !busy && !connection.gone();
    }

    @Override
    public boolean send(ByteBuffer frame) {
        byte[] data = new byte[frame.remaining()];
        frame.get(data);
        long leavesNs = connection.wire().send(TcpSegment.datagram(connection, data));
        if (leavesNs > connection.time().nowNs()) {
            busy = true;
            connection.time().schedule(leavesNs, (SimEvent) () -> loop.execute(this::resume));
        }
        return true;
    }

    private void resume() {
        busy = false;
        notifyWritable();
    }
}
