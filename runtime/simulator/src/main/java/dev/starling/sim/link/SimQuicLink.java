package dev.starling.sim.link;

import dev.starling.identity.PublicKey;
import dev.starling.mux.YamuxMachine;
import dev.starling.peer.flow.DatagramFrames;
import dev.starling.peer.flow.QuicSettings;
import dev.starling.peer.link.SecuredLink;
import dev.starling.secure.Secured;
import dev.starling.sim.quic.ModelDatagrams;
import dev.starling.sim.quic.QuicModel;
import dev.starling.sim.tcp.TcpConnection;
import dev.starling.swarm.ConnectionMachine;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A link of the QUIC model. Like a real one, it is authenticated after one round trip and has its own streams. */
final class SimQuicLink extends SimLink implements SecuredLink, DatagramFrames.Source {
    private final ModelDatagrams datagrams;

    SimQuicLink(SimLinkDriver driver, TcpConnection connection) {
        super(driver, connection);
        datagrams = new ModelDatagrams(connection, loop());
    }

    @Override
    public DatagramFrames datagramFrames() {
        return datagrams;
    }

    @Override
    public void datagram(ByteBuffer frame) {
        if (!isOver()) {
            loop().execute(() -> datagrams.dispatch(frame));
        }
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup) {
        return connection(setup, YamuxMachine.Growth.UNLIMITED);
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        PublicKey key = PublicKey.ed25519(connection().remoteHello().key());
        Secured remote = new Secured(key, key.peerId(), Optional.empty(), "/tls/1.0.0");
        ConnectionStack stack = new ConnectionMachine(
                setup, remote, QuicSettings.MUXER, new QuicModel(connection(), setup.yamux(), growth));
        stack.allowEarlyFin();
        return stack;
    }
}
