// From docs/tutorials/write-a-protocol.md
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

public class Nicknames implements HostProtocol {
    private static final String ID = "/example/nickname/1.0.0";
    private static final int NAME_BYTES_MAX = 100;

    private final ProtocolHost host;
    private final Map<PeerId, String> names = new ConcurrentHashMap<>();

    private Nicknames(ProtocolHost host) {
        this.host = host;
    }

    public static Nicknames on(Peer peer, String name) {
        peer.handle(ID, stream -> stream.write(name.getBytes(UTF_8)));
        Nicknames protocol = new Nicknames(ProtocolHost.of(peer));
        protocol.host.add(protocol);
        return protocol;
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identify) {
        if (connection.supportsProtocol(ID) && !names.containsKey(connection.remote())) {
            // This callback runs on the event loop, so the blocking request gets its own thread.
            host.spawn("nickname request", () -> request(connection));
        }
    }

    private void request(Connection connection) {
        try (Stream stream = connection.open(ID)) {
            stream.timeout(Duration.ofSeconds(5));
            names.put(connection.remote(), new String(stream.readAll(NAME_BYTES_MAX), UTF_8));
        } catch (PeerException failure) {
            host.incrementCounter("nickname-failed");
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        names.remove(peer);
    }

    public static void main(String[] arguments) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer ann = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Peer ben = world.peer(options -> {});
            Nicknames seenByAnn = Nicknames.on(ann, "Ann");
            Nicknames seenByBen = Nicknames.on(ben, "Ben");

            ben.connect(ann.addresses(), Duration.ofSeconds(10));
            world.run(Duration.ofSeconds(5));
            System.out.println(seenByAnn.names.values() + " " + seenByBen.names.values());
        }
    }
}
