package dev.starling.cli.frame;

import dev.starling.cli.terminal.OutputKind;
import dev.starling.cli.terminal.StandardDescriptor;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.http.address.HostAddresses;
import dev.starling.internal.sockets.version.BuildVersion;
import dev.starling.net.RealWorld;
import dev.starling.node.network.PublicServices;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The commands' access to the network, the terminal and the process's signals. Tests override the parts that they replace. */
public class CommandEnvironment {
    private final Runnable prepared;

    public CommandEnvironment() {
        this(() -> {});
    }

    private CommandEnvironment(Runnable prepared) {
        this.prepared = prepared;
    }

    /** Starts preloading the network stack, for a command that opens a host at once. */
    public static CommandEnvironment withPreloading() {
        return new CommandEnvironment(NetworkPreloader.begin(RealWorld::open)::await);
    }

    static BuildInfo buildInfo() {
        return new BuildInfo(BuildVersion.CURRENT.version(), BuildVersion.CURRENT.commit());
    }

    /**
     * Opens a world for one command, which must close it.
     *
     * @param problems receives human-readable errors, on any thread
     */
    public final World open(Consumer<String> problems) {
        return open(problems, () -> {}, TlsFiles.NONE);
    }

    /**
     * Opens a world like {@link #open(Consumer)}, with TLS certificates.
     *
     * @param broken called if a peer terminates unexpectedly, on any thread
     */
    public World open(Consumer<String> problems, Runnable broken, TlsFiles files) {
        prepared.run();
        if (Platform.current().hasScopedResolvers()) {
            MacDnsWarning.LOGGER.setLevel(Level.SEVERE);
        }
        RealWorld world = RealWorld.open((text, cause) -> problems.accept(
                        text + " (" + (cause instanceof PeerException ? cause.getMessage() : cause) + ")"))
                .onInvariantViolation(peer -> broken.run())
                // Most commands report these problems themselves, in terms of their options. The others redirect their
                // peer's log.
                .onProblem((level, message) -> {});
        if (files.certificate() != null) {
            world.certificate(files.certificate(), files.key());
        }
        return files.trusted() == null ? world : world.trustCertificates(files.trusted());
    }

    /**
     * On macOS, Netty warns that it lacks the native library for the system's per-domain name servers. Starling resolves addresses with the
     * system's resolver, and needs Netty only for the TXT records of bootstrap lists, for which the primary servers suffice.
     */
    private static final class MacDnsWarning {
        /** The log manager holds loggers only weakly, and would forget the level. */
        static final Logger LOGGER = Logger.getLogger("io.netty.resolver.dns.DnsServerAddressStreamProviders");

        private MacDnsWarning() {}
    }

    /** Passes a world's lines about lasting problems, such as an unreachable bootstrap peer, to a listener on any thread. */
    public final void logProblems(World world, BiConsumer<System.Logger.Level, String> listener) {
        ((RealWorld) world).onProblem(listener);
    }

    /** Replaces the additional certificates that a running world trusts. */
    public final void trust(World world, @Nullable Path certificates) {
        ((RealWorld) world).trustCertificates(certificates);
    }

    /** Contacts the public services, and blocks until it is known which of them work. */
    public PublicServices testPublicServices(World world, List<String> bootstrap, URI mailbox, Duration timeout) {
        try (LinkDriver http = InternalWorld.of(world).newLinkDriver()) {
            return PublicServices.test(world, http, bootstrap, mailbox, timeout);
        }
    }

    /** Resolves a host name, preferring IPv4, or returns empty. Blocks without a timeout. */
    public Optional<IpAddress> lookUp(String host) {
        return HostAddresses.lookUp(host);
    }

    /** Returns this machine's addresses, externally reachable ones first. */
    public List<IpAddress> ownAddresses() {
        return HostAddresses.localAddresses();
    }

    /** Returns this machine's host name, or an empty string. */
    public String ownName() {
        return HostAddresses.localHostName();
    }

    /** Returns whether stdin is an interactive terminal. */
    public boolean isInteractive() {
        return StandardDescriptor.IN.isTerminal();
    }

    /** Returns the destination of stdout. */
    public OutputKind outputKind() {
        return OutputKind.ofProcess();
    }

    /** Forwards the first termination signal to {@code stop}. A second one ends the process. */
    public void signalsTo(StopSignal stop) {
        Signals.install(stop);
    }

    /**
     * Makes SIGHUP run {@code reload} on a thread of its own. Call this after {@link #signalsTo}.
     *
     * @return false if this process cannot receive SIGHUP
     */
    public boolean hangupTo(Runnable reload) {
        return Signals.onHangup(reload);
    }
}
