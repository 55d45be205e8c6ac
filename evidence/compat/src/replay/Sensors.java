import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Observes faults from inside the nodes. In the middle of each second, a node tests its clocks, its name server, its disk and its paths
 * to the others. The results are coarse and involve no protocol, so they do not depend on Starling's timing.
 */
final class Sensors {
    static final List<String> PUBLIC_NODES = List.of("alice", "bob", "carol");
    static final int SECONDS = 7;

    private static final int DATAGRAMS = 50;
    private static final int WRITES = 50;
    private static final int PORT = 7000;
    private static final Set<String> COUNTERS =
            Set.of("connection-reset", "nat-reboot", "address-change", "disk-full", "disk-error");

    private record Probe(String subject, int second) {}

    private final Simulation simulation;
    private final SimulatedWorld world;
    private final Duration began;
    private final long beganEpochMs;
    private final Map<String, Set<Integer>> symptoms = new HashMap<>();
    private final Map<Probe, Integer> undelivered = new HashMap<>();
    private final Map<Probe, String> lookups = new HashMap<>();

    Sensors(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world().latency(Duration.ofMillis(10), Duration.ofMillis(10));
        world.dns().address("sensor.test", simulation.seedNode().host().ip());
        began = simulation.now();
        beganEpochMs = world.clock().millis();
    }

    void run(Node node) {
        if (node.starts() > 1) {
            note(node.name() + " restarts", (int) (nowMs() / 1000));
        }
        LinkDriver links = InternalWorld.of(world).newLinkDriver();
        DatagramRun<Integer> socket = world.newDatagramDriver()
                .open(new DatagramJob<Integer, Void>(
                        "sensor",
                        (input, env) -> handle(node, input, env),
                        List.of(Endpoint.parse("0.0.0.0:" + PORT)),
                        2,
                        event -> {},
                        Throwable::printStackTrace));
        socket.begin();
        long bootMs = world.elapsed().toMillis() - nowMs();
        while (true) {
            world.sleep(Duration.ofMillis(1000 - (nowMs() + 500) % 1000));
            int second = (int) (nowMs() / 1000);
            if (Math.abs(nowMs() % 1000 - 500) > 100) {
                note(node.name() + " has a late timer", second);
                continue;
            }
            testClock(node.name() + "'s wall clock", world.clock().millis() - beganEpochMs, second);
            testClock(node.name() + "'s monotonic clock", world.elapsed().toMillis() - bootMs, second);
            testDisk(node, second);
            testDns(links, new Probe(node.name() + "'s lookup", second));
            socket.command(second);
        }
    }

    private void testClock(String clock, long readMs, int second) {
        long offset = Math.round((readMs - nowMs()) / 1000.0);
        if (offset != 0) {
            note(clock + " is off by " + offset + " s", second);
        }
    }

    private void testDisk(Node node, int second) {
        int failed = 0;
        for (int i = 0; i < WRITES; i++) {
            try {
                Files.write(node.folder().resolve(second + "-" + i), new byte[16]);
            } catch (IOException e) {
                failed++;
            }
        }
        if (failed > 0) {
            note(node.name() + " fails " + (failed == WRITES ? "all" : "some") + " writes", second);
        }
    }

    private void testDns(LinkDriver links, Probe probe) {
        long askedMs = nowMs();
        lookups.put(probe, " gets no address");
        links.resolve(Multiaddr.parse("/dns4/sensor.test/tcp/1"), done -> {
            long seconds = Math.round((nowMs() - askedMs) / 1000.0);
            if (done.problems().isEmpty()) {
                lookups.compute(probe, (_, _) -> seconds == 0 ? null : " takes " + seconds + " s");
            }
        });
    }

    private void handle(Node node, DatagramInput<Integer> input, Env<? super DatagramOutput<Void>> env) {
        if (input instanceof DatagramInput.Command<Integer>(Integer second)) {
            for (Node other : simulation.nodes()) {
                if (!other.equals(node) && PUBLIC_NODES.contains(other.name())) {
                    undelivered.put(new Probe(node.name() + " to " + other.name(), second), DATAGRAMS);
                    for (int i = 0; i < DATAGRAMS; i++) {
                        byte[] data = {(byte) PUBLIC_NODES.indexOf(node.name()), second.byteValue()};
                        env.out(new DatagramOutput.Send<>(0, new Endpoint(other.host().ip(), PORT), data));
                    }
                }
            }
        } else if (input instanceof DatagramInput.Received<Integer> received) {
            Probe probe = new Probe(PUBLIC_NODES.get(received.data()[0]) + " to " + node.name(), received.data()[1]);
            undelivered.merge(probe, -1, Integer::sum);
            if (nowMs() / 1000 > probe.second()) {
                note(probe.subject() + " is late", probe.second());
            }
        }
    }

    /** Returns each symptom with the seconds in which it occurred. */
    List<String> report() {
        lookups.forEach((probe, result) -> note(probe.subject() + result, probe.second()));
        undelivered.forEach((probe, count) -> {
            if (count > 0) {
                note(probe.subject() + " loses " + (count == DATAGRAMS ? "all" : "some"), probe.second());
            }
        });
        List<String> lines = new ArrayList<>();
        symptoms.forEach((symptom, seconds) -> lines.add(symptom + " " + seconds));
        for (Node node : simulation.nodes()) {
            Set<String> counted = node.host().counters().keySet();
            counted.stream().filter(COUNTERS::contains).forEach(name -> lines.add(node.name() + " counts " + name));
            if (counted.contains("lost-write") || counted.contains("torn-write")) {
                lines.add(node.name() + " has lost or torn writes");
            }
        }
        return lines;
    }

    private void note(String symptom, int second) {
        symptoms.computeIfAbsent(symptom, _ -> new TreeSet<>()).add(second);
    }

    private long nowMs() {
        return simulation.now().minus(began).toMillis();
    }
}
