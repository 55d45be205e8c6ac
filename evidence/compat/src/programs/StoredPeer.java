import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;

/** Pings a peer whose address is only in a state folder's peer store, and prints its own id: {@code StoredPeer FOLDER PEER_ID}. */
public final class StoredPeer {
    private StoredPeer() {}

    public static void main(String[] arguments) {
        try (StateFolder folder = StateFolder.open(Path.of(arguments[0]));
                World world = RealWorld.open()) {
            Peer peer = world.peer(folder.identity(), options -> options.srp(false).store(folder.store()));
            peer.connect(Multiaddr.parse("/p2p/" + arguments[1])).ping(Duration.ofSeconds(30));
            System.out.println(peer.peerId());
        }
    }
}
