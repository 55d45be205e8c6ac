package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code starling topic}, among processes that know one address. */
@Timeout(60)
class TopicCommandTest {
    private static Running listener;
    private static String address;

    @BeforeAll
    static void somebody_is_in_the_topic() throws Exception {
        listener = new Cli().start("topic", "news", "--json");
        listener.until("\"joined\"");
        address = listener.notes().replaceAll("(?s).*--bootstrap (\\S+).*", "$1");
        assertThat(address).startsWith("/ip4/127.0.0.1/tcp/");
    }

    @AfterAll
    static void and_stays_until_ctrl_c() throws Exception {
        assertThat(listener.stop().exitCode()).isEqualTo(130);
    }

    @Test
    void a_line_is_published_and_the_sender_leaves_when_somebody_has_it() throws Exception {
        Result sender = new Cli().reads("hello\n").call("topic", "news", "--bootstrap", address, "--json");

        assertThat(sender.exitCode()).as(sender.err()).isZero();
        assertThat(sender.lines())
                .allMatch(line -> line.contains("joined"))
                .endsWith("{\"event\":\"joined\",\"topic\":\"news\",\"peers\":1}");
        Map<String, Object> message = message("hello");
        assertThat(message.keySet()).containsExactly("event", "topic", "from", "text", "base64", "messageId");
        assertThat(message).containsEntry("topic", "news").containsEntry("base64", "aGVsbG8=");
        assertThat((String) message.get("from")).startsWith("12D3KooW");
    }

    private static Map<String, Object> message(String text) throws InterruptedException {
        String out = listener.until("\"text\":\"" + text + "\"");
        return out.lines()
                .filter(line -> line.contains("\"text\":\"" + text + "\""))
                .map(Json::object)
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("system")
    void a_thousand_lines_arrive_in_order() throws Exception {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 1000; i++) {
            lines.append("line ").append(i).append(" of 1000\n");
        }
        Result sender = new Cli().reads(lines.toString()).call("topic", "news", "--bootstrap", address);

        assertThat(sender.exitCode()).as(sender.err()).isZero();
        List<String> texts = listener.until("line 999 of 1000")
                .lines()
                .filter(line -> line.contains(" of 1000"))
                .map(line -> (String) Json.object(line).get("text"))
                .toList();
        assertThat(texts).hasSize(1000);
        assertThat(texts.getFirst()).isEqualTo("line 0 of 1000");
    }

    @Test
    @Tag("system")
    void whoever_publishes_to_nobody_is_told_so() {
        Result alone = new Cli().reads("anybody?\n").call("topic", "elsewhere", "--timeout", "300ms", "--json");

        assertThat(alone.exitCode()).isEqualTo(1);
        assertThat(alone.lines().getFirst()).isEqualTo("{\"event\":\"joined\",\"topic\":\"elsewhere\",\"peers\":0}");
        assertThat(alone.err())
                .contains("the message was not delivered: no other peer joined the topic elsewhere within 300 ms");
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void whoever_names_a_peer_that_is_not_there_is_told_why() {
        Result alone = new Cli()
                .reads("x\n")
                .call("topic", "news", "--bootstrap", "/ip4/127.0.0.1/tcp/1", "--timeout", "500ms");

        assertThat(alone.exitCode()).isEqualTo(1);
        // Whether it was tried before, on our own account, is chance.
        assertThat(alone.err()).contains("/ip4/127.0.0.1/tcp/1").containsAnyOf("refused", "failed recently");
    }

    @Test
    @Tag("system")
    void two_who_know_a_seed_find_each_other_there() throws Exception {
        Running seed = new Cli().start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--json");
        String point = (String) ((List<?>) Json.object(seed.firstLine()).get("relay")).getFirst();
        Running reader = new Cli().start("topic", "chess", "--bootstrap", point, "--json");
        reader.until("\"joined\"");

        Result sender = new Cli().reads("e4\n").call("topic", "chess", "--bootstrap", point);

        assertThat(sender.exitCode()).as(sender.err()).isZero();
        reader.until("\"e4\"");
        assertThat(reader.stop().exitCode()).isEqualTo(130);
        assertThat(seed.stop().exitCode()).isEqualTo(130);
    }

    @Test
    @Tag("system")
    void a_host_carries_a_topic_for_those_who_know_it_alone() throws Exception {
        Running host = new Cli().start("host", "--topic", "weather", "--topic", "tides", "--json");
        String known = (String) ((List<?>) Json.object(host.firstLine()).get("addrs")).getFirst();
        Running reader = new Cli().start("topic", "tides", "--bootstrap", known, "--json");
        reader.until("\"peers\":1");

        assertThat(new Cli()
                        .reads("high\n")
                        .call("topic", "tides", "--bootstrap", known)
                        .exitCode())
                .isZero();
        reader.until("\"high\"");
        reader.stop();
        host.stop();
    }

    @Test
    @Tag("system")
    void what_strangers_write_is_text_on_a_terminal() throws Exception {
        Running reader = new Cli().onTerminal().start("topic", "news", "--bootstrap", address, "--color", "never");
        reader.until("1 peer is there");

        Result sender = new Cli().reads("\u001b]0;title\u0007 done\n").call("topic", "news", "--bootstrap", address);

        assertThat(sender.exitCode()).as(sender.err()).isZero();
        assertThat(reader.until("done")).contains("\\x1b]0;title\\x07 done").doesNotContain("\u001b]");
        reader.stop();
    }

    @Test
    @Tag("system")
    void the_name_is_asked_for() {
        Result result = Cli.run("topic");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("missing argument NAME: specify the topic's name");
        assertThat(Cli.run("topic", "").exitCode()).isEqualTo(2);
        assertThat(Cli.run("topic", "x", "--bootstrap", "nowhere").exitCode()).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void two_who_know_nobody_but_a_host_find_each_other_in_its_kademlia_network() throws Exception {
        Running host = new Cli().start("host", "--listen", "/ip4/127.0.0.1/tcp/0", "--json");
        String known = host.until("\"listening\"").replaceAll("(?s).*\"(/ip4/127[^\"]+)\".*", "$1");
        Running first = new Cli().start("topic", "chess", "--bootstrap", known, "--json");
        first.until("\"joined\"");

        Result second = new Cli().reads("e4\n").call("topic", "chess", "--bootstrap", known);

        assertThat(second.exitCode()).as(second.err()).isZero();
        first.until("\"text\":\"e4\"");
        first.stop();
        host.stop();
    }
}
