package tug;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.Scanner;

/**
 * A game for two terminals, in which Enter pulls the rope. With a seed, both players may be behind NATs.
 *
 * <pre>
 * java -jar target/tug-of-war.jar host [SEED]
 * java -jar target/tug-of-war.jar join ADDRESS [SEED]
 * </pre>
 */
public final class TugOfWar {
    /** The game goes on for this many ticks after its end, so that the guest learns the result despite losses. */
    private static final int LAST_TICKS = 60;

    private TugOfWar() {}

    public static void main(String[] arguments) {
        boolean hosting = arguments.length > 0 && arguments[0].equals("host");
        int seedIndex = hosting ? 1 : 2;
        if (!hosting && (arguments.length < 2 || !arguments[0].equals("join"))) {
            System.err.println("usage: tug-of-war host [SEED] | join ADDRESS [SEED]");
            System.exit(2);
        }
        try (World world = RealWorld.open()) {
            boolean seeded = arguments.length > seedIndex;
            Peer peer = world.peer(options -> {
                if (seeded) {
                    options.bootstrap(arguments[seedIndex]);
                } else {
                    options.listen("/ip4/127.0.0.1/udp/0/quic-v1");
                }
            });
            if (hosting) {
                System.out.println("join at " + (seeded ? "/p2p/" + peer.peerId() : peer.addresses().getFirst()));
            }
            play(world, hosting ? Game.host(peer) : Game.join(peer, peer.connect(Multiaddr.parse(arguments[1])).remote()));
        } catch (PeerException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void play(World world, Game game) {
        Thread.ofPlatform().daemon().start(() -> {
            for (Scanner typed = new Scanner(System.in); typed.hasNextLine(); typed.nextLine()) {
                game.pull();
            }
        });
        String shown = "";
        for (int ticksLeft = LAST_TICKS; ticksLeft > 0; ticksLeft -= game.isOver() ? 1 : 0) {
            game.tick();
            int lead = game.lead();
            String rope = "you " + "-".repeat(Game.LEAD - lead) + "O" + "-".repeat(Game.LEAD + lead) + " them";
            if (!rope.equals(shown)) {
                shown = rope;
                System.out.println(rope);
            }
            world.sleep(Game.TICK);
        }
        System.out.println(game.lead() > 0 ? "you win" : "you lose");
    }
}
