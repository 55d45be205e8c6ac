package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.OverlayControl;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.web.OverlayPage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The page of an overlay: lookups and messages on their way, dark, light and narrow, and its controls. */
final class OverlayTest {
    /** An overlay in virtual time that passes as time does, on a thread of its own. */
    private static final class Running implements AutoCloseable {
        private record Asked(String line, CompletableFuture<String> answer) {}

        private final ConcurrentLinkedQueue<Asked> asked = new ConcurrentLinkedQueue<>();
        private final OverlayPage page;
        private final OverlaySettings settings;
        private final Thread thread;
        private long beganNs = System.nanoTime();
        private volatile boolean ended;

        Running(OverlayKind kind, int peers) throws IOException {
            settings = OverlaySettings.of(kind, peers, 3).simulated();
            Function<String, CompletableFuture<String>> controls = line -> {
                Asked wish = new Asked(line, new CompletableFuture<>());
                asked.add(wish);
                return wish.answer;
            };
            page = OverlayPage.open(0, "starling testbed --overlay " + kind, controls);
            thread = Thread.ofPlatform().name("overlay").start(this::run);
        }

        private void run() {
            try (SimulatedWorld world = SimulatedWorld.seeded(3);
                    OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> keepPace(world))) {
                job.show(page);
                job.start();
                while (!ended) {
                    for (Asked wish = asked.poll(); wish != null; wish = asked.poll()) {
                        try {
                            wish.answer.complete(job.obey(OverlayControl.parse(wish.line)));
                        } catch (IllegalArgumentException e) {
                            wish.answer.completeExceptionally(e);
                        }
                    }
                    job.round();
                }
            }
        }

        private void keepPace(SimulatedWorld world) {
            long aheadNs = world.elapsed().toNanos() - (System.nanoTime() - beganNs);
            if (aheadNs > 0) {
                LockSupport.parkNanos(aheadNs);
            } else {
                beganNs -= aheadNs;
            }
        }

        @Override
        public void close() {
            ended = true;
            try {
                thread.join(20_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            page.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KADEMLIA", "GOSSIPSUB"})
    void an_overlay_is_seen_dark_light_and_narrow(OverlayKind kind) throws IOException {
        try (Chromium chromium = Chromium.start();
                Running running = new Running(kind, 48)) {
            shoot(chromium, running, kind + "-dark", 1440, 900, ColorScheme.DARK);
            shoot(chromium, running, kind + "-light", 1440, 900, ColorScheme.LIGHT);
            shoot(chromium, running, kind + "-narrow", 390, 844, ColorScheme.DARK);
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void shoot(
            Chromium chromium, Running running, String name, int width, int height, ColorScheme scheme) {
        Page page = chromium.page(width, height, scheme);
        page.setDefaultTimeout(180_000);
        page.navigate(running.page.url());
        page.waitForSelector("#rounds td");
        page.waitForFunction("() => document.querySelectorAll('#walks button').length > 0");
        page.waitForTimeout(900);
        // The picture has the room that is there.
        assertThat((boolean) page.evaluate("() => document.querySelector('main > section').clientWidth"
                        + " > 0.9 * document.getElementById('main').clientWidth"))
                .isTrue();
        Chromium.screenshot(page, "overlay-" + name);
        int hangsOver = (int) page.evaluate(
                "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
        assertThat(hangsOver).as(name).isZero();
        assertThat(Axe.findings(page, name)).isEmpty();
        page.context().close();
    }

    @Test
    void what_is_pressed_happens_between_two_rounds() throws IOException {
        try (Chromium chromium = Chromium.start();
                Running running = new Running(OverlayKind.KADEMLIA, 30)) {
            Page page = chromium.page(1440, 900, ColorScheme.DARK);
            page.setDefaultTimeout(180_000);
            page.navigate(running.page.url());
            page.waitForSelector("#rounds td");
            page.click("[data-line='partition 50%']");
            Chromium.sees(page, "#toast", "a partition cuts off 15 of 30 peers");
            Chromium.sees(page, "#run", "partition");
            page.click("[data-line='heal']");
            Chromium.sees(page, "#toast", "the partition is over");
            page.fill("#line", "kill 77");
            page.press("#line", "Enter");
            Chromium.sees(page, "#toast", "there is no peer 77");
            page.fill("#line", "hostile 5");
            page.press("#line", "Enter");
            Chromium.sees(page, "#run", "5 hostile");
            Chromium.screenshot(page, "overlay-hostile");
            page.click("[data-line='kill 30%']");
            Chromium.sees(page, "#legend", "hop 1", "hostile", "dead");
            page.click("#hall");
            assertThat(page.waitForDownload(() -> page.click("#save-svg")).path())
                    .content()
                    .startsWith("<svg")
                    .contains("<path");
            assertThat(chromium.complaints()).isEmpty();
        }
    }
}
