package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.encoding.Multiaddr;
import dev.starling.inspector.Inspector;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The inspector's page, as the file of a failed run and live. */
final class InspectorPageTest {
    private static final String MARKUP = "</script><b id=markup>text</b>";
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path folder;

    private static Peer peer(World world, Inspector inspector, String name) {
        Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
        inspector.add(name, peer);
        return peer;
    }

    private static void call(Peer from, Multiaddr to, String protocol, String text) {
        try (Stream stream = from.open(to, protocol)) {
            stream.timeout(SECOND.multipliedBy(3));
            stream.write(text.getBytes(UTF_8));
            stream.closeWrite();
            stream.readAll(99);
        }
    }

    /** Runs a store whose primary acknowledges a write although its backup has crashed. */
    private static void loseAWrite(SimulatedWorld world, Inspector inspector) {
        Peer client = peer(world, inspector, "client");
        Peer primary = peer(world, inspector, "primary");
        Peer backup = peer(world, inspector, "backup");
        Peer monitor = peer(world, inspector, "monitor");
        Multiaddr front = primary.addresses().getFirst();
        Multiaddr back = backup.addresses().getFirst();
        Topic changes = Gossip.on(primary).topic("changes");
        Gossip.on(monitor).topic("changes");
        monitor.connect(front);
        backup.handle(
                "/kv/copy/1", stream -> inspector.log("backup", "stored " + new String(stream.readAll(99), UTF_8)));
        primary.handle("/kv/put/1", stream -> {
            String entry = new String(stream.readAll(99), UTF_8);
            try (Stream copy = primary.open(back, "/kv/copy/1")) {
                copy.write(entry.getBytes(UTF_8));
            }
            changes.publish(entry);
            inspector.log("primary", "acknowledged " + entry);
            stream.write("ok".getBytes(UTF_8));
        });
        for (int i = 1; i <= 3; i++) {
            call(client, front, "/kv/put/1", "x=" + i);
            world.run(SECOND);
        }
        inspector.fault("backup crashes for 2 s", List.of("backup"), world.elapsed(), SECOND.multipliedBy(2));
        var absent = world.crash(backup);
        world.spawn("put", () -> call(client, front, "/kv/put/1", "x=4"));
        world.run(SECOND.multipliedBy(2));
        world.restart(absent);
        inspector.log("monitor", MARKUP);
        world.run(SECOND.multipliedBy(3));
        inspector.title("KvTest.keepsWrites, seed 17");
        inspector.failure("the backup lacks x=4\nOne fault remains: backup crashes for 2 s\n" + MARKUP);
    }

    @Test
    void the_file_opens_on_the_failure_and_explains_it_in_every_view() {
        Path file = folder.resolve("run.html");
        try (SimulatedWorld world = SimulatedWorld.seeded(17);
                Inspector inspector = Inspector.of(world)) {
            loseAWrite(world, inspector);
            inspector.write(file);
        }
        try (Chromium browser = Chromium.start()) {
            inspect(browser.page(1440, 900, ColorScheme.DARK), file, "desktop");
            inspect(browser.phone(), file, "phone");
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private static void inspect(Page page, Path file, String size) {
        page.navigate(file.toUri().toString());
        Chromium.sees(page, "#failure", "the backup lacks x=4", MARKUP);
        Chromium.sees(page, "#log", "Fault: backup crashes", "acknowledged x=4", "not delivered", MARKUP);
        assertThat(page.locator("#markup").count()).isZero();
        assertThat(page.locator("#kinds button").allTextContents())
                .containsExactlyInAnyOrder("/kv/put/1", "/kv/copy/1", "topic changes");
        check(page, "spacetime-" + size);

        page.click("#tab-traces");
        Chromium.sees(
                page,
                "#tr-detail",
                "client → primary /kv/put/1",
                "primary → backup /kv/copy/1",
                "monitor receives from primary",
                "acknowledged x=4",
                "not delivered");
        check(page, "traces-" + size);

        page.click("#log [data-type=lost] button");
        page.click("#tab-network");
        Chromium.sees(page, "#net-status", "3 connected pairs", "backup crashes");
        check(page, "network-" + size);
        page.click("#network summary");
        Chromium.sees(page, "#net-table", "tcp, direct");

        page.click("#tab-spacetime");
        page.click("#st-all");
        page.check("#background");
        page.click("#spacetime summary");
        Chromium.sees(page, "#st-table", "/ipfs/id/1.0.0", "3 B: x=1");
    }

    private static void check(Page page, String name) {
        Chromium.awaitTransitions(page);
        Chromium.screenshot(page, "inspector-" + name);
        assertThat(page.evaluate("() => document.documentElement.scrollWidth <= innerWidth"))
                .as(name)
                .isEqualTo(true);
        assertThat(Axe.findings(page, name)).isEmpty();
    }

    @Test
    void the_live_page_follows_a_run_and_survives_a_reload_and_the_end_of_the_server() {
        try (Chromium browser = Chromium.start();
                SimulatedWorld world = SimulatedWorld.seeded(17)) {
            Page page = browser.page(1280, 720, ColorScheme.LIGHT);
            try (Inspector inspector = Inspector.of(world)) {
                page.navigate(inspector.serve().toString());
                Chromium.sees(page, "#chips", "0 peers");
                loseAWrite(world, inspector);
                Chromium.sees(page, "#failure", "the backup lacks x=4");
                assertThat(page.evaluate("() => location.hash")).isEqualTo("");
                page.reload();
                Chromium.sees(page, "#chips", "4 peers");
                check(page, "live");
                assertThat(browser.complaints()).isEmpty();
            }
            Chromium.sees(page, "#status", "does not respond");
            Chromium.sees(page, "#log", "acknowledged x=4");
        }
    }
}
