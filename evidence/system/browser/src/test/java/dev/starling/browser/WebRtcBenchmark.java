package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The measurements of evidence/interop/webrtc/bench. Both implementations serve the same Chromium. */
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class WebRtcBenchmark extends WebRtcFixture {
    private static final int MEBIBYTES = Integer.getInteger("mebibytes");
    private static final int ROUNDS = Integer.getInteger("rounds");
    private static final int LOSSY = Integer.getInteger("lossy");
    private static final int CONNECTIONS = Integer.getInteger("connections");
    private static final int WARM_UP_ROUNDS = 2;
    private static final int RSS_MEGABYTES_MAX = 512;

    private Child startStarling(Host host) {
        return channelsHost(host, Map.of(), "-Xms32m");
    }

    private Child startLibdatachannel() {
        return node(STAR, "datachannel-host.mjs");
    }

    private static void row(String title, Object starling, Object libdatachannel) {
        System.out.printf("%-50s  Starling %9s  libdatachannel %9s%n", title, starling, libdatachannel);
    }

    private static void medians(String title, List<Samples> both) {
        List<String> texts = both.stream()
                .map(samples -> String.format(Locale.ROOT, "%.1f", samples.quantile(0.5)))
                .toList();
        row(title, texts.getFirst(), texts.getLast());
    }

    private static long cpuMs(Child peer) {
        return ProcessHandle.of(peer.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toMillis();
    }

    @Test
    void bulk() {
        Page page = testPage(WEB);
        List<Child> peers = List.of(startStarling(STAR), startLibdatachannel());
        double bytes = MEBIBYTES * 1024.0 * 1024;
        for (boolean upload : List.of(true, false)) {
            List<Samples> speed = List.of(new Samples(), new Samples());
            List<Samples> cpu = List.of(new Samples(), new Samples());
            for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
                for (int i = 0; i < peers.size(); i++) {
                    int id = connect(page, peers.get(i), Offerer.PAGE, Map.of());
                    long beforeMs = cpuMs(peers.get(i));
                    Number ms = (Number) call(page, "bulk", Map.of("id", id, "bytes", bytes, "upload", upload));
                    if (round >= WARM_UP_ROUNDS) {
                        speed.get(i).add(bytes / 1000 / ms.doubleValue());
                        cpu.get(i).add((cpuMs(peers.get(i)) - beforeMs) / (bytes / 1e6));
                    }
                    call(page, "hangUp", Map.of("id", id));
                }
            }
            String direction = upload ? "from Chromium" : "to Chromium";
            medians(direction + ", MB/s (median of " + ROUNDS + " × " + MEBIBYTES + " MiB)", speed);
            medians(direction + ", CPU ms per MB", cpu);
        }
    }

    @Test
    void loss() {
        Page page = testPage(WEB);
        STAR.withLoss(20, () -> {
            Samples starling = echoSeconds(page, startStarling(STAR));
            Samples foreign = echoSeconds(page, startLibdatachannel());
            row(
                    "connections with a right echo at 20 % loss",
                    starling.count() + " of " + LOSSY, foreign.count() + " of " + LOSSY);
            medians("their time to connect, echo and close, median s", List.of(starling, foreign));
            assertThat(starling.count()).isEqualTo(LOSSY);
        });
    }

    private Samples echoSeconds(Page page, Child peer) {
        Samples seconds = new Samples();
        for (int i = 0; i < LOSSY; i++) {
            long startNs = System.nanoTime();
            int id = connect(page, peer, Offerer.PAGE, Map.of());
            try {
                call(page, "echo", Map.of("id", id, "count", 4, "bytes", 4000));
                seconds.add((System.nanoTime() - startNs) / 1e9);
            } catch (PlaywrightException e) {
                System.err.println(e.getMessage());
            }
            call(page, "hangUp", Map.of("id", id));
        }
        return seconds;
    }

    @Test
    void memory() throws IOException {
        long starling = rssMegabytesWhenConnected(startStarling(STAR));
        row(
                "RSS with " + CONNECTIONS + " open connections, MB",
                starling,
                rssMegabytesWhenConnected(startLibdatachannel()));
        if (CONNECTIONS <= 1000) {
            assertThat(starling).isLessThanOrEqualTo(RSS_MEGABYTES_MAX);
        }
    }

    private long rssMegabytesWhenConnected(Child server) throws IOException {
        try (server;
                Child client = startStarling(OTHER)) {
            List<Integer> ids = new ArrayList<>();
            while (ids.size() < CONNECTIONS) {
                ids.add(connect(client, server));
                client.request("probe", Map.of("id", ids.getLast(), "text", "hello"), "probed");
            }
            String status = Files.readString(Path.of("/proc/" + server.pid() + "/status"));
            assertThat(ids)
                    .allMatch(
                            id -> client.request("status", Map.of("id", id), "status")
                                    .get("open")
                                    .asBoolean(),
                            "open");
            return Math.round(Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1")) * 1024 / 1e6);
        }
    }
}
