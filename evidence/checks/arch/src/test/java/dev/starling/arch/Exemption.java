package dev.starling.arch;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;

/**
 * A class that may do what its layer may not.
 *
 * @param name the top-level class or the package, below the root package
 * @param forbidden what it may do
 * @param reason why that does no harm
 */
record Exemption(String name, Forbidden forbidden, String reason) {
    static final List<Exemption> ALL = List.of(
            new Exemption("peer.World", Forbidden.EXECUTORS, "only declares the executor that each world provides"),
            new Exemption("sim.SimulatedWorld", Forbidden.EXECUTORS, "returns an executor in virtual time"),
            new Exemption("testbed.compare.DelayedWorld", Forbidden.EXECUTORS, "returns the executor of another world"),
            new Exemption(
                    "internal.simulator.concurrent.VirtualExecutor",
                    Forbidden.EXECUTORS,
                    "runs its tasks as simulated handlers"),
            new Exemption(
                    "internal.simulator.handler.HandlerWatchdog",
                    Forbidden.EXECUTORS,
                    "ends a run whose handler waits for something real; no other outcome depends on it"),
            new Exemption(
                    "internal.simulator.handler.SimHandler",
                    Forbidden.EXECUTORS,
                    "before JDK 24 handlers run on platform threads, still exactly one at a time"),
            new Exemption(
                    "cli.Training",
                    Forbidden.EXECUTORS,
                    "plays several commands at once for the launcher, in place of several processes"),
            new Exemption(
                    "cli.CipherWarmUp",
                    Forbidden.EXECUTORS,
                    "seals zeros for the JVM's compiler before there is a world; nobody waits for it"),
            new Exemption(
                    "cli.frame.NetworkPreloader",
                    Forbidden.EXECUTORS,
                    "has classes initialised on another core before there is a world"),
            new Exemption("cli.transfer.Spool", Forbidden.EXECUTORS, "deletes its folder if a signal ends the JVM"),
            new Exemption(
                    "cli.frame.NativeCrypto",
                    Forbidden.EXECUTORS,
                    "loads a library for all worlds; nobody waits for it"),
            new Exemption(
                    "internal.core.crypto.simulation.SimulationScope",
                    Forbidden.THREADS,
                    "marks the threads that may use caches; no result depends on it"),
            new Exemption(
                    "internal.core.crypto.PasswordSeal",
                    Forbidden.THREADS,
                    "threads share a spare cipher; no result depends on it"),
            new Exemption(
                    "internal.core.crypto.NativeCurves",
                    Forbidden.THREADS,
                    "all threads share a count and checked keys: no outcome depends on either"),
            new Exemption(
                    "cli.host.StreamPipe",
                    Forbidden.EXECUTORS,
                    "a thread that reads stdin, or writes stdout, is held by the kernel as long as that takes"),
            new Exemption(
                    "cli.terminal.BlockingTransfer",
                    Forbidden.EXECUTORS,
                    "waits in a standard stream for a virtual thread, which an interrupt could not wake there"),
            new Exemption(
                    "cli.host.HostEventPrinter",
                    Forbidden.EXECUTORS,
                    "writes to stdout, which may block, for loops that may not"),
            new Exemption(
                    "cli.operations.NodeLog",
                    Forbidden.EXECUTORS,
                    "writes to stderr, which may block, for event loops that must not"),
            new Exemption(
                    "cli.session.TunnelLog",
                    Forbidden.EXECUTORS,
                    "writes to stdout and stderr, which may block, for connections that must not"),
            new Exemption(
                    "cli.up.UpWatchdog",
                    Forbidden.EXECUTORS,
                    "must end the process also when the world's threads are stuck or cannot load their classes"),
            new Exemption(
                    "lab.experiment.Crew",
                    Forbidden.EXECUTORS,
                    "waits for other machines' answers, which virtual threads would hear only when a run here ends"),
            new Exemption(
                    "internal.programs.wasm.EngineMain",
                    Forbidden.EXECUTORS,
                    "the process of a program has one thread, whose stack is as large as programs may need"),
            new Exemption(
                    "internal.core.crypto.ChaCha20Poly1305",
                    Forbidden.THREADS,
                    "a cipher object for each thread, which every message sets up anew: no outcome depends on the thread"),
            new Exemption(
                    "testbed.trace.CollectorClient",
                    Forbidden.SOCKETS,
                    "posts spans that are over to the server that a user names; no peer speaks or waits there"),
            new Exemption("junit.SimulationExtension", Forbidden.EXECUTORS, "runs separate worlds on all processors"),
            new Exemption("junit.Campaign", Forbidden.EXECUTORS, "distributes seeds among those threads"),
            new Exemption(
                    "internal.junit.agent",
                    Forbidden.EXECUTORS,
                    "recognizes the JDK's pools, and copies them for the nodes that use them"),
            new Exemption(
                    "internal.junit.threads.JdkLocks", Forbidden.EXECUTORS, "recognizes the pool of carrier threads"),
            new Exemption(
                    "internal.core.crypto.BouncyCastle",
                    Forbidden.OWN_RANDOMNESS,
                    "only clears thread-local parameters in the class that also supplies random numbers"),
            new Exemption(
                    "internal.core.crypto.JdkAlgorithms",
                    Forbidden.OWN_RANDOMNESS,
                    "passes its caller's seed to the JDK in the form of a SecureRandom"),
            new Exemption("sim.SimulatedHost", Forbidden.FILES, "returns a path on the simulated disk"),
            new Exemption(
                    "internal.host.store",
                    Forbidden.FILES,
                    "only throws and catches NoSuchFileException of a LogFolder"),
            new Exemption("internal.simulator.disk", Forbidden.FILES, "implements a file system in memory"),
            new Exemption(
                    "node.service.JavaCommand", Forbidden.SOCKETS, "only turns the URL of its own jar into a path"),
            socketTypes("internal.simulator.disk"),
            socketTypes("internal.junit.agent.FileStreamHooks"),
            socketTypes("sockets.ConfigurableSocket"),
            socketTypes("sockets.PeerServerSocketFactory"),
            socketTypes("sockets.PeerSocketAddress"),
            socketTypes("sockets.PeerSocketFactory"),
            socketTypes("sockets.SocketExceptions"),
            socketTypes("sockets.SocketSettings"),
            socketTypes("sockets.SocketTransport"),
            socketTypes("sockets.StreamServerSocket"),
            socketTypes("sockets.StreamSocket"),
            socketTypes("http.JdkExchange"),
            socketTypes("ipfs.ContentChannel"),
            socketTypes("ipfs.Ipfs"),
            socketTypes("spaces.Blob"),
            socketTypes("spaces.BlobChannel"),
            counts("Resources"),
            counts("ConnectionScope"),
            counts("StreamScope"),
            counts("Reservation"),
            counts("ResourceScope"),
            counts("ScopeTable"));

    /** These classes present streams through the types of {@code java.net}. */
    private static Exemption socketTypes(String name) {
        return new Exemption(
                name, Forbidden.SOCKETS, "uses the JDK's socket types, but opens no socket and resolves no name");
    }

    /** Connections live on several loops and share one account; that is no machine, and blocks nobody. */
    private static Exemption counts(String name) {
        return new Exemption(
                "internal.libp2p.resources." + name,
                Forbidden.THREADS,
                "counts for several loops at once, with atomic numbers");
    }

    /** Whether this exemption is for {@code type} or a class inside it. */
    boolean covers(JavaClass type, String root) {
        String full = root + "." + name;
        return type.getName().equals(full)
                || type.getName().startsWith(full + "$")
                || type.getPackageName().equals(full);
    }

    /** The classes that are not exempt from {@code forbidden}. */
    static DescribedPredicate<JavaClass> none(Forbidden forbidden, String root) {
        return DescribedPredicate.describe(
                "not exempt",
                type -> ALL.stream()
                        .noneMatch(exemption -> exemption.forbidden == forbidden && exemption.covers(type, root)));
    }
}
