import com.sun.management.ThreadMXBean;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** Lists the rows, or measures the one that its argument names. The other classes of this folder declare them. */
public class Operations {
    static final Duration WAIT = Duration.ofSeconds(50);
    static final Random RANDOM = new Random(1);
    private static final int ROUNDS_MAX = 8;
    private static final long ROUNDS_NS = 2_000_000_000L;
    private static final Map<String, Row> ROWS = new LinkedHashMap<>();
    private static final Map<Long, Long> THREAD_NS = new HashMap<>();
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();
    private static RealWorld world;
    /** Takes results, so that the compiler cannot remove the work. */
    static Object sink;

    interface Timed {
        void run() throws Exception;
    }

    /** Prepares an input of a size, and returns the part that is measured. */
    interface Work {
        Timed prepare(int size) throws Exception;
    }

    interface Step {
        void run(int index) throws Exception;
    }

    private record Row(String description, int size, Work work, String layer, Work beneath) {}

    private record Time(double cpuMs, double elapsedMs) {
        Time min(Time other) {
            return new Time(Math.min(cpuMs, other.cpuMs), Math.min(elapsedMs, other.elapsedMs));
        }
    }

    public static void main(String[] args) throws Exception {
        DocumentRows.declare();
        PeerRows.declare();
        LocalRows.declare();
        if (args.length == 0) {
            ROWS.forEach((name, row) -> System.out.printf("%-19s %s%n", name, row.description));
            return;
        }
        try {
            measure(args[0], ROWS.get(args[0]));
        } catch (Exception | Error failed) {
            failed.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    static void row(String name, String description, int size, Work work, String layer, Work beneath) {
        ROWS.put(name, new Row(description, size * Integer.getInteger("scale", 1), work, layer, beneath));
    }

    private static void measure(String name, Row row) throws Exception {
        cpuNs();
        Time coldBeneath = time(row.beneath, row.size);
        Time cold = time(row.work, row.size);
        Time small = cold;
        Time large = new Time(Double.MAX_VALUE, Double.MAX_VALUE);
        Time beneath = large;
        long endNs = System.nanoTime() + ROUNDS_NS;
        for (int round = 0; round < ROUNDS_MAX && (round == 0 || System.nanoTime() < endNs); round++) {
            beneath = beneath.min(time(row.beneath, 10 * row.size));
            large = large.min(time(row.work, 10 * row.size));
            small = small.min(time(row.work, row.size));
        }
        System.out.printf(
                Locale.ROOT, "| %s | %s | %,d | %.1f | %.1f | %.1f | %.1f | %.1f | %.0f |%n", name, row.layer, row.size, cold.cpuMs,
                cold.cpuMs / coldBeneath.cpuMs, large.cpuMs, large.cpuMs / beneath.cpuMs, large.cpuMs / small.cpuMs, large.elapsedMs);
    }

    private static Time time(Work work, int size) throws Exception {
        Timed timed = work.prepare(size);
        long cpuNs = cpuNs();
        long startNs = System.nanoTime();
        timed.run();
        long elapsedNs = System.nanoTime() - startNs;
        Time time = new Time((cpuNs() - cpuNs) / 1e6, elapsedNs / 1e6);
        if (world != null) {
            world.drain(Duration.ZERO);
            world = null;
        }
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
        return time;
    }

    /** The last reading of a thread that has ended stays in the sum. The kernel counts the time of children in steps of 10 ms. */
    private static long cpuNs() throws IOException {
        String[] stat = Files.readString(Path.of("/proc/self/stat")).split(" ");
        long sum = (Long.parseLong(stat[15]) + Long.parseLong(stat[16])) * 10_000_000;
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (long id : threads.getAllThreadIds()) {
            THREAD_NS.merge(id, threads.getThreadCpuTime(id), Math::max);
        }
        for (long each : THREAD_NS.values()) {
            sum += each;
        }
        return sum;
    }

    static void repeat(int count, Step step) throws Exception {
        for (int i = 0; i < count; i++) {
            step.run(i);
        }
    }

    static Timed times(int count, Step step) {
        return () -> repeat(count, step);
    }

    static void require(boolean met) {
        if (!met) {
            throw new IllegalStateException("the result is wrong or late");
        }
    }

    static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static Path folder() throws IOException {
        return Files.createTempDirectory("operations");
    }

    /** Returns a resource that is closed after the present measurement. */
    static <T extends AutoCloseable> T closing(T resource) {
        OPEN.push(resource);
        return resource;
    }

    /** Returns the world of the present measurement. */
    static RealWorld world() {
        if (world == null) {
            world = RealWorld.open();
        }
        return world;
    }

    static Peer peer() {
        return world().peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
    }

    static Peer peer(StateFolder state) {
        return world().peer(state.identity(), options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0").store(state.store()));
    }

    static Peer storingPeer() throws IOException {
        return peer(closing(StateFolder.open(folder())));
    }

    static Peer clientOf(Peer server) {
        Peer client = peer();
        client.connect(server.addresses().getFirst());
        return client;
    }
}
