package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.node.control.ControlSocket;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommand.Rank;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This process among those of its profile. Of the processes with the same bootstrap peers, one is the <i>host</i>: it is reachable under
 * the profile's identity, and runs the others' tunnels. A process of a higher {@link Rank} takes that role over. This class is thread-safe.
 */
public final class ProfileProcess implements AutoCloseable {
    private static final String UP_ROLE = "up";
    private static final String HOST_ROLE = "primary-";

    private final RunningCommands running;
    private final String command;
    private List<Multiaddr> bootstrap;
    private final Consumer<String> warnings;
    private final ControlServer server;
    private volatile Rank rank;
    private @Nullable String network;
    private @Nullable ControlSocket socket;
    private RunningPeers.@Nullable Entry entry;
    private boolean hasRole;
    private boolean serving;
    private boolean closed;
    private List<Multiaddr> addresses = List.of();
    private boolean fixed;
    private Optional<String> folderProblem = Optional.empty();

    /**
     * Creates an instance, which other processes cannot see until it publishes something.
     *
     * @param commandName the name for messages, such as {@code starling expose}
     * @param warnings receives each problem with the profile's folder once; it must not block
     */
    public ProfileProcess(
            UserFolders folders, String commandName, Rank rank, List<Multiaddr> bootstrap, Consumer<String> warnings) {
        running = new RunningCommands(folders);
        command = "'" + commandName + "' (process " + ProcessHandle.current().pid() + ")";
        server = new ControlServer(command);
        this.rank = rank;
        this.bootstrap = bootstrap;
        this.warnings = warnings;
    }

    /** Returns a name for the set of bootstrap peers, which is empty without any. */
    private synchronized String network() {
        if (network == null) {
            String peers = bootstrap.stream().map(Multiaddr::toString).sorted().collect(Collectors.joining(" "));
            network = peers.isEmpty()
                    ? ""
                    : Bytes.wrap(Hashes.sha256(Bytes.utf8(peers).toArray()))
                            .hex()
                            .substring(0, 16);
        }
        return network;
    }

    private String hostRole() {
        return HOST_ROLE + network();
    }

    private boolean isInSameNetwork(RunningCommand other) {
        return !network().isEmpty() && other.network().equals(network());
    }

    /** Declares that this process will not try to become the host again, so that it does not keep short commands from that role. */
    public void resign() {
        rank = Rank.SHORT;
        publish();
    }

    public Rank rank() {
        return rank;
    }

    /** Returns the profile's other live processes. */
    public List<RunningCommand> others() {
        return running.others();
    }

    /** Returns a client for another process, or empty if it has no control socket. */
    public Optional<ControlClient> clientOf(RunningCommand other) {
        return running.socketOf(other).map(file -> new ControlClient(other, file, warnings));
    }

    /**
     * Returns the {@code starling up} that is ready to serve this process.
     *
     * @param anyNetwork whether it may have other bootstrap peers than this process
     */
    public Optional<RunningCommand> findUp(boolean anyNetwork) {
        return others().stream()
                .filter(other -> other.rank() == Rank.UP && other.primary() && (anyNetwork || isInSameNetwork(other)))
                .findFirst();
    }

    /** Returns the other process that is the host for these bootstrap peers. */
    public Optional<RunningCommand> findHost() {
        return others().stream()
                .filter(other -> other.primary() && isInSameNetwork(other))
                .findFirst();
    }

    /** Returns the name of the host for a message. */
    public String describeHost() {
        return findHost().map(RunningCommand::command).orElse("another starling command");
    }

    /** Takes the role of the profile's only {@code starling up}, like {@link #claim}. */
    public boolean claimUp() {
        return claimOrWarn(() -> running.claimTwice(UP_ROLE));
    }

    /**
     * Takes an exclusive role, and returns false if another process has it. If the profile's folder cannot be used, it warns and
     * succeeds, because the command can work without the other processes.
     */
    public boolean claim(String role) {
        return claimOrWarn(() -> running.claim(role));
    }

    private boolean claimOrWarn(BooleanSupplier claim) {
        try {
            return claim.getAsBoolean();
        } catch (PeerException unusable) {
            warn(unusable);
            return true;
        }
    }

    /** Tries once to become the host, like {@link #claim}, and blocks while a host of a lower rank hands over. */
    public boolean claimHost() {
        boolean claimed = network().isEmpty() || claimOrWarn(this::lockHostRole);
        synchronized (this) {
            hasRole = claimed;
        }
        return claimed;
    }

    private boolean lockHostRole() {
        // The record keeps the former host and its clients from taking the role back.
        publish();
        if (others().stream()
                .anyMatch(other -> isInSameNetwork(other) && other.rank().compareTo(rank) > 0)) {
            return false;
        }
        if (running.claim(hostRole())) {
            running.removeUnclaimed(HOST_ROLE);
            return true;
        }
        try {
            findHost()
                    .filter(host -> host.rank().compareTo(rank) < 0)
                    .flatMap(this::clientOf)
                    .ifPresent(ControlClient::requestHandOver);
        } catch (PeerException endedOrSuspended) {
            // The lock decides.
        }
        return running.claim(hostRole());
    }

    /** Makes this host that of other bootstrap peers, like {@link #claimHost}. Its clients stay. */
    public void moveTo(List<Multiaddr> peers) {
        synchronized (this) {
            if (!network().isEmpty()) {
                running.release(hostRole());
            }
            bootstrap = peers;
            network = null;
        }
        if (!claimHost()) {
            warnings.accept(describeHost()
                    + " uses the new bootstrap peers with the same identity and does not give way; end it");
        }
        publish();
    }

    /** Sets the task that applies the profile's files when another command has changed them. It may block briefly. */
    public void onReload(Runnable task) {
        server.onReload(task);
    }

    /** Runs these services for the user's other commands, by name. */
    public void offer(Map<String, LocalService> services) {
        server.offer(services);
    }

    /** Lets another command stop this process with a task that must not block. */
    public void onStop(Runnable task) {
        server.onStop(task);
    }

    /** Returns whether {@link #claimHost} has succeeded, and the role has not been handed over since. */
    public synchronized boolean isHost() {
        return hasRole;
    }

    /**
     * Lets the other processes use a host, after {@link #claimHost} has succeeded.
     *
     * @param withdraw makes the host unreachable when another process takes over; it must not block
     */
    public synchronized void serve(ProfileHost host, Runnable withdraw) {
        server.attach(host, () -> handOver(withdraw));
        serving = true;
        publish();
    }

    private void handOver(Runnable withdraw) {
        synchronized (this) {
            if (!serving) {
                return;
            }
            serving = false;
            hasRole = false;
            publish();
        }
        withdraw.run();
        server.detach();
        running.release(hostRole());
    }

    /** Answers {@code starling status} from now on. The supplier may block briefly. */
    public void showStatus(Supplier<List<String>> lines) {
        server.status(lines);
        publish();
    }

    /** Answers like {@link #showStatus}, and lets the user's other profiles find this process until the result is closed. */
    public synchronized Registration showPeer(Map<String, String> environment, Supplier<List<String>> lines) {
        RunningPeers.Entry added = new RunningPeers.Entry(environment, server);
        entry = added;
        showStatus(lines);
        return added;
    }

    /**
     * Publishes the addresses of this process's peers, if they have changed.
     *
     * @param chosen whether the user chose them, so that they will probably be valid again
     */
    public synchronized void showAddresses(List<Multiaddr> current, boolean chosen) {
        addresses = current;
        fixed = chosen;
        publish();
    }

    /** Makes this process visible to the others. It also restores the locks, the socket and the record if they have been deleted. */
    public synchronized void publish() {
        if (closed) {
            return;
        }
        try {
            running.restore();
            Path file = running.ownSocket();
            try {
                listen(file);
            } finally {
                String name = socket == null ? "" : String.valueOf(file.getFileName());
                running.publish(new RunningCommand(
                        command, network(), rank, serving, addresses, fixed, name, ControlProtocol.VERSION));
            }
            folderProblem = Optional.empty();
        } catch (PeerException e) {
            warn(e);
        }
        if (entry != null) {
            if (socket != null && socket.isReachable()) {
                entry.linkTo(socket.file());
            } else {
                // 'starling status' can then still report why the profile's folder is unusable.
                entry.listen(null);
            }
        }
    }

    private void listen(Path file) {
        if (socket != null && !socket.isReachable()) {
            socket.close();
            socket = null;
        }
        if (socket == null) {
            socket = ControlSocket.listen(file, server::serve);
        }
    }

    /** One cause makes many files fail, so only the first failure is reported. */
    private synchronized void warn(PeerException cause) {
        if (folderProblem.isEmpty()) {
            folderProblem = Optional.of(
                    "your other starling commands cannot use this one, and may disturb it: " + cause.getMessage());
            folderProblem.ifPresent(warnings);
        }
    }

    /** Returns why the other processes cannot use this one. */
    public synchronized Optional<String> problem() {
        return folderProblem;
    }

    /** Stops serving the other processes. Call this before closing the host, so that no client starts to use it. */
    public synchronized void stopServing() {
        if (serving) {
            serving = false;
            publish();
        }
        server.detach();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (socket != null) {
            socket.close();
        }
        server.close();
        running.close();
    }
}
