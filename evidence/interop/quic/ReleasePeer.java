import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;

/** Runs on the jars of an earlier release. It serves an echo at the address in its argument, and dials each address in its input. */
final class ReleasePeer {
    public static void main(String[] arguments) {
        try (RealWorld world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.srp(false).listen(arguments[0]));
            peer.handle("/x/echo", stream -> stream.input().transferTo(stream.output()));
            System.out.println(peer.addresses().getFirst().endpoint().orElseThrow().port());
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                try {
                    peer.connect(List.of(Multiaddr.parse(input.nextLine())), Duration.ofSeconds(30));
                } catch (PeerException failure) {
                    System.err.println(failure);
                }
            }
        }
    }
}
