package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobAccess;
import dev.starling.programs.jobs.JobOptions;
import dev.starling.programs.jobs.JobUnits;
import dev.starling.programs.jobs.Jobs;
import dev.starling.programs.jobs.Programs;
import dev.starling.programs.jobs.SettledUnit;
import dev.starling.programs.jobs.Volunteer;
import dev.starling.programs.jobs.VolunteerOptions;
import dev.starling.testbed.web.JobPage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The page of a job on which three others help, one of whom lies: dark, light and narrow, and after its end. */
@Timeout(300)
final class JobPageTest {
    private static final int UNITS = 1_500;
    private static final int MISSING = 13;

    /** What a number comes to, and how long that takes. */
    private record Made(World world, Duration takes, IntUnaryOperator answer) implements Programs {
        @Override
        public Running open(byte[] program, Limits limits) {
            return new Running() {
                @Override
                public Outcome run(byte[] input) {
                    world.sleep(takes);
                    int number = Integer.parseInt(Bytes.wrap(input).text());
                    String output = String.valueOf(answer.applyAsInt(number));
                    return new Outcome(
                            Outcome.Kind.ENDED, 0, 1_000, Bytes.utf8(output).toArray(), "");
                }

                @Override
                public Running duplicate() {
                    return this;
                }

                @Override
                public void close() {}
            };
        }
    }

    private record Numbers() implements JobUnits {
        @Override
        public int count() {
            return UNITS;
        }

        @Override
        public String version() {
            return "";
        }

        @Override
        public byte[] input(int unit) throws IOException {
            if (unit == MISSING) {
                throw new IOException("thirteen is <b>missing</b>");
            }
            return Bytes.utf8(String.valueOf(unit)).toArray();
        }

        @Override
        public void settled(SettledUnit unit) {}

        @Override
        public void reopened(int unit) {}

        @Override
        public void abandoned(int unit, String reason) {}

        @Override
        public void banned(String worker) {}
    }

    private static Peer peer(World world, String... bootstrap) {
        return world.peer(
                options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0").bootstrap(List.of(bootstrap)));
    }

    @Test
    void a_job_is_seen_with_who_has_what_and_who_lied() throws IOException {
        try (Chromium chromium = Chromium.start();
                World world = RealWorld.open();
                Peer boss = peer(world)) {
            Made honest = new Made(world, Duration.ofMillis(60), number -> number * number);
            Made liar = new Made(world, Duration.ofMillis(30), number -> 7);
            VolunteerOptions lent = VolunteerOptions.DEFAULT.cores(2).memoryBytes(1 << 30);
            String address = boss.addresses().getFirst().toString();
            for (Made made : new Made[] {honest, honest, liar}) {
                Volunteer.on(peer(world, address), JobAccess.OPEN, made, lent, news -> {});
            }
            Jobs jobs = Jobs.on(boss, JobAccess.OPEN, honest);
            Job job = jobs.submit(
                    new byte[] {1}, new Numbers(), JobOptions.of("squares.wasm").cores(1));
            JobPage.Shown shown = new JobPage.Shown(
                    "squares.wasm", "starling volunteer --bootstrap " + address, job, UNITS, unit -> unit + ".txt");
            Page page = chromium.page(1440, 900, ColorScheme.DARK);
            try (JobPage served = JobPage.open(shown)) {
                page.navigate(served.url());
                page.waitForFunction("() => document.querySelectorAll('#workers button').length === 4");
                page.locator("details.table summary").click();
                page.waitForSelector("#held td");
                page.locator("details.table summary").click();
                page.waitForSelector("#workers .caught");
                page.waitForFunction("() => document.getElementById('incidents').textContent.includes('is excluded')");
                looksWell(page, "job-dark");
                page.locator("#units").click(new Locator.ClickOptions().setPosition(20, 20));
                page.waitForFunction("() => document.getElementById('unit').textContent.includes('0.txt')");

                Page light = chromium.page(1440, 900, ColorScheme.LIGHT);
                light.navigate(served.url());
                light.waitForSelector("#workers button");
                looksWell(light, "job-light");
                Page narrow = chromium.page(390, 844, ColorScheme.DARK);
                narrow.navigate(served.url());
                narrow.waitForSelector("#workers button");
                looksWell(narrow, "job-narrow");
                assertThat(job.await(Duration.ofSeconds(60))).isTrue();
            }
            page.waitForFunction("() => document.getElementById('connection').textContent === 'the job has ended'");
            assertThat(page.textContent("#run")).contains(UNITS - 1 + " of " + UNITS, "1 failed");
            assertThat(page.textContent("#unit"))
                    .as("the input that was chosen")
                    .contains("0.txt", "done");
            assertThat(page.textContent("#incidents"))
                    .as("what is said stays text")
                    .contains("No worker could complete 13.txt.");
            Chromium.screenshot(page, "job-over");
            assertThat(chromium.complaints()).isEmpty();
        }
    }

    private static void looksWell(Page page, String name) {
        Chromium.awaitTransitions(page);
        Chromium.screenshot(page, name);
        int hangsOver = (int) page.evaluate(
                "() => Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)");
        assertThat(hangsOver).as(name).isZero();
        assertThat(Axe.findings(page, name)).isEmpty();
    }
}
