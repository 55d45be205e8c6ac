package dev.starling.conformance;

import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Hosts in the network namespaces of {@code lab.sh}, all in this JVM. Each host has its own world, whose threads inherit the
 * namespace of the program that starts them.
 */
final class KernelNetwork implements Network {
    private static final int CLONE_NEWNET = 0x40000000;
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final LabShell shell;
    private final List<KernelHost> hosts = new CopyOnWriteArrayList<>();

    KernelNetwork(LabShell shell) {
        this.shell = shell;
    }

    @Override
    public Host add(NatKind nat) {
        int number = NUMBERS.incrementAndGet();
        KernelHost host = new KernelHost("h" + number);
        if (nat == NatKind.OPEN) {
            shell.run("lab_public " + host.name + " " + publicIp(number));
        } else {
            // Every home has the same private network, as many real ones do.
            shell.run("lab_public r-%1$s %3$s; lab_behind r-%1$s %2$s %3$s %1$s eth0 10.0.1"
                    .formatted(host.name, nat.name().toLowerCase(Locale.ROOT), publicIp(number)));
        }
        hosts.add(host);
        return host;
    }

    private static String publicIp(int number) {
        return "11.0." + number % 250 + "." + (1 + number / 250);
    }

    /** Moves the calling thread into a namespace. */
    @SuppressWarnings("restricted")
    private static void enter(String namespace) {
        Linker linker = Linker.nativeLinker();
        SymbolLookup libc = linker.defaultLookup();
        ValueLayout number = ValueLayout.JAVA_INT;
        int result;
        try (Arena arena = Arena.ofConfined()) {
            int file = (int) linker.downcallHandle(
                            libc.findOrThrow("open"),
                            FunctionDescriptor.of(number, ValueLayout.ADDRESS, number),
                            Linker.Option.firstVariadicArg(2))
                    .invokeExact(arena.allocateFrom("/run/netns/" + namespace), 0);
            result = (int)
                    linker.downcallHandle(libc.findOrThrow("setns"), FunctionDescriptor.of(number, number, number))
                            .invokeExact(file, CLONE_NEWNET);
            linker.downcallHandle(libc.findOrThrow("close"), FunctionDescriptor.ofVoid(number))
                    .invokeExact(file);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot enter the namespace " + namespace, e);
        }
        if (result != 0) {
            throw new IllegalStateException("cannot enter the namespace " + namespace);
        }
    }

    /** Closes the worlds in the background, because one that is disconnected waits for its timeouts. */
    @Override
    public void close() {
        hosts.forEach(host -> host.execute(host.world::close));
    }

    private final class KernelHost implements Host, Executor {
        final String name;
        final World world = RealWorld.open();

        KernelHost(String name) {
            this.name = name;
        }

        @Override
        public void execute(Runnable task) {
            Thread.ofPlatform().daemon().name(name).start(task);
        }

        @Override
        public <T> T call(Function<World, T> program) {
            try {
                return CompletableFuture.supplyAsync(
                                () -> {
                                    enter(name);
                                    return program.apply(world);
                                },
                                this)
                        .join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }

        @Override
        public void disconnect(Duration duration) {
            // The kernel ends the outage itself, so its length does not depend on the load.
            shell.run("""
lab_in r-%s nft 'table ip outage {
  set hosts { type ipv4_addr; flags timeout; elements = { 10.0.1.2 timeout %ds }; }
  chain cut { type filter hook forward priority -1; ip saddr @hosts drop; ip daddr @hosts drop; }
}'
""".formatted(name, duration.toSeconds()));
        }

        /** Linux forgets the masqueraded flows of an address that is removed, in the background. */
        @Override
        public void changePublicAddress() {
            shell.run("lab_renumber " + name + " " + publicIp(NUMBERS.incrementAndGet()));
        }
    }
}
