package dev.starling.cli.identity;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.ProfileIdentity;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds this user's ticket without using the network. */
final class OwnTicket {
    /** More addresses would make the QR code too large for a terminal. */
    private static final int RUNNING_ADDRESSES_MAX = 4;

    private OwnTicket() {}

    /**
     * Returns the ticket.
     *
     * @param key a key file or state folder, or null for the identity of {@code init}
     * @param announced addresses that the user knows to lead to this peer
     */
    static Ticket of(Shell shell, @Nullable Path key, List<Multiaddr> bootstrap, List<Multiaddr> announced) {
        Identity identity = key != null
                ? KeyFile.read(key, false)
                : ProfileIdentity.stored(shell)
                        .orElseThrow(() ->
                                new CommandFailed("this user has no identity yet; create one with 'starling init'"));
        List<Multiaddr> addresses = new ArrayList<>(announced);
        addresses.addAll(running(shell, identity.peerId(), bootstrap));
        return Ticket.of(identity.peerId(), addresses, bootstrap);
    }

    /** A seed finds the peer at any time, so with one, only addresses that will be valid again are worth their length. */
    private static List<Multiaddr> running(Shell shell, PeerId id, List<Multiaddr> bootstrap) {
        boolean hasSeed = bootstrap.stream().anyMatch(address -> !address.has(MultiaddrProtocol.DNSADDR));
        List<RunningCommand> commands = List.of();
        for (UserFolders folders : UserFolders.of(shell.environment()).stream().toList()) {
            try (RunningCommands running = new RunningCommands(folders)) {
                commands = running.others();
            }
        }
        List<Multiaddr> all = commands.stream()
                .filter(command -> command.fixed() || (command.primary() && !hasSeed))
                .flatMap(command -> command.addresses().stream())
                .filter(address -> address.peerId().filter(id::equals).isPresent())
                .sorted(Comparator.comparing(AddressScope::of))
                .toList();
        boolean onlyLoopback = all.stream().allMatch(address -> AddressScope.of(address) == AddressScope.THIS_MACHINE);
        return all.stream()
                .filter(address -> onlyLoopback || AddressScope.of(address) != AddressScope.THIS_MACHINE)
                .limit(RUNNING_ADDRESSES_MAX)
                .toList();
    }
}
