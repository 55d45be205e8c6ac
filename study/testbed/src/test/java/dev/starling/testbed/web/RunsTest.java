package dev.starling.testbed.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The page starts other runs, of any kind, and has the same routes for each. */
@Timeout(120)
@Tag("system")
final class RunsTest {
    private static final JsonMapper JSON = new JsonMapper();

    private final Bed bed = Bed.simulated(4, 1);
    private final HttpClient client =
            HttpClient.newBuilder().version(Version.HTTP_1_1).build();

    @AfterEach
    void end() {
        client.close();
        bed.close();
    }

    private JsonNode request(String path, UnaryOperator<HttpRequest.Builder> method) {
        String[] address = bed.page().url().split("/#token=", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address[0] + path))
                .header("X-Starling-Token", address[1])
                .header("Origin", address[0])
                .header("Content-Type", "application/json");
        return JSON.readTree(client.sendAsync(method.apply(request).build(), BodyHandlers.ofString())
                .join()
                .body());
    }

    private JsonNode get(String path) {
        return request(path, HttpRequest.Builder::GET);
    }

    private JsonNode post(String path, String field, String value) {
        String body = JSON.createObjectNode().put(field, value).toString();
        return request(path, request -> request.POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Requests another run, and returns its state once it is ready. */
    private JsonNode start(String path, String field, String value) {
        int before = get("/api/run").path("number").asInt();
        assertThat(post(path, field, value).toString()).isEqualTo("{\"ok\":true}");
        return awaitRun(run -> run.path("number").asInt() > before && !run.has("starting"));
    }

    private JsonNode awaitRun(Predicate<JsonNode> condition) {
        Eventually.holds(Duration.ofSeconds(60), () -> condition.test(get("/api/run")));
        return get("/api/run");
    }

    @ParameterizedTest
    @CsvSource({"lesson-seeds, peers, add", "lesson-server, overlay, kill 5", "lesson-nat, demo, turn"})
    void a_lesson_can_be_rewound_which_undoes_experiments(String lesson, String panel, String experiment) {
        JsonNode run = start("/api/play", "scenario", lesson);
        assertThat(run.path("panel").asString()).isEqualTo(panel);
        post("/api/control", "command", "speed max");

        post("/api/control", "command", run.at("/scenario/steps/0/do").asString());
        assertThat(awaitRun(state -> state.path("done").asInt() == 1)
                        .path("departed")
                        .asBoolean())
                .isFalse();
        assertThat(get("/api/scenarios").path("done")).containsExactly(run.at("/scenario/steps/0/do"));
        assertThat(post("/api/control", "command", experiment).path("ok").asBoolean())
                .isTrue();
        assertThat(get("/api/run").path("departed").asBoolean()).isTrue();

        assertThat(post("/api/rewind", "step", "1").path("ok").asBoolean()).isTrue();

        JsonNode rewound = get("/api/run");
        assertThat(rewound.has("starting")).isFalse();
        assertThat(rewound.path("done").asInt()).isOne();
        assertThat(rewound.path("departed").asBoolean()).isFalse();
        assertThat(get("/api/share").path("file").asString()).doesNotContain('"' + experiment + '"');
        assertThat(post("/api/rewind", "step", "99").path("error").asString()).startsWith("the step must be from 0 to");
    }

    @Test
    void a_shared_run_replays_exactly_on_the_page() {
        post("/api/control", "command", "kill 2");

        start("/api/replay", "file", get("/api/share").path("file").asString());
        post("/api/control", "command", "speed max");

        assertThat(awaitRun(run -> run.path("over").asBoolean()).at("/checks/0").toString())
                .startsWith("[\"replay\",true,");
        assertThat(bed.fresh().peers()).hasSize(3);
    }

    @Test
    void a_switch_keeps_the_other_settings_and_a_reset_returns_to_the_first_run() {
        assertThat(start("/api/switch", "transport", "quic").path("command").asString())
                .endsWith("--simulated --seed 1 --peers 4 --topology ring --transport quic");
        assertThat(start("/api/again", "seed", "7").path("command").asString()).contains("--seed 7 ", "quic");
        assertThat(start("/api/reset", "any", "").path("command").asString()).contains("--seed 1 ", "udp");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            play-file | {name: few, overlay: napster, peers: 2}                    | from 3 to 1000, not 2
            play-file | {name: many, transport: srp, peers: 400}                   | an SRP peer keeps at most
            replay    | "world":"simulated","transport":"udp","peers":4,"nat":"srp30" | srp30
            replay    | "world":"simulated","transport":"udp","peers":4,"loss":7      | 7
            replay    | "world":"real","transport":"udp","peers":9000                 | not 9000
            """)
    void a_run_that_cannot_work_is_refused_and_the_current_one_continues(String route, String text, String why) {
        String file = route.equals("replay")
                ? "{\"starling\":\"recording\",\"version\":1,\"topology\":\"ring\"," + text + "}"
                : text;

        assertThat(post("/api/" + route, "file", file).path("error").asString()).contains(why);

        assertThat(post("/api/control", "command", "add").path("ok").asBoolean())
                .isTrue();
        assertThat(get("/api/run").path("number").asInt()).isOne();
    }
}
