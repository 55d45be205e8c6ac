package chat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.World;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/**
 * A chat without a server. The first user listens on an address, and the others join through that address.
 *
 * <pre>
 * java -jar target/chat.jar begin 127.0.0.1:9001 alice
 * java -jar target/chat.jar join 127.0.0.1:9001 bob
 * </pre>
 */
public final class Chat {
    private Chat() {}

    /** Publishes the typed lines and prints the received ones until the input ends. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 3 || !(arguments[0].equals("begin") || arguments[0].equals("join"))) {
            System.err.println("usage: chat begin|join HOST:PORT NAME");
            System.exit(2);
        }
        String room = arguments[1];
        String name = arguments[2];
        try (World world = RealWorld.open()) {
            if (arguments[0].equals("begin")) {
                // This peer is the bootstrap node, even while its user is idle.
                world.peer(options -> options.srpBootstrapNode(true).listen(room));
            }
            Peer self = world.peer(options -> options.listen("0.0.0.0:0").bootstrap(room));
            PeerGroup chat = self.joinGroup("chat", "a secret that only your friends know");
            chat.subscribe(message -> System.out.println(message.text()));
            BufferedReader typed = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = typed.readLine(); line != null; line = typed.readLine()) {
                chat.publish(PublishOptions.DEFAULT, (name + ": " + line).getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
