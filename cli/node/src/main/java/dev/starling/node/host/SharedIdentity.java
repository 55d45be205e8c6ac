package dev.starling.node.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.RunningCommand;
import java.util.List;

/**
 * Decides whether a command's own peer may have the profile's identity, given the other running commands.
 *
 * <p>When {@code chat}, {@code cursors}, {@code topic}, {@code send}, {@code ipfs add} or {@code ipfs import} has bootstrap peers and loses
 * the host's role, it continues under a temporary id, which it prints. Codes, rooms, topics and CIDs stay valid, with these limits:
 *
 * <ul>
 *   <li>A contact's name, in {@code --peer} or in a seed's {@code relay-allow}, does not cover the temporary id.
 *   <li>{@code chat} asks you to offer your files again. {@code cursors} stays reachable for other peers only in the room on its command
 *       line.
 * </ul>
 *
 * <p>{@code compute} and {@code volunteer} get no second id. They can still dial, but cannot be called through a relay until you start them
 * again.
 */
public final class SharedIdentity {
    private SharedIdentity() {}

    /** @param dialed the addresses that the command will dial */
    public static boolean mayBeUsed(ProfileProcess process, PeerId id, IdentityUse use, List<Multiaddr> dialed) {
        List<RunningCommand> others = process.others().stream()
                .filter(other -> other.rank() != RunningCommand.Rank.CLIENT)
                .toList();
        // A host refuses connections from its own id.
        if (dialed.stream().anyMatch(address -> leadsTo(id, address, others))) {
            return false;
        }
        return switch (use) {
            case MEMBER -> others.isEmpty() && process.claim("member");
            // A contact's host would send its streams over this command's connection, and DHT nodes would store its
            // addresses.
            case CLIENT -> others.isEmpty();
            case SERVER, SHORT_SERVER, AUTHENTICATED_CLIENT -> true;
            case NONE -> false;
        };
    }

    private static boolean leadsTo(PeerId id, Multiaddr address, List<RunningCommand> others) {
        if (address.peerId().isPresent()) {
            return address.peerId().get().equals(id);
        }
        return others.stream()
                .flatMap(other -> other.addresses().stream())
                .filter(own -> !own.has(MultiaddrProtocol.P2P_CIRCUIT)
                        && own.components().size() > 1)
                .anyMatch(own -> address.components().contains(own.components().get(1))
                        && (AddressScope.of(address) == AddressScope.THIS_MACHINE
                                || own.components()
                                        .getFirst()
                                        .equals(address.components().getFirst())));
    }
}
