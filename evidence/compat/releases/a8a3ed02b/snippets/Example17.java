// From docs/how-to/ipfs.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example17 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            IpfsOptions direct = IpfsOptions.defaults().withoutDht();
            Peer ann = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
            var root = Ipfs.on(ann, direct).add(Source.directory(Map.of("hello.txt", Source.file("hello world".getBytes(UTF_8)))));

            Ipfs bob = Ipfs.on(world.peer(options -> options.srp(false)), direct);
            bob.addProvider(ann.addresses().getFirst());
            System.out.println(bob.list(IpfsPath.of(root)).getFirst().cid());
            try (var file = bob.open(IpfsPath.of(root).resolve("hello.txt"))) {
                byte[] rest = java.nio.channels.Channels.newInputStream(file.position(6)).readAllBytes();
                System.out.println(new String(rest, UTF_8));
            }
        }
    }
}
