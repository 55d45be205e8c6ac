package dev.starling.peer.quic;

import dev.starling.peer.link.Transport;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.quic.QuicConfig;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The {@code /quic-v1} transport on the datagram sockets of either world. On a peer that has it, it replaces the world's QUIC. */
public final class QuicProtocol implements HostProtocol {
    private final QuicConfig config;
    private volatile @Nullable MachineTransport transport;

    /** Creates the transport without MTU discovery, because the worlds' sockets do not forbid fragmentation. */
    public QuicProtocol() {
        this(new QuicConfig().datagramBytesMax(QuicConfig.SEND_BYTES_MIN));
    }

    /** Creates the transport. The buffer sizes of a stream must have their defaults, which the host's windows assume. */
    public QuicProtocol(QuicConfig config) {
        this.config = config;
    }

    @Override
    public List<Transport> transports(ProtocolHost host) {
        MachineTransport created = new MachineTransport(host, config);
        transport = created;
        return List.of(created);
    }

    @Override
    public void end() {
        Objects.requireNonNull(transport).close();
    }
}
