// Compiled only, from docs/protocol/kademlia.md
import dev.starling.dht.Dht;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import java.time.Duration;

public class Kademlia {
    void use(Peer peer, Cid cid, PeerId PEER_ID) {
        Dht dht = Dht.on(peer);                                       // joins the public network through PeerOptions.bootstrap
        dht.startProviding(cid.hash()).await(Duration.ofMinutes(1));         // repeated every 22 hours until dht.withdraw
        dht.findProviders(cid.hash()).onEvent(System.out::println).await(Duration.ofMinutes(1));
        peer.open(PEER_ID, "/echo/1.0.0");                            // looks up the peer's addresses in the DHT
    }
}
