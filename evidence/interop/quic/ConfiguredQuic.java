import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.sockets.quic.SocketEnvironment;
import dev.starling.internal.sockets.tcp.IoLoops;
import dev.starling.internal.sockets.tcp.LinkOptions;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replaces a peer's QUIC transport by one with the configuration of a scenario. */
final class ConfiguredQuic implements HostProtocol {
    private static final SocketEnvironment ENVIRONMENT = new SocketEnvironment(
            IoLoops.open(LinkOptions.DEFAULT.loops(1), WorldClock.system(), (text, cause) -> {
                System.out.println("FAILED  " + text + ": " + cause);
                System.exit(1);
            }).driver());

    private final QuicTransport transport;

    ConfiguredQuic(Identity identity, QuicConfig config) {
        transport = new QuicTransport(ENVIRONMENT, identity, config, HeapBudgets.PROCESS);
    }

    @Override
    public List<Transport> transports(ProtocolHost host) {
        InternalHost.of(host).addTransport(transport);
        return List.of();
    }

    long counter(String name) {
        Map<String, Long> counters = new HashMap<>();
        transport.addCountersTo(counters);
        return counters.get(name);
    }

    void closeSockets() {
        ENVIRONMENT.close(transport);
    }
}
