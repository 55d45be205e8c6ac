package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Measures the time until a cursor's position reaches the script of another client, for 20 moving cursors at five peers. The kinds are:
 *
 * <ul>
 *   <li>programs: the clients have only sockets, so the time is that of the peers.
 *   <li>quiet: the pages load room.js and draw nothing.
 *   <li>pages: the pages are those of {@code starling cursors}, with all cursors in sight.
 *   <li>mixed: two clients are such pages and the others are programs. Only the time from page to page counts.
 *   <li>dot: the machine's limit without Starling. One server forwards bytes, and each page moves one dot.
 * </ul>
 */
final class RoomLatencyBenchmark extends RoomFixture {
    private static final int CLIENTS = 20;
    private static final int PEERS = 5;
    private static final int WARM_UP_MS = 15_000;
    private static final int MEASURED_MS = 8_000;
    private static final int DRAIN_MS = 500;
    private static final int TARGET_MS = 20;
    private static final int INTERVAL_MS = Integer.getInteger("interval");

    record Arrival(int from, int sequence, double atMs) {}

    /** The times that moving-cursor.mjs has recorded. Sequence numbers below {@code first} belong to the warm-up. */
    record Recording(int first, List<Double> sent, List<Arrival> received, List<Double> drawn) {}

    /** The CPU time of each group of processes, and how long and how often the servers have waited for a core. */
    private record Usage(Map<String, Double> cpuMs, double waitedMs, long waits) {}

    private final List<Child> processes = new ArrayList<>();
    private final List<UnobservedPage> pages = new ArrayList<>();
    private Child programs;

    static Stream<String> kinds() {
        return IntStream.range(0, Integer.getInteger("rounds"))
                .boxed()
                .flatMap(_ -> Stream.of(System.getProperty("kinds").split(",")));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void latency(String kind) throws IOException {
        int pageCount = switch (kind) {
            case "programs" -> 0;
            case "mixed" -> 2;
            case "quiet", "pages", "dot" -> CLIENTS;
            default -> throw new IllegalArgumentException("unknown kind: " + kind);
        };
        startClients(startServers(kind), pageCount);
        movePrograms(movePages(WARM_UP_MS), WARM_UP_MS);
        pages.forEach(page -> page.evaluate("moved.then(() => {})"));
        long startMs = movePages(MEASURED_MS);
        Usage before = usage();
        JsonNode ofPrograms = movePrograms(startMs, MEASURED_MS);
        Usage after = usage();
        List<Recording> recordings = Stream.concat(
                        pages.stream().map(page -> page.evaluate("moved")), ofPrograms.valueStream())
                .map(json -> Child.JSON.treeToValue(json, Recording.class))
                .toList();
        print("%s, with a move every %d ms:", kind, INTERVAL_MS);
        printLatency(recordings, pageCount == 0 ? CLIENTS : pageCount);
        after.cpuMs()
                .forEach((name, ms) -> print(
                        "  %.2f cores: %s",
                        (ms - before.cpuMs().getOrDefault(name, 0.0)) / (MEASURED_MS + DRAIN_MS), name));
        print(
                "  the peers waited %.1f ms for a core each time",
                (after.waitedMs() - before.waitedMs()) / (after.waits() - before.waits()));
    }

    /** Returns a URL for the clients of each server. */
    private List<String> startServers(String kind) throws IOException {
        Site site = site();
        if (kind.equals("dot")) {
            site.put("/", source("pages/dot.html"));
            processes.add(node(Host.LOCAL, "dot-server.mjs"));
            return List.of(
                    site.origin() + "/#" + processes.getFirst().report("ready").get("port"));
        }
        site.putPage("", """
                const at = location.hash.slice(1), { Room } = await import(`${at}/-/room.js`);
                window.starlingRoom = new Room(at, 'crowd');
                starlingRoom.show({});""");
        List<Server> peers = servers(PEERS, "crowd", "--origin", site.origin());
        peers.forEach(peer -> processes.add(peer.process()));
        return peers.stream()
                .map(peer -> kind.equals("quiet") ? site.origin() + "/#" + peer.origin() : peer.url())
                .toList();
    }

    private void startClients(List<String> urls, int pageCount) {
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(pageCount)));
        for (int i = 0; i < CLIENTS; i++) {
            String url = urls.get(i % urls.size());
            if (i < pageCount) {
                pages.add(closeLater(new UnobservedPage(Browsers.chromium(Host.LOCAL), url, 500, 400)));
            } else {
                arguments.add(url);
            }
        }
        programs = node(Host.LOCAL, "cursor-clients.mjs", arguments.toArray(String[]::new));
        for (int i = 0; i < pageCount; i++) {
            UnobservedPage page = pages.get(i);
            eventually(
                    () -> assertThat(page.evaluate("starlingRoom.people.size").asInt())
                            .isEqualTo(CLIENTS));
            page.evaluate(bundle("moving-cursor.mjs", "--global-name=benchmark")
                    + "var cursor = benchmark.MovingCursor.inPage(" + i + ")");
        }
    }

    /** Starts the pages' cursors, and returns the start time. Each page has its recording in the promise {@code moved}. */
    private long movePages(int ms) {
        // All clients start together, although it takes time to instruct them.
        long startMs = System.currentTimeMillis() + 100L * pages.size();
        pages.forEach(
                page -> page.evaluate("var moved = cursor.move(" + startMs + ", " + ms + ", " + INTERVAL_MS + ")"));
        sleepUntil(startMs);
        return startMs;
    }

    /** Moves the programs' cursors, waits until the time is over, and returns their recordings. */
    private JsonNode movePrograms(long startMs, int ms) {
        JsonNode moved =
                programs.request("move", Map.of("startMs", startMs, "ms", ms, "intervalMs", INTERVAL_MS), "moved");
        sleepUntil(startMs + ms + DRAIN_MS);
        return moved.get("cursors");
    }

    private static void sleepUntil(long epochMs) {
        while (System.currentTimeMillis() < epochMs) {
            LockSupport.parkUntil(epochMs);
        }
    }

    /** Prints the times between the first {@code counted} clients. */
    private static void printLatency(List<Recording> recordings, int counted) {
        Samples delivered = new Samples();
        Samples shown = new Samples();
        Samples rates = new Samples();
        int positions = 0;
        int arrived = 0;
        for (int to = 0; to < CLIENTS; to++) {
            Recording own = recordings.get(to);
            List<Double> frames = own.drawn();
            positions += (own.sent().size() - own.first()) * (CLIENTS - 1);
            if (frames.size() > 1) {
                rates.add(1000.0 * (frames.size() - 1) / (frames.getLast() - frames.getFirst()));
            }
            for (Arrival arrival : own.received()) {
                Recording sender = recordings.get(arrival.from());
                if (arrival.from() == to || arrival.sequence() < sender.first()) {
                    continue;
                }
                arrived++;
                if (Math.max(arrival.from(), to) < counted) {
                    double sentMs = sender.sent().get(arrival.sequence());
                    delivered.add(arrival.atMs() - sentMs);
                    frames.stream()
                            .filter(ms -> ms >= arrival.atMs())
                            .findFirst()
                            .ifPresent(ms -> shown.add(ms - sentMs));
                }
            }
        }
        print(
                "  delivery: p50 %.1f ms, p95 %.1f ms; the target for p95 is %d ms",
                delivered.quantile(0.5), delivered.quantile(0.95), TARGET_MS);
        if (shown.count() > 0) {
            print("  first frame: p50 %.1f ms, p95 %.1f ms", shown.quantile(0.5), shown.quantile(0.95));
            print("  frames per second: median %.1f, minimum %.1f", rates.quantile(0.5), rates.quantile(0));
        }
        print(
                "  %.0f %% of %d positions arrived, and newer ones replaced the rest",
                100.0 * arrived / positions, positions);
    }

    private Usage usage() throws IOException {
        Map<String, Double> cpuMs = new TreeMap<>();
        double waitedMs = 0;
        long waits = 0;
        for (Child process : processes) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : threads.toList()) {
                    String[] fields =
                            Files.readString(thread.resolve("schedstat")).trim().split(" ");
                    cpuMs.merge("peers", Long.parseLong(fields[0]) / 1e6, Double::sum);
                    waitedMs += Long.parseLong(fields[1]) / 1e6;
                    waits += Long.parseLong(fields[2]);
                }
            }
        }
        cpuMs.put(
                "stolen by the hypervisor",
                10.0 * Long.parseLong(Files.readString(Path.of("/proc/stat")).split(" +")[8]));
        if (!pages.isEmpty()) {
            CDPSession session = Browsers.chromium(Host.LOCAL).newBrowserCDPSession();
            for (JsonElement element : session.send("SystemInfo.getProcessInfo").getAsJsonArray("processInfo")) {
                JsonObject process = element.getAsJsonObject();
                cpuMs.merge(
                        "Chromium's " + process.get("type").getAsString(),
                        1000 * process.get("cpuTime").getAsDouble(),
                        Double::sum);
            }
            session.detach();
        }
        return new Usage(cpuMs, waitedMs, waits);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
