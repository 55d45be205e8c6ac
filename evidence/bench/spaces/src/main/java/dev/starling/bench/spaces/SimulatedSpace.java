package dev.starling.bench.spaces;

import static dev.starling.bench.spaces.Subject.require;

import dev.starling.documents.OpenDocument;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A space whose devices are behind port-restricted NATs of their own, and find each other through a seed. */
final class SimulatedSpace implements Subject {
    private static final Duration ONE_WAY = Duration.ofMillis(50);
    private static final Duration SETTLING = Duration.ofMinutes(20);
    private static final int TCP_HEADER_BYTES = 40;
    private static final int UDP_HEADER_BYTES = 28;

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ONE_WAY, ONE_WAY);
    private final Seed seed = Seed.start(world);
    private final List<Peer> peers = new ArrayList<>();
    private final Map<Integer, Long> bytesBySite = new HashMap<>();

    SimulatedSpace() {
        SimulatorAccess.simulator(world).add(packet -> {
            long bytes = (long) packet.data().length + (packet.stream() ? TCP_HEADER_BYTES : UDP_HEADER_BYTES);
            bytesBySite.merge(packet.fromSite(), bytes, Long::sum);
            return Rule.Verdict.PASS;
        });
    }

    @Override
    public Map<String, ?> execute(String command, JsonNode arguments) {
        return switch (command) {
            case "roundTrips" -> Map.of("roundTrips", roundTrips());
            case "gather" -> {
                gather(
                        arguments.required("devices").asInt(),
                        arguments.required("documents").asInt());
                yield Map.of();
            }
            case "idle" ->
                idle(
                        Duration.ofHours(arguments.required("hours").asInt()),
                        arguments.required("alone").asBoolean());
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    private void gather(int devices, int documents) {
        Space founded = newDevice().create("Benchmark", "Founder");
        String link = founded.invite("Guest", Role.WRITER, terms -> terms.uses(devices - 1))
                .link();
        for (int guest = 1; guest < devices; guest++) {
            LargeSpace.writeTitles(newDevice().join(link, TIMEOUT), guest, devices, documents);
        }
        world.run(SETTLING);
        for (int device = 0; device < devices; device++) {
            Space space = spaceOf(device);
            require(
                    space.members().size() == devices && space.documents().size() == documents,
                    "device " + device + " is behind");
        }
    }

    private Spaces newDevice() {
        peers.add(world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(seed.address())));
        require(peers.getLast().awaitReachable(TIMEOUT), "device " + peers.size() + " has no reservation at the seed");
        return Spaces.on(peers.getLast());
    }

    private Space spaceOf(int device) {
        return Spaces.on(peers.get(device)).list().getFirst();
    }

    private double roundTrips() {
        gather(2, 1);
        Pending<Duration> arrived = world.pending();
        spaceOf(1).document("log").onChange(_ -> arrived.complete(world.elapsed()));
        OpenDocument log = spaceOf(0).document("log");
        Duration sent = world.elapsed();
        log.edit(document -> document.array("changes").push("one"));
        return arrived.await(TIMEOUT).orElseThrow().minus(sent).toNanos() / (2.0 * ONE_WAY.toNanos());
    }

    /** Returns what the devices send, with IPv4 headers. With {@code alone}, all but the last device vanish first. */
    private Map<String, ?> idle(Duration period, boolean alone) {
        while (alone && peers.size() > 1) {
            var _ = world.crash(peers.removeFirst());
        }
        bytesBySite.clear();
        world.run(period);
        long[] sorted = peers.stream()
                .mapToLong(peer -> bytesBySite.getOrDefault(world.host(peer).site(), 0L))
                .sorted()
                .toArray();
        return Map.of("medianBytes", sorted[sorted.length / 2], "maxBytes", sorted[sorted.length - 1]);
    }
}
