// Compiled only, from docs/tutorials/offline-delivery.md
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;

public class Subscribe {
    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.bootstrap("127.0.0.1:9001"));
            Pending<String> first = world.pending();
            peer.joinGroup("birds", "nest").subscribe(message -> first.complete(message.text()));
            System.out.println(first.await(Duration.ofSeconds(30)).orElse("no message has arrived"));
        }
    }
}
