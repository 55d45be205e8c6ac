package dev.starling.cli.topic;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.peer.Peer;
import java.util.List;

/** Builds the command with which another peer joins a room. */
final class Invitation {
    private Invitation() {}

    /** Returns an address that other machines can reach, if there is one. */
    static Multiaddr address(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> !isLoopback(address))
                .findFirst()
                .orElseGet(() -> peer.addresses().getFirst());
    }

    private static boolean isLoopback(Multiaddr address) {
        return address.endpoint().map(at -> at.ip().isLoopback()).orElse(false);
    }

    /** Returns the shell command, which carries a generated secret. */
    static String command(String command, LocalRoom room, Peer peer) {
        return command(command, room, JoinAddresses.of(peer));
    }

    private static String command(String command, LocalRoom room, JoinAddresses join) {
        return room.admission().invitation(command + " " + TerminalText.word(room.name()) + " " + join.options());
    }

    /** Returns a sentence that says who can use the command. */
    static String of(String command, LocalRoom room, Peer peer) {
        JoinAddresses join = JoinAddresses.of(peer);
        String who = switch (join.scope()) {
            case INTERNET -> "another peer";
            case LOCAL_NETWORK -> "a peer in this network (other networks need a 'starling seed --relay')";
            case THIS_MACHINE -> "a peer on this machine (for other machines add --mdns or --listen)";
        };
        return who + " can join with  " + command(command, room, peer);
    }

    /**
     * Like {@link #of}, in about two rows of a terminal. An address in the local network loses its peer id, which the room does not need
     * because its secret admits the members and encrypts their updates.
     */
    static String brief(String command, LocalRoom room, Peer peer) {
        JoinAddresses join = JoinAddresses.of(peer);
        if (join.scope() == AddressScope.INTERNET || room.admission().isOpen()) {
            return of(command, room, peer);
        }
        List<Multiaddr> bare = join.addresses().stream()
                .map(address -> address.withoutPeerId().orElse(address))
                .toList();
        return (join.scope() == AddressScope.LOCAL_NETWORK ? "in this network" : "on this machine") + ", join with  "
                + command(command, room, new JoinAddresses(bare, join.scope()));
    }
}
