package dev.starling.cli.topic;

import dev.starling.cli.address.JoinAddresses;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;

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
        return room.admission()
                .invitation(command + " " + TerminalText.word(room.name()) + " "
                        + JoinAddresses.of(peer).options());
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
}
