package dev.starling.cli.session;

import dev.starling.cli.address.JoinAddresses.Scope;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.RunningCommand;
import dev.starling.cli.profile.RunningCommands;
import dev.starling.cli.profile.TunnelDeclaration;
import dev.starling.cli.profile.UserFolders;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Hashes;
import dev.starling.identity.Identity;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One process's share in the identity of {@code starling init}. Among the processes with the same bootstrap peers, the
 * <i>primary</i> one is reachable through them, and it also answers for the tunnels of the others.
 */
public final class SharedIdentity implements AutoCloseable {
    private final RunningCommands running;
    private final Identity identity;
    private final String network;
    private final boolean listens;
    private volatile boolean primary;

    private SharedIdentity(RunningCommands running, Identity identity, HostSettings settings) {
        this.running = running;
        this.identity = identity;
        String bootstrap =
                settings.bootstrap().stream().map(Multiaddr::toString).sorted().collect(Collectors.joining(" "));
        network = bootstrap.isEmpty()
                ? ""
                : Bytes.wrap(Hashes.sha256(Bytes.utf8(bootstrap).toArray()))
                        .hex()
                        .substring(0, 16);
        listens = settings.use() == IdentityUse.SERVER || settings.use() == IdentityUse.MEMBER;
    }

    /** Reads the profile's identity, or returns empty if {@code init} has not run. */
    public static Optional<Identity> stored(Shell shell) {
        return UserFolders.of(shell.environment())
                .filter(UserFolders::hasIdentity)
                .map(folders -> shell.worlds().keys().read(folders.identityFile(), false));
    }

    /** Returns this process's share, or null if it must use another identity. */
    static @Nullable SharedIdentity acquire(Shell shell, Console console, HostSettings settings) {
        Identity identity =
                settings.use() == IdentityUse.NONE ? null : stored(shell).orElse(null);
        if (identity == null) {
            return null;
        }
        RunningCommands running = new RunningCommands(UserFolders.required(shell.environment()));
        SharedIdentity share = new SharedIdentity(running, identity, settings);
        try {
            if (share.mayBeUsed(settings)) {
                share.primary = share.listens && share.lockPrimaryRole();
                return share;
            }
        } catch (PeerException readOnly) {
            console.note(readOnly.getMessage() + "; other starling commands of this user may disturb this one");
            share.close();
            share.primary = share.listens;
            return share;
        }
        share.close();
        return null;
    }

    private boolean mayBeUsed(HostSettings settings) {
        List<RunningCommand> others = running.others();
        // A host refuses connections from its own id.
        if (settings.dialed().stream().anyMatch(address -> leadsToSelf(address, others))) {
            return false;
        }
        return switch (settings.use()) {
            case MEMBER -> others.isEmpty() && running.claim("member");
            case CLIENT ->
                settings.bootstrap().stream().noneMatch(address -> address.has(MultiaddrProtocol.DNSADDR))
                        || others.stream().noneMatch(RunningCommand::primary);
            case SERVER, AUTHENTICATED_CLIENT -> true;
            case NONE -> false;
        };
    }

    private boolean leadsToSelf(Multiaddr address, List<RunningCommand> others) {
        if (address.peerId().isPresent()) {
            return address.peerId().get().equals(identity.peerId());
        }
        return others.stream()
                .flatMap(other -> other.addresses().stream())
                .filter(own -> !own.has(MultiaddrProtocol.P2P_CIRCUIT)
                        && own.components().size() > 1)
                .anyMatch(own -> address.components().contains(own.components().get(1))
                        && (Scope.of(address) == Scope.THIS_MACHINE
                                || own.components()
                                        .getFirst()
                                        .equals(address.components().getFirst())));
    }

    Identity identity() {
        return identity;
    }

    /** Returns whether other peers can connect to this process. */
    boolean listens() {
        return listens;
    }

    public boolean isPrimary() {
        return primary;
    }

    /** Becomes the primary process if there is none, and returns whether this process is it. */
    public boolean claimPrimary() {
        try {
            if (!primary && lockPrimaryRole()) {
                primary = true;
            }
        } catch (PeerException temporary) {
            // The lock could be tested at the start, and the caller tries again.
        }
        return primary;
    }

    private boolean lockPrimaryRole() {
        return network.isEmpty() || running.claim("primary-" + network);
    }

    /** Returns the other listening processes that have the same bootstrap peers. */
    public List<RunningCommand> siblings() {
        return running.others().stream()
                .filter(other -> !network.isEmpty() && other.network().equals(network))
                .toList();
    }

    /** Returns the name of the primary process for a message. */
    public String describePrimary() {
        return siblings().stream()
                .filter(RunningCommand::primary)
                .map(RunningCommand::command)
                .findFirst()
                .orElse("another starling command");
    }

    void publish(HostSettings settings, List<Multiaddr> addresses, List<TunnelDeclaration> own, List<String> serving) {
        String command = "'" + settings.commandName() + "' (process "
                + ProcessHandle.current().pid() + ")";
        running.publish(
                new RunningCommand(command, network, primary, addresses, settings.hasListenAddress(), own, serving));
    }

    @Override
    public void close() {
        running.close();
    }
}
