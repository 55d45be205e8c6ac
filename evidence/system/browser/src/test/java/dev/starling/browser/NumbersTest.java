package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testbed.MainJob;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each number that the page has written is the one that the API tells and that {@code ./starling testbed} prints, in both worlds and
 * over every transport. {@code -Dpeers=200,1000} for other sizes than 20; {@code -Dworlds=real} and {@code -Dtransports=udp,quic} for
 * a part.
 */
final class NumbersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String PUBLISH = "publish 1 how many are we";
    private static final String BUSY = "the testbed is busy; try again";
    private static final Pattern ROW = Pattern.compile(" *(\\d+)  (\\S+ .* \\d+)");
    private static final Pattern SUMMARY = Pattern.compile(
            "(\\w+ world), (\\w+): (\\d+ peers), (\\d+) links.*; pings (\\d+ of \\d+) answered, median ([\\d.]+) ms;"
                    + " (\\d+) published, (\\d+) delivered.*");
    private static final Pattern SNAPSHOT = Pattern.compile(
            "snapshot \\S+: (\\d+)(?: of \\d+)? processes, \\d+ channels, (\\d+) messages? in flight, ([\\d.]+) ms.*");
    private static final Pattern SPAN =
            Pattern.compile(" *[\\d.]+ ms +([\\d.]+) ms  ( *)(?:\\[(\\d+) deep] )?\\S.* @-?\\d+");

    private Page page;
    private Terminal terminal;
    /** What the terminal has answered to each line. */
    private final Map<String, String> answers = new TreeMap<>();

    private int withApi;
    private int withTerminal;

    private static List<String> asked(String property, String otherwise) {
        return List.of(System.getProperty(property, otherwise).split(","));
    }

    /** QUIC runs on real sockets only. The world and the transport are the server's, so Firefox gets one run by default. */
    static Stream<Arguments> runs() {
        List<Arguments> runs = new ArrayList<>();
        for (String peers : asked("peers", "20")) {
            for (String world : asked("worlds", Firefox.SELECTED ? "simulated" : "simulated,real")) {
                Arrays.stream(MainJob.Transport.values())
                        .filter(each -> System.getProperty("transports", Firefox.SELECTED ? "udp" : each.toString())
                                .contains(each.toString()))
                        .filter(each -> world.equals("real") || each != MainJob.Transport.QUIC)
                        .forEach(each -> runs.add(Arguments.of(world, each, peers)));
            }
        }
        return runs.stream();
    }

    @ParameterizedTest(name = "{0}, {1}, {2} peers")
    @MethodSource("runs")
    void numbers_on_the_page_are_those_of_the_api_and_the_terminal(
            String world, MainJob.Transport transport, String peers) throws IOException {
        boolean simulated = world.equals("simulated");
        String command = "testbed --port 0 --seed 5 --topology random:3 --transport " + transport + " --peers " + peers
                + (simulated ? " --simulated" : "");
        try (Chromium chromium = Chromium.start();
                Terminal started = Terminal.start(List.of(command.split(" ")))) {
            terminal = started;
            String url = terminal.page();
            page = chromium.page(1280, 800, ColorScheme.DARK);
            page.setDefaultTimeout(PATIENCE.toMillis());
            page.navigate(url);
            // The page follows only a message that is published while it is connected.
            page.waitForFunction("() => window.starling?.store.items.size > 0");
            boolean snapshots = (boolean) page.evaluate(
                    "async () => !(await (await import('/api.js')).get('/api/overview')).run.whyNoSnapshot");
            act(simulated, snapshots);
            try (InputStream script = NumbersTest.class.getResourceAsStream("numbers.js")) {
                page.evaluate(new String(script.readAllBytes(), UTF_8).replaceAll("(?m)^//.*\n", ""));
            }
            traces(url);
            network();
            if (snapshots) {
                snapshot();
            }
            charts();
            // Sockets that overload the machine: the card of a peer says that the testbed is busy, and asks again.
            List<String> complaints = chromium.complaints();
            List<String> busy = complaints.stream()
                    .filter(each -> !simulated && each.matches(".* 503 .*/api/peer/.*"))
                    .toList();
            assertThat(complaints).isEqualTo(busy);
            System.out.printf(
                    "%s, %s, %s peers: %d entries of the page are the API's, %d the terminal's as well%s%s%n",
                    world,
                    transport,
                    peers,
                    withApi,
                    withTerminal,
                    snapshots ? "" : "; too many channels for a snapshot",
                    busy.isEmpty() ? "" : "; too busy to tell of a peer: " + busy.size() + " times");
        }
    }

    private void act(boolean simulated, boolean snapshots) {
        if (simulated) {
            terminal.type("speed max", "maximum speed");
        }
        type("ping 0 1", "0 -> 1");
        if (snapshots) {
            type("snapshot 3", "snapshot");
        }
        if (simulated) {
            // So that the log still has the message when time stands still.
            terminal.type("speed 1", "per second");
        }
        type(PUBLISH, "received by");
        if (simulated) {
            type("pause", "virtual time is paused");
        }
    }

    private void type(String line, String last) {
        answers.put("answer to " + line, terminal.type(line, last).getLast());
    }

    private void network() {
        page.click("#tab-network");
        page.click("#network summary");
        page.fill("#find", "7");
        agree("network", this::status);
    }

    /** What {@code status} prints, and what was answered before. */
    private Map<String, String> status() {
        Map<String, String> said = new TreeMap<>(answers);
        List<String> lines = terminal.type("status", " world, ");
        lines.stream()
                .map(ROW::matcher)
                .filter(Matcher::matches)
                .forEach(row -> said.put("peer " + row.group(1), row.group(2).replaceAll(" +", " ")));
        Matcher summary = read(SUMMARY, lines.getLast());
        assertThat(said.size() - answers.size() + " peers").isEqualTo(summary.group(3));
        said.put(
                "run",
                summary.group(1) + ", random seed 5, " + summary.group(3) + ", topology random:3, " + summary.group(2));
        said.put("links", summary.group(4));
        said.put("pings", summary.group(5));
        said.put("median RTT", summary.group(6) + " ms");
        said.put("published", summary.group(7));
        said.put("delivered", summary.group(8));
        return said;
    }

    private void traces(String url) {
        page.waitForFunction("() => window.starling?.store.items.get(starling.store.message)?.from === 1");
        page.click("#tab-traces");
        String id = (String) page.evaluate("() => starling.store.message");
        agree("traces", () -> {
            List<Matcher> spans = Terminal.output("testbed", "trace", id, "--page", url).stream()
                    .map(line -> read(SPAN, line))
                    .toList();
            int deepest = spans.stream()
                    .mapToInt(span ->
                            span.group(3) == null ? span.group(2).length() / 2 : Integer.parseInt(span.group(3)))
                    .max()
                    .orElseThrow();
            return Map.of(
                    "waterfall",
                    spans.size() + " spans on " + spans.size() + " peers in "
                            + spans.getFirst().group(1) + " ms; depth " + deepest);
        });
    }

    private void snapshot() {
        page.click("#tab-snapshots");
        agree("snapshots", Map::of);
        Matcher printed = read(SNAPSHOT, answers.get("answer to snapshot 3"));
        List<?> told = (List<?>) page.evaluate("() => numbersOf.snapshot()");
        for (int i = 0; i < told.size(); i++) {
            assertThat(((Number) told.get(i)).doubleValue())
                    .as(printed.group())
                    .isCloseTo(Double.parseDouble(printed.group(i + 1)), within(0.051));
        }
    }

    /** On sockets messages never stop: what the page counts lies between what the API has told before and after. */
    private void charts() {
        page.click("#tab-charts");
        page.click("#charts summary");
        agree("charts", Map::of);
        Map<String, String> before = numbers("api", "totals");
        assertThat(before).isNotEmpty();
        Map<String, String> shown = new TreeMap<>();
        soon(() -> {
            shown.putAll(numbers("page", "totals"));
            return larger(before, shown);
        });
        assertThat(larger(shown, numbers("api", "totals")))
                .as("more on the page than in the API")
                .isEmpty();
        withApi += shown.size();
    }

    private static List<String> larger(Map<String, String> counts, Map<String, String> others) {
        return counts.keySet().stream()
                .filter(name -> Long.parseLong(counts.get(name)) > Long.parseLong(others.getOrDefault(name, "-1")))
                .map(name -> name + ": " + counts.get(name) + ", " + others.get(name))
                .toList();
    }

    /** The page is told ten times a second and fills tables once a second: soon all three say the same. */
    private void agree(String view, Supplier<Map<String, String>> printed) {
        Map<String, String> shown = new TreeMap<>();
        Map<String, String> said = new TreeMap<>();
        soon(() -> {
            Map<String, String> told;
            try {
                told = numbers("api", view);
            } catch (PlaywrightException e) {
                if (!String.valueOf(e.getMessage()).contains(BUSY)) {
                    throw e;
                }
                return List.of(BUSY);
            }
            shown.clear();
            shown.putAll(numbers("page", view));
            List<String> differences = Stream.concat(told.keySet().stream(), shown.keySet().stream())
                    .distinct()
                    .filter(name -> !Objects.equals(told.get(name), shown.get(name)))
                    .map(name -> name + ": the page has " + shown.get(name) + ", the API " + told.get(name))
                    .toList();
            if (!differences.isEmpty()) {
                return differences;
            }
            said.putAll(printed.get());
            return said.keySet().stream()
                    .filter(name -> !isRounded(shown.getOrDefault(name, ""), said.get(name)))
                    .map(name -> name + ": the page has " + shown.get(name) + ", the terminal " + said.get(name))
                    .toList();
        });
        withApi += shown.size();
        withTerminal += said.size();
    }

    /** The same words, but that the page may give a time with fewer digits. */
    private static boolean isRounded(String shown, String printed) {
        String[] words = shown.split(" ", -1);
        String[] exact = printed.split(" ", -1);
        boolean same = words.length == exact.length;
        for (int i = 0; same && i < words.length; i++) {
            if (i + 1 < words.length && words[i + 1].startsWith("ms") && !words[i].equals(exact[i])) {
                double half = words[i].contains(".") ? 0.0056 : 0.506;
                same = Math.abs(Double.parseDouble(words[i]) - Double.parseDouble(exact[i])) <= half;
            } else {
                same = words[i].equals(exact[i]);
            }
        }
        return same;
    }

    private void soon(Supplier<List<String>> differences) {
        long endNs = System.nanoTime() + PATIENCE.toNanos();
        List<String> last = differences.get();
        while (!last.isEmpty() && System.nanoTime() < endNs) {
            page.waitForTimeout(200);
            last = differences.get();
        }
        assertThat(last.stream().limit(10)).as("%d differences", last.size()).isEmpty();
    }

    @SuppressWarnings("unchecked")
    private Map<String, String> numbers(String source, String view) {
        return (Map<String, String>)
                page.evaluate("([source, view]) => numbersOf[source](view)", List.of(source, view));
    }

    private static Matcher read(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        assertThat(matcher.matches()).as(line).isTrue();
        return matcher;
    }
}
