import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A host in a network namespace. Many share one JVM, which then compiles their code only once. A thread inherits the namespace of its
 * creator, so each host has its own world, whose threads all descend from that of its executor.
 */
record Home(ExecutorService executor, RealWorld world, Peer peer) implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x40000000;

    static Home open(String namespace, String relay, String... listen) throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        return executor.submit(() -> {
                    enter(namespace);
                    RealWorld world = RealWorld.open();
                    return new Home(executor, world, world.peer(options -> {
                        options.srp(false).bootstrap(relay);
                        for (String address : listen) {
                            options.listen(address);
                        }
                    }));
                })
                .get();
    }

    @Override
    public void close() {
        executor.execute(world::close);
        executor.close();
    }

    private static void enter(String namespace) {
        Linker linker = Linker.nativeLinker();
        MethodHandle open = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("open"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        MethodHandle setns = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("setns"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        int result;
        try (Arena arena = Arena.ofConfined()) {
            int file = (int) open.invokeExact(arena.allocateFrom("/run/netns/" + namespace), 0);
            result = (int) setns.invokeExact(file, CLONE_NEWNET);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot enter the namespace " + namespace, e);
        }
        if (result != 0) {
            throw new IllegalStateException("cannot enter the namespace " + namespace);
        }
    }
}
