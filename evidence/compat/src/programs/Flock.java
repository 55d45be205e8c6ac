import dev.starling.net.RealWorld;
import dev.starling.peer.Cluster;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An application as the released documents show one. It is compiled against the released jars and runs on today's. */
public final class Flock {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Flock() {}

    /** Exits with 1 where something does not come back. */
    public static void main(String[] arguments) {
        try (SimulatedWorld world = SimulatedWorld.seeded(42).loss(0.02)) {
            say("simulated group", group(world, "0.0.0.0:9001"));
            say("simulated stream", stream(world, "/ip4/0.0.0.0/tcp/4001"));
        }
        try (RealWorld world = RealWorld.open()) {
            say("real group", group(world, "127.0.0.1:0"));
            say("real stream", stream(world, "/ip4/127.0.0.1/tcp/0"));
        }
    }

    private static void say(String what, boolean right) {
        System.out.println(what + ": " + (right ? "ok" : "FAILED"));
        if (!right) {
            System.exit(1);
        }
    }

    private static boolean group(World world, String at) {
        Peer seed = world.peer(options -> options.indexed(true).listen(at));
        Peer listener = world.peer(options -> options.bootstrap(seed.localEndpoint().toString()));
        Peer speaker = world.peer(options -> options.bootstrap(seed.localEndpoint().toString()));
        Pending<String> heard = world.pending();
        listener.cluster("birds", "nest").subscribe(message -> heard.complete(message.text()));
        Cluster flock = speaker.cluster("birds", "nest");
        world.sleep(Duration.ofSeconds(3));
        Publication hello = flock.publish("hello flock");
        return heard.await(PATIENCE).filter("hello flock"::equals).isPresent() && hello.awaitHolders(1, PATIENCE);
    }

    private static boolean stream(World world, String at) {
        Peer server = world.peer(options -> options.srp(false).listen(at));
        server.handle("/back/1.0.0", stream -> stream.write(stream.readAll(1024)));
        Peer client = world.peer(options -> options.srp(false).security(List.of("tls", "noise")));
        Connection connection = client.connect(server.addresses(), PATIENCE);
        try (Stream stream = connection.open("/back/1.0.0")) {
            stream.timeout(PATIENCE);
            stream.write("there and back".getBytes(StandardCharsets.UTF_8));
            stream.closeWrite();
            String back = new String(stream.readAll(1024), StandardCharsets.UTF_8);
            return back.equals("there and back") && !connection.ping(PATIENCE).isNegative();
        }
    }
}
