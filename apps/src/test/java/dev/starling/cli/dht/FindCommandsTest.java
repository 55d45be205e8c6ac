package dev.starling.cli.dht;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.frame.ExitCode;
import dev.starling.testing.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code find}, {@code provide} and {@code name} in a network of three hosts on loopback. */
@Timeout(60)
class FindCommandsTest {
    private static final String CONTENT = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
    private static final String NOBODY = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";
    private static final List<Running> HOSTS = new ArrayList<>();
    private static final List<Map<String, Object>> TOLD = new ArrayList<>();

    @BeforeAll
    static void three_hosts_serve_the_network() throws Exception {
        for (int i = 0; i < 3; i++) {
            List<String> arguments = new ArrayList<>(List.of("host", "--listen", "/ip4/127.0.0.1/tcp/0", "--json"));
            if (i > 0) {
                arguments.addAll(List.of("--bootstrap", address(0)));
            }
            Running host = new Cli().start(arguments.toArray(String[]::new));
            HOSTS.add(host);
            TOLD.add(Json.object(host.firstLine()));
        }
        found(id(1));
        found(id(2));
    }

    /** A host says where it listens before it has met the others. */
    private static Result found(String id) {
        AtomicReference<Result> last = new AtomicReference<>();
        Eventually.passes(() -> {
            Result result = run("find", id, "--json");
            last.set(result);
            assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.DONE);
        });
        return last.get();
    }

    @AfterAll
    static void all_end_by_ctrl_c() throws Exception {
        for (Running host : HOSTS) {
            assertThat(host.stop().exitCode()).isEqualTo(130);
        }
    }

    private static String address(int host) {
        return (String) ((List<?>) TOLD.get(host).get("addrs")).getFirst();
    }

    private static String id(int host) {
        return (String) TOLD.get(host).get("peerId");
    }

    private static Result run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--bootstrap", address(0), "--private"));
        return Cli.run(all.toArray(String[]::new));
    }

    @Test
    void a_peer_is_found_by_its_id() {
        Result result = run("find", id(2), "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.lines()).hasSize(1);
        assertThat(Json.object(result.out()))
                .containsOnlyKeys("event", "peerId", "addresses", "reached")
                .containsEntry("event", "found")
                .containsEntry("reached", true)
                .containsEntry("peerId", id(2))
                .containsEntry("addresses", List.of(address(2)));
        assertThat(run("find", "/p2p/" + id(1)).out()).contains(id(1), address(1));
    }

    @Test
    @Tag("system")
    void who_provides_something_stays_until_ctrl_c_and_is_found() throws Exception {
        Running provider = new Cli().start("provide", CONTENT, "--json", "--private", "--bootstrap", address(1));
        assertThat(Json.object(provider.firstLine()))
                .containsOnlyKeys("event", "holders")
                .containsEntry("event", "provided")
                .containsEntry("holders", 3L);
        Result result = run("find", CONTENT, "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Json.object(result.lines().getFirst()))
                .containsOnlyKeys("event", "peerId", "addresses")
                .containsEntry("event", "provider");
        assertThat(provider.stop().exitCode()).isEqualTo(130);
    }

    @Test
    @Tag("system")
    void once_leaves_as_soon_as_others_know_and_sends_them_to_the_host_of_the_same_key(@TempDir Path folder)
            throws Exception {
        String other = "bafkreid7qoywk77r7rj3slobqfekdvs57qwuwh5d2z3sqsw52iabe3mqne";
        String key = folder.resolve("key").toString();
        assertThat(Cli.run("key", "generate", "--out", key).exitCode()).isZero();
        Cli here = new Cli().variable("XDG_RUNTIME_DIR", folder.toString());
        String[] provide = {
            "provide", "ipfs://" + other + "/", "--once", "--key", key, "--bootstrap", address(0), "--private"
        };
        Result nobody = here.call(provide);
        assertThat(nobody.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(nobody.err()).contains("a peer that has exited", "--announce");
        assertThat(run("find", other).exitCode()).isEqualTo(ExitCode.FAILED);

        Running host = new Cli()
                .variable("XDG_RUNTIME_DIR", folder.toString())
                .start("host", "--listen", "/ip4/127.0.0.1/tcp/0", "--key", key, "--json");
        Map<String, Object> listening = Json.object(host.firstLine());
        Result result = new Cli().variable("XDG_RUNTIME_DIR", folder.toString()).call(provide);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("provider record stored on", other).doesNotContain("Ctrl-C");
        assertThat(Json.object(run("find", other, "--json").lines().getFirst()))
                .containsEntry("peerId", listening.get("peerId"))
                .containsEntry("addresses", listening.get("addrs"));
        host.stop();
    }

    @Test
    @Tag("system")
    void once_others_are_told_of_no_port_that_closes_where_another_is_announced() {
        String other = "bafkreifzjut3te7nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e";
        Result result = run("provide", other, "--once", "--announce", "/ip4/127.0.0.1/tcp/4999");
        assertThat(result.exitCode()).as(result.err()).isZero();
        Map<String, Object> provider =
                Json.object(run("find", other, "--json").lines().getFirst());
        assertThat((List<?>) provider.get("addresses"))
                .singleElement()
                .asString()
                .startsWith("/ip4/127.0.0.1/tcp/4999/p2p/");
    }

    @Test
    @Tag("system")
    void a_peer_that_was_killed_is_heard_of_and_not_reached() throws Exception {
        Running gone = new Cli().start("host", "--listen", "/ip4/127.0.0.1/tcp/0", "--json", "--bootstrap", address(0));
        String id = (String) Json.object(gone.firstLine()).get("peerId");
        Result before = found(id);
        assertThat(Json.object(before.out())).containsEntry("reached", true);
        gone.stop();
        Result after = run("find", id, "--json");
        assertThat(after.exitCode() != ExitCode.DONE
                        || Json.object(after.out()).get("reached").equals(false))
                .as(after.out())
                .isTrue();
    }

    @Test
    void a_host_is_pinged_by_its_id_where_the_network_knows_it() {
        Result result = Cli.run("ping", id(2), "--bootstrap", address(1), "-n", "1");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("1 of 1 answered");
    }

    @Test
    @Tag("system")
    void a_name_is_published_and_resolved() {
        Result published = run("name", "publish", CONTENT, "--json");
        assertThat(published.exitCode()).as(published.err()).isZero();
        assertThat(Json.object(published.out()))
                .containsOnlyKeys("event", "holders", "name")
                .containsEntry("event", "provided");
        String name = (String) Json.object(published.out()).get("name");
        assertThat(Json.object(run("name", "resolve", name, "--json").out()))
                .isEqualTo(Map.of("event", "value", "value", "/ipfs/" + CONTENT));
        assertThat(run("find", name).out().strip()).isEqualTo("/ipfs/" + CONTENT);
    }

    @Test
    @Tag("system")
    void what_nobody_knows_ends_with_one_and_the_reason() {
        for (String wanted :
                List.of(NOBODY, "ipns://" + NOBODY, "/ipfs/QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG/")) {
            Result result = run("find", wanted, "--json");
            assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(result.err()).contains("queried peers");
            assertThat(result.out()).startsWith("{\"event\":\"failed\"");
        }
    }

    @Test
    @Tag("system")
    void a_peer_to_begin_with_that_is_not_there_is_named() {
        Result result = Cli.run(
                "find", NOBODY, "--private", "--timeout", "2s", "--bootstrap", "/ip4/127.0.0.1/tcp/9/p2p/" + id(0));
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        // On a busy machine the host itself has just tried, and waits before it does so again.
        assertThat(result.err()).contains("127.0.0.1").containsAnyOf("refused", "failed recently");
    }

    @Test
    void a_line_that_cannot_be_meant_ends_with_two_and_says_what_would_be_right() {
        refused("missing option --bootstrap", "find", NOBODY);
        refused("--private", "find", NOBODY, "--bootstrap", address(0));
        refused("missing argument: specify a peer id", "find", "--bootstrap", address(0), "--private");
        refused("neither a peer id", "find", "nonsense");
        refused("leave out \"/readme.txt\"", "find", "ipfs://" + CONTENT + "/readme.txt");
        refused("not a valid CID", "provide", NOBODY + "x");
        refused("missing argument CID", "provide");
        refused("publish or resolve", "name");
        refused("no action \"rsolve\"", "name", "rsolve");
        refused("missing argument NAME", "name", "resolve");
        refused("not a valid IPNS name", "name", "resolve", "x");
        refused("a path", "name", "publish", "hello world");
        refused("--count must be at least 1", "find", CONTENT, "-n", "0");
    }

    private static void refused(String reason, String... arguments) {
        Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as(String.join(" ", arguments)).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains(reason);
        assertThat(result.out()).isEmpty();
    }
}
