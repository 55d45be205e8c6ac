package dev.starling.node.profile;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Hashes;
import dev.starling.identity.Identity;
import dev.starling.netcheck.AddressScope;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One process's share in the identity of {@code starling init}. Among the processes with the same bootstrap peers, the
 * <i>primary</i> one is reachable through them, and it also answers for the tunnels of the others.
 */
public final class SharedIdentity implements AutoCloseable {
    /** How a process wants to use the identity, with its bootstrap peers and the addresses that it will dial. */
    public record Request(IdentityUse use, List<Multiaddr> bootstrap, List<Multiaddr> dialed) {}

    private final RunningCommands running;
    private final Identity identity;
    private final String network;
    private final boolean listens;
    private volatile boolean primary;

    private SharedIdentity(RunningCommands running, Identity identity, Request request) {
        this.running = running;
        this.identity = identity;
        String bootstrap =
                request.bootstrap().stream().map(Multiaddr::toString).sorted().collect(Collectors.joining(" "));
        network = bootstrap.isEmpty()
                ? ""
                : Bytes.wrap(Hashes.sha256(Bytes.utf8(bootstrap).toArray()))
                        .hex()
                        .substring(0, 16);
        listens = request.use() == IdentityUse.SERVER || request.use() == IdentityUse.MEMBER;
    }

    /** Returns this process's share, or null if it must use another identity. */
    public static @Nullable SharedIdentity acquire(
            UserFolders folders, Identity identity, Request request, Consumer<String> warnings) {
        RunningCommands running = new RunningCommands(folders);
        SharedIdentity share = new SharedIdentity(running, identity, request);
        try {
            if (share.mayBeUsed(request)) {
                share.primary = share.listens && share.lockPrimaryRole();
                return share;
            }
        } catch (PeerException readOnly) {
            warnings.accept(readOnly.getMessage() + "; other starling commands of this user may disturb this one");
            share.close();
            share.primary = share.listens;
            return share;
        }
        share.close();
        return null;
    }

    private boolean mayBeUsed(Request request) {
        List<RunningCommand> others = running.others();
        // A host refuses connections from its own id.
        if (request.dialed().stream().anyMatch(address -> leadsToSelf(address, others))) {
            return false;
        }
        return switch (request.use()) {
            case MEMBER -> others.isEmpty() && running.claim("member");
            case CLIENT ->
                request.bootstrap().stream().noneMatch(address -> address.has(MultiaddrProtocol.DNSADDR))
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
                        && (AddressScope.of(address) == AddressScope.THIS_MACHINE
                                || own.components()
                                        .getFirst()
                                        .equals(address.components().getFirst())));
    }

    public Identity identity() {
        return identity;
    }

    /** Returns whether other peers can connect to this process. */
    public boolean listens() {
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

    public void publish(
            String commandName,
            boolean hasListenAddress,
            List<Multiaddr> addresses,
            List<TunnelDeclaration> own,
            List<String> serving) {
        String command =
                "'" + commandName + "' (process " + ProcessHandle.current().pid() + ")";
        running.publish(new RunningCommand(command, network, primary, addresses, hasListenAddress, own, serving));
    }

    @Override
    public void close() {
        running.close();
    }
}
