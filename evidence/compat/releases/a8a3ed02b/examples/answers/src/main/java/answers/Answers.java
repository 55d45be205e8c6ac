package answers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.time.Duration;

/**
 * Request and response over a libp2p stream: one side counts the words of what the other one sends.
 *
 * <pre>
 * java -jar target/answers.jar serve /ip4/127.0.0.1/tcp/4001
 * java -jar target/answers.jar ask /ip4/127.0.0.1/tcp/4001 "how many words are these"
 * </pre>
 */
public final class Answers {
    private static final String PROTOCOL = "/words/1.0.0";
    private static final int BYTES_MAX = 1 << 20;

    private Answers() {}

    /** Serves until the process is stopped, or sends one request. */
    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            if (arguments.length == 2 && arguments[0].equals("serve")) {
                serve(world, arguments[1]);
            } else if (arguments.length == 3 && arguments[0].equals("ask")) {
                System.out.println(ask(world, arguments[1], arguments[2]));
            } else {
                System.err.println("usage: answers serve ADDRESS | answers ask ADDRESS TEXT");
                System.exit(2);
            }
        } catch (PeerException e) {
            // The message names the address, the problem and the remedy.
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void serve(World world, String address) {
        Peer peer = world.peer(options -> options.srp(false).listen(address));
        peer.handle(PROTOCOL, stream -> {
            String text = new String(stream.readAll(BYTES_MAX), UTF_8);
            stream.write(String.valueOf(text.strip().split("\\s+").length).getBytes(UTF_8));
        });
        peer.addresses().forEach(System.out::println);
        world.awaitClose();
    }

    private static String ask(World world, String address, String text) {
        Peer peer = world.peer(options -> options.srp(false));
        try (Stream stream = peer.open(Multiaddr.parse(address), PROTOCOL)) {
            stream.timeout(Duration.ofSeconds(10));
            stream.write(text.getBytes(UTF_8));
            stream.closeWrite();
            return new String(stream.readAll(BYTES_MAX), UTF_8);
        }
    }
}
