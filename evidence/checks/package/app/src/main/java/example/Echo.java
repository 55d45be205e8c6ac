package example;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An application in one jar: two peers talk in a simulation, and on loopback over every kind of connection. */
public final class Echo {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Echo() {}

    /** Prints what came back. */
    public static void main(String[] arguments) {
        try (World world = SimulatedWorld.seeded(7)) {
            System.out.println("simulated: " + echo(world, "/ip4/0.0.0.0/tcp/4001", "noise"));
        }
        for (String address : List.of("/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws")) {
            for (String security : List.of("noise", "tls")) {
                try (World world = RealWorld.open()) {
                    System.out.println(address + " " + security + ": " + echo(world, address, security));
                }
            }
        }
    }

    private static String echo(World world, String address, String security) {
        Peer server = world.peer(options -> options.srp(false).listen(address));
        server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));
        Peer client = world.peer(options -> options.srp(false).security(List.of(security)));
        try (Stream stream = client.connect(server.addresses(), PATIENCE).open("/echo/1.0.0")) {
            stream.timeout(PATIENCE);
            stream.write("hello".getBytes(StandardCharsets.UTF_8));
            stream.closeWrite();
            return new String(stream.readAll(1024), StandardCharsets.UTF_8);
        }
    }
}
