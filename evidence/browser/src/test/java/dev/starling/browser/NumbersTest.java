package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.live.RunPlan;
import dev.starling.testbed.web.JobSnapshots;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each number on the page is the one that the API tells and that the terminal prints, in both worlds and over every transport.
 * {@code -Dpeers=20,200,1000} for more than a few; on sockets there are at most 200.
 */
final class NumbersTest {
    private static final int REAL_MAX = 200;

    static Stream<Arguments> runs() {
        return Arrays.stream(System.getProperty("peers", "20").split(","))
                .map(Integer::parseInt)
                .flatMap(peers -> Stream.of(true, false)
                        .flatMap(simulated -> Arrays.stream(MainJob.Transport.values())
                                .filter(transport -> !simulated || transport != MainJob.Transport.QUIC)
                                .filter(transport -> simulated || peers <= REAL_MAX)
                                .map(transport -> Arguments.of(simulated, transport, peers))));
    }

    /** What the page says, word by word, in the order in which it is asked for here. */
    private static final String PAGE = """
            () => { const text = id => document.getElementById(id).textContent, s = starling.store;
              return JSON.stringify([text('numbers'), s.peers.size + ' peers', [...s.peers.values()].map(p => [p.number, p.links, p.received, p.cached]),
                [...s.items.values()].map(i => [i.text, i.delivered, i.of])]); }""";

    /** The same from the API, asked by the page itself, which has the token. */
    private static final String API = """
            async () => { const { get } = await import('/api.js'), { summary: s, peers, items } = await get('/api/overview');
              const ms = v => v == null ? '–' : v >= 100 ? v.toFixed(0) + ' ms' : v.toFixed(2) + ' ms';
              return JSON.stringify([`links${s.links}pings${s.pingsAnswered} of ${s.pingsSent}round trip${ms(s.rttMsP50)}published${s.published}delivered${s.delivered}`,
                s.peers + ' peers', peers.map(p => [p[0], p[4], p[5], p[6]]), items.map(i => [i[2], i[4], i[5]])]); }""";

    @ParameterizedTest(name = "simulated {0}, {1}, {2} peers")
    @MethodSource("runs")
    void numbers_on_the_page_are_those_of_the_api_and_the_terminal(
            boolean simulated, MainJob.Transport transport, int peers) {
        RunPlan plan = new RunPlan(simulated, 5, peers, Topology.parse("random:3"), transport, List.of());
        try (Chromium chromium = Chromium.start();
                Testbed testbed = Testbed.of(plan, JobSnapshots::new)) {
            Page page = chromium.page(1280, 800, ColorScheme.DARK);
            page.navigate(testbed.page().url());
            page.waitForFunction("peers => starling.store.peers.size === peers", peers);
            testbed.live().submit("publish 1 how many are we").join();
            testbed.live().submit("ping 0 1").join();
            page.waitForFunction("() => [...starling.store.items.values()].every(item => item.delivered === item.of)");
            if (simulated) {
                testbed.live().submit("pause").join();
            }
            // Nothing is asked for any more: soon all three tell the same.
            Overview terminal = testbed.live().fresh().join();
            Supplier<Object> api = () -> page.evaluate(API);
            Object told = api.get();
            for (int i = 0; i < 60 && !told.equals(page.evaluate(PAGE)); i++) {
                page.waitForTimeout(250);
                told = api.get();
            }
            assertThat(page.evaluate(PAGE)).isEqualTo(told);
            MainJob.Summary summary = terminal.summary();
            assertThat(page.textContent("#numbers"))
                    .startsWith("links" + summary.links() + "pings" + summary.pingsAnswered() + " of "
                            + summary.pingsSent())
                    .endsWith("published" + summary.published() + "delivered" + summary.delivered());
            assertThat(page.textContent("#run")).contains(peers + " peers", transport.toString());
            assertThat(terminal.peers()).hasSize(peers);

            page.click("#tab-charts");
            page.click("#charts summary");
            Chromium.sees(page, "#ch-table", (peers - 1) + " of " + (peers - 1));
            page.click("#tab-network");
            page.evaluate("() => { document.getElementById('find').value = '7';"
                    + " document.getElementById('find').dispatchEvent(new Event('input')); }");
            MainJob.Row row = terminal.peers().get(7);
            for (Map.Entry<String, Integer> each : Map.of("Links", row.links(), "Items received", row.received())
                    .entrySet()) {
                Chromium.sees(page, "#peer", String.format(Locale.ROOT, "%s%d", each.getKey(), each.getValue()));
            }
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
