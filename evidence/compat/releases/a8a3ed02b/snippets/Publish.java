// Compiled only, from docs/tutorials/offline-delivery.md
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;

public class Publish {
    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.bootstrap("127.0.0.1:9001"));
            peer.joinGroup("birds", "nest").publish("hello from a peer that has left");
        }
    }
}
