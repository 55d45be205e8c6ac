package dev.starling.cli.topic;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;

/** How another peer comes into a room. */
final class Invitation {
    private Invitation() {}

    /** One that other machines reach, where there is such. */
    static Multiaddr address(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> !isHere(address))
                .findFirst()
                .orElseGet(() -> peer.addresses().getFirst());
    }

    private static boolean isHere(Multiaddr address) {
        return address.endpoint().map(at -> at.ip().isLoopback()).orElse(false);
    }

    /** With the command to be typed. Without the room's secret it would open another room of this name. */
    static String of(String command, String room, boolean secret, Peer peer) {
        JoinAddresses join = JoinAddresses.of(peer);
        String who = switch (join.scope()) {
            case INTERNET -> "another peer";
            case LOCAL_NETWORK -> "a peer in this network (other networks need a 'starling seed --relay')";
            case THIS_MACHINE -> "a peer on this machine (for other machines say --mdns or --listen)";
        };
        return who + " joins by  starling " + command + " " + TerminalText.word(room)
                + (secret ? " --secret-file FILE " : " ")
                + join.options();
    }
}
