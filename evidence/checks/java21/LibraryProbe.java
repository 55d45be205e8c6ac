import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Uses the library as an application does. With the argument "simulated" it prints a trace hash; with "real" it uses loopback sockets. */
public final class LibraryProbe {
    private static final String ECHO = "/echo/1.0.0";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static void main(String[] arguments) {
        if (arguments[0].equals("simulated")) {
            simulate();
        } else {
            try (RealWorld world = RealWorld.open()) {
                echo(world, "/ip4/127.0.0.1/tcp/0");
                echo(world, "/ip4/127.0.0.1/udp/0/quic-v1");
            }
        }
    }

    private static void simulate() {
        try (SimulatedWorld world = SimulatedWorld.seeded(21).loss(0.02)) {
            echo(world, "/ip4/0.0.0.0/tcp/4001");
            Peer first = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            String bootstrap = first.addresses().getFirst().toString();
            List<OpenDocument> copies = new ArrayList<>(List.of(Documents.on(first).open("notes", "secret")));
            for (int i = 0; i < 5; i++) {
                copies.add(Documents.on(world.peer(options -> options.bootstrap(bootstrap))).open("notes", "secret"));
            }
            copies.forEach(copy -> copy.messageLog("chat").add(Map.of("text", "hello")));
            world.run(TIMEOUT);
            int lines = copies.getLast().messageLog("chat").readNew().size();
            if (lines != copies.size()) {
                throw new AssertionError(lines + " of " + copies.size() + " lines arrived");
            }
            System.out.println(world.traceHash() + " after " + world.eventCount() + " events");
        }
    }

    private static void echo(World world, String address) {
        byte[] sent = new byte[100_000];
        new Random(1).nextBytes(sent);
        Peer server = world.peer(options -> options.srp(false).listen(address));
        server.handle(ECHO, stream -> stream.write(stream.readExactly(sent.length)));
        Multiaddr listening = server.addresses().getFirst();
        try (Stream stream = world.peer(options -> options.srp(false)).open(listening, TIMEOUT, ECHO)) {
            stream.timeout(TIMEOUT);
            stream.write(sent);
            if (!Arrays.equals(sent, stream.readExactly(sent.length))) {
                throw new AssertionError("the echo from " + listening + " differs from what was sent");
            }
        }
    }
}
