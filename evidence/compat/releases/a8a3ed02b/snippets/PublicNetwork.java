// From docs/reference/public-network.md
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.junit.PublicIpfsNetwork;
import dev.starling.peer.Peer;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;

public class PublicNetwork {
    public static void main(String[] arguments) {
        SimulatedWorld world = SimulatedWorld.seeded(1);
        PublicIpfsNetwork network = PublicIpfsNetwork.on(world, PublicIpfsNetwork.options().unresponsive(0.6));
        var cid = network.provide(Source.file(new byte[50_000]));

        Peer laptop = world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(PublicIpfsNetwork.BOOTSTRAP));
        Ipfs.on(laptop).block(IpfsPath.of(cid));
        world.close();
    }
}
