package dev.starling.testbed.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.LiveOverlay;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An overlay takes the place of a testbed on its page, and gives it back. */
@Timeout(120)
@Tag("system")
final class OverlayStageTest {
    private static String get(Bed bed, String path) throws IOException, InterruptedException {
        String[] address = bed.page().url().split("/#token=", 2);
        HttpRequest request = HttpRequest.newBuilder(URI.create(address[0] + path))
                .header("X-Starling-Token", address[1])
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(Version.HTTP_1_1).build()) {
            return client.send(request, BodyHandlers.ofString()).body();
        }
    }

    @Test
    void a_page_that_is_opened_again_learns_what_was_done() throws Exception {
        try (Bed bed = Bed.simulated(4, 1)) {
            bed.page().show(new OverlayStage("", CompletableFuture::completedFuture, Optional.empty()));
            String[] address = bed.page().url().split("/#token=", 2);
            HttpRequest request = HttpRequest.newBuilder(URI.create(address[0] + "/api/control"))
                    .header("X-Starling-Token", address[1])
                    .header("Origin", address[0])
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"kill server\"}"))
                    .build();
            try (HttpClient client =
                    HttpClient.newBuilder().version(Version.HTTP_1_1).build()) {
                assertThat(client.send(request, BodyHandlers.ofString()).body()).contains("\"ok\":true");
            }
            assertThat(get(bed, "/api/scenarios")).endsWith("\"done\":[\"kill server\"]}");
        }
    }

    @Test
    void a_lesson_of_an_overlay_is_played_where_the_testbed_was() throws Exception {
        OverlayScenario lesson =
                OverlayScenario.parse(ScenarioLibrary.text("lesson-server").orElseThrow());
        try (Bed bed = Bed.simulated(4, 1);
                SimulatedWorld world = SimulatedWorld.seeded(1);
                OverlayJob job = new OverlayJob(world, lesson.settings(true), Progress.NONE, () -> {})) {
            LiveOverlay live = new LiveOverlay(world);
            OverlayStage stage = new OverlayStage("starling testbed run lesson-server", live::ask, Optional.of(lesson));
            assertThat(get(bed, "/")).contains("<title>Starling testbed</title>");
            assertThat(get(bed, "/api/scenarios")).contains("\"lesson-server\"", "\"do\":\"kill server\"");

            bed.page().show(stage);
            assertThat(get(bed, "/")).contains("<title>Starling overlay</title>");
            assertThat(get(bed, "/api/checks")).isEqualTo("{\"checks\":[],\"over\":false,\"caption\":\"\"}");
            job.show(stage);
            job.start();
            CompletableFuture<String> killed = live.ask("kill server");
            int[] rounds = {0};
            live.run(job, round -> List.of(), () -> rounds[0]++ == 2);
            assertThat(killed).isCompletedWithValue("killed the server");
            stage.sees(new OverlayPicture(
                    "simulated",
                    lesson.overlay(),
                    0,
                    List.of(),
                    List.of(),
                    List.of(),
                    "",
                    job.summary().rounds()));
            assertThat(get(bed, "/api/checks")).contains("[\"reached-at-last = 1\",false,");

            bed.page().show(bed.shown());
            assertThat(get(bed, "/")).contains("<title>Starling testbed</title>");
        }
    }
}
