package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.identity.Identity;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.host.LocalService;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.host.Registration;
import dev.starling.node.host.SharedIdentity;
import dev.starling.node.host.Withdrawal;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.RunningCommand.Rank;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The share in the profile's identity of a command that needs a peer of its own, such as {@code chat} or {@code host}. If it listens and
 * comes first, it is the profile's host until a command of a higher rank starts.
 */
public final class ProfileShare implements AutoCloseable {
    static final String TAKEN_OVER = "another starling command has taken over this profile's identity";

    private final Identity identity;
    private final Console console;
    private final ProfileProcess process;
    private final HostKeeper keeper;
    private final HostSettings settings;
    private final Withdrawal withdrawal = new Withdrawal();
    private Runnable afterTakeover = this::reportLoss;
    private boolean takenOver;

    private ProfileShare(Shell shell, Console console, HostSettings settings, Identity identity) {
        this.identity = identity;
        this.console = console;
        this.settings = settings;
        keeper = new HostKeeper(shell, console, settings.hasListenAddress());
        process = new ProfileProcess(
                UserFolders.required(shell.environment()),
                settings.commandName(),
                settings.use().rank(),
                settings.bootstrap(),
                keeper::note);
    }

    /** Returns this process's share, or null if it must use another identity. */
    static @Nullable ProfileShare acquire(Shell shell, Console console, HostSettings settings) {
        Identity identity = settings.use() == IdentityUse.NONE
                ? null
                : ProfileIdentity.stored(shell).orElse(null);
        if (identity == null) {
            return null;
        }
        ProfileShare share = new ProfileShare(shell, console, settings, identity);
        if (!SharedIdentity.mayBeUsed(share.process, identity.peerId(), settings.use(), settings.dialed())) {
            share.close();
            return null;
        }
        if (share.listens() && !share.process.claimHost()) {
            share.process.resign();
        }
        return share;
    }

    private boolean listens() {
        return settings.use().rank() != Rank.CLIENT;
    }

    Identity identity() {
        return identity;
    }

    /** Returns whether this process is the one that is reachable through its bootstrap peers. */
    public boolean isHost() {
        return process.isHost();
    }

    /** Returns whether another process of the profile listens with its identity. */
    boolean isBesideHost() {
        return process.others().stream().anyMatch(other -> other.rank() != Rank.CLIENT);
    }

    /** Returns the name of the process that is the host, for a message. */
    public String describeHost() {
        return process.describeHost();
    }

    void configure(PeerOptions options) {
        options.reservesRelays(isHost());
        if (isHost()) {
            Tunnels.allowManyConnections(options);
            withdrawal.install(options);
        }
    }

    /** Publishes the peer, and lets the profile's other commands use it if it is the host. */
    void start(Peer peer) {
        if (!listens()) {
            return;
        }
        ProfileHost host = keeper.add(peer, peer.identity(), /* listens= */ true, process, notice -> {});
        if (isHost()) {
            process.showStatus(keeper::activity);
            process.serve(host, () -> withdraw(peer));
        }
    }

    /** Adds the peer's own line to the response to {@code starling status}, until the result is closed. */
    Registration showStatus(
            Map<String, String> environment, Supplier<String> line, Map<String, LocalService> services) {
        process.offer(services);
        boolean servesOthers = isHost();
        return process.showPeer(
                environment,
                () -> Stream.concat(Stream.of(line.get()), servesOthers ? keeper.activity().stream() : Stream.empty())
                        .toList());
    }

    private void withdraw(Peer peer) {
        Contacts contacts = keeper.contacts();
        withdrawal.fromContacts(peer, id -> contacts.nameOf(id).isPresent(), settings.hasListenAddress());
        process.resign();
        synchronized (this) {
            takenOver = true;
            afterTakeover.run();
        }
    }

    /** Replaces the warning at a takeover with a task that does not block. After a takeover, the task runs at once. */
    public synchronized void onTakeover(Runnable task) {
        afterTakeover = task;
        if (takenOver) {
            task.run();
        }
    }

    private void reportLoss() {
        keeper.note(TAKEN_OVER
                + ", so peers can no longer call this command through a relay, and its connections with your contacts end;"
                + " it keeps its other connections, can still dial"
                + (settings.use() == IdentityUse.MEMBER
                        ? ", and gets an identity of its own if you start it again"
                        : console.advice(", and gets an identity of its own with ", "--state", " DIR")));
    }

    /** Call this before the peer is closed. */
    void stop() {
        keeper.stop();
        process.stopServing();
    }

    @Override
    public void close() {
        stop();
        process.close();
        keeper.log().close();
    }
}
