package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli.Result;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Values that make no sense: each option with a value has rows here, and a new one without them fails. */
@Tag("large")
class NonsenseValuesTest {
    private static final String JOIN = " --cluster c --bootstrap 127.0.0.1:9 ";

    private static final String NOWHERE = "/ip4/127.0.0.1/tcp/9 ";

    /** An empty value; words are split at spaces. */
    static final String EMPTY = "''";

    static Stream<Arguments> nonsense() {
        return Stream.of(
                        common(),
                        seed(),
                        group("subscribe"),
                        group("publish"),
                        subscribe(),
                        publish(),
                        host(),
                        reaching("ping"),
                        reaching("identify"),
                        reaching("perf"),
                        reaching("call"),
                        ping(),
                        perf(),
                        call(),
                        CompanyRows.all(),
                        finding(),
                        ofOneWhoFinds(),
                        netcheck(),
                        key(),
                        testbed(),
                        testbedOfOverlays(),
                        SimulateRows.simulate(),
                        IpfsRows.all(),
                        LabRows.all(),
                        NodeRows.all(),
                        SimulateRows.memberships())
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> common() {
        return EveryCommandTest.COMMANDS.stream()
                .flatMap(command -> Stream.of(
                        row(command + " --color sometimes", "--color", "sometimes"),
                        row(command + " --color " + EMPTY, "--color")));
    }

    private static Stream<Arguments> network(String start) {
        return Stream.of(
                        "localhost",
                        ":9001",
                        "127.0.0.1",
                        "127.0.0.1:70000",
                        "127.0.0.1:x",
                        "1.2.3:9001",
                        "1.2.3.400:9001",
                        "/ip4/127.0.0.1",
                        "/ip4/127.0.0.1/tcp/9001/ws",
                        "/ip6/zz/udp/1",
                        "::1:9001x",
                        "[::1]",
                        EMPTY)
                .flatMap(address -> Stream.of(
                        row(start + " --listen " + address, "--listen", address),
                        row(start + " --bootstrap " + address, "--bootstrap", address)));
    }

    private static Stream<Arguments> seed() {
        return Stream.concat(
                network("seed"),
                Stream.of(
                        row("seed --state " + EMPTY, "--state"),
                        row("seed --key " + EMPTY, "--key"),
                        row("seed --key k --state s", "--key", "--state"),
                        row("seed --map-ports=soon", "--map-ports", "soon"),
                        row("seed --relay-rate 1MiB", "--relay-rate", "--relay"),
                        row("seed --relay --relay-rate 12", "--relay-rate", "12"),
                        row("seed --relay --relay-rate much", "--relay-rate", "much"),
                        row("seed --stun-listen 127.0.0.1", "--stun-listen", "127.0.0.1"),
                        row("seed --stun-listen " + EMPTY, "--stun-listen"),
                        row("seed --stun-listen 127.0.0.1:65535", "--stun-listen", "65535"),
                        row("seed --turn-user ann:x", "--turn-user", "--turn"),
                        row("seed --turn --turn-user ann", "--turn-user", "ann"),
                        row("seed --turn --turn-address here", "--turn-address", "here"),
                        row("seed --turn --turn-secret-file " + EMPTY, "--turn-secret-file"),
                        row("seed --announce 0.0.0.0", "--announce", "0.0.0.0"),
                        row("seed --announce 192.0.2.7:9001", "--announce", "192.0.2.7:9001"),
                        row("status --state " + EMPTY, "--state"),
                        row("status --timeout soon", "--timeout", "soon"),
                        row("seed extra", "extra")));
    }

    private static Stream<Arguments> netcheck() {
        return Stream.of(
                row("netcheck", "--reflector"),
                row("netcheck --reflector 127.0.0.1:70000", "--reflector", "70000"),
                row("netcheck --bootstrap /ip4/127.0.0.1", "--bootstrap", "/ip4/127.0.0.1"),
                row("netcheck --reflector 127.0.0.1:0", "port"),
                row("netcheck --reflector " + EMPTY, "--reflector"),
                row("netcheck --reflector 127.0.0.1:9 --turn here", "--turn", "NAME:PASSWORD@HOST:PORT"),
                row("netcheck extra", "extra"));
    }

    private static Stream<Arguments> group(String command) {
        return Stream.concat(
                network(command + " --cluster c"),
                Stream.of(
                        row(command + " --bootstrap 127.0.0.1:9", "--cluster"),
                        row(command + " --bootstrap 127.0.0.1:9 --cluster " + EMPTY, "--cluster"),
                        row(command + " --cluster c", "--bootstrap"),
                        row(command + JOIN + "--secret-file " + EMPTY, "--secret-file"),
                        row(command + JOIN + "--open --secret-file f", "--open", "--secret-file"),
                        row(command + JOIN + "--state " + EMPTY, "--state"),
                        row(command + JOIN + "--key " + EMPTY, "--key"),
                        row(command + JOIN + "--key k --state s", "--key", "--state"),
                        row(command + JOIN + "--map-ports=0", "--map-ports", "0"),
                        row(command + JOIN + "--event " + EMPTY, "--event"),
                        row(command + JOIN + "--timeout soon", "--timeout", "soon"),
                        row(command + JOIN + "--timeout -5s", "--timeout", "-5s"),
                        row(command + JOIN + "--timeout 0", "--timeout", "0"),
                        row(command + JOIN + "--timeout 5d", "--timeout", "5d"),
                        row(command + JOIN + "--timeout " + EMPTY, "--timeout")));
    }

    private static Stream<Arguments> subscribe() {
        return Stream.of(
                row("subscribe" + JOIN + "--count 0", "--count", "0"),
                row("subscribe" + JOIN + "--count -1", "--count", "-1"),
                row("subscribe" + JOIN + "--count many", "--count", "many"),
                row("subscribe" + JOIN + "--count 99999999999999999999", "--count", "99999999999999999999"),
                row("subscribe" + JOIN + "extra", "extra"));
    }

    private static Stream<Arguments> publish() {
        return Stream.of(
                row("publish" + JOIN, "TEXT"),
                row("publish" + JOIN + "one two", "two"),
                row("publish" + JOIN + "x --ttl 8h", "--ttl", "not 8h"),
                row("publish" + JOIN + "x --ttl 200h", "--ttl", "not 200h"),
                row("publish" + JOIN + "x --wait 0", "--wait", "0"),
                row("publish" + JOIN + "x --wait some", "--wait", "some"),
                row("publish" + JOIN + "x --wait 9999999999", "--wait", "9999999999"),
                row("publish" + JOIN + "x --file f", "TEXT", "--file"),
                row("publish" + JOIN + "--file " + EMPTY, "--file"));
    }

    static Stream<Arguments> hostSettings(String start) {
        return Stream.of(
                row(start + " --security ssl", "--security", "\"ssl\"", "noise"),
                row(start + " --security noise,ssl", "--security", "\"ssl\""),
                row(start + " --security tls,tls", "--security", "tls,tls"),
                row(start + " --security " + EMPTY, "--security"),
                row(start + " --state " + EMPTY, "--state"),
                row(start + " --trust " + EMPTY, "--trust"),
                row(start + " --key " + EMPTY, "--key"),
                row(start + " --key k --state s", "--key", "--state"),
                row(start + " --timeout never", "--timeout", "never"),
                row(start + " --timeout -1s", "--timeout", "-1s"),
                row(start + " --timeout 0", "--timeout", "0"));
    }

    static Stream<Arguments> streamAddresses(String start) {
        return Stream.of(
                        "localhost",
                        "127.0.0.1:70000",
                        "/ip4/127.0.0.1",
                        "/ip4/127.0.0.1/udp/4001",
                        "/ip4/127.0.0.1/tcp/70000",
                        "/ip4/127.0.0.1/tcp/-1",
                        "/ip4/127.0.0.400/tcp/4001",
                        "/ip4/127.0.0.1/tcp",
                        "/ip9/127.0.0.1/tcp/4001",
                        "/ip6/zz/tcp/1",
                        "/ip4/127.0.0.1/tcp/4001/p2p/12D3KooWnobody",
                        "/ip4/127.0.0.1/tcp/4001/wss/p2p",
                        "//tcp/1",
                        EMPTY)
                .map(address -> row(start + " " + address, address));
    }

    private static Stream<Arguments> host() {
        return Stream.of(
                        hostSettings("host"),
                        streamAddresses("host --listen"),
                        streamAddresses("host --bootstrap"),
                        streamAddresses("host --announce"),
                        Stream.of(
                                row("host extra", "extra"),
                                row("host --echo=often", "--echo"),
                                row("host --topic " + EMPTY, "--topic"),
                                row("host --listen /ip4/127.0.0.1/tcp/0 --map-ports=0", "--map-ports", "0"),
                                row("host --listen /ip4/127.0.0.1/tcp/0 --map-ports=soon", "--map-ports", "soon"),
                                row("host --certificate " + EMPTY, "--certificate"),
                                row("host --certificate-key " + EMPTY, "--certificate-key"),
                                row("host --dht perhaps", "--dht", "perhaps"),
                                row("host --certificate-key key.pem", "--certificate-key", "requires --certificate")))
                .flatMap(rows -> rows);
    }

    /** What asks a network. */
    private static Stream<Arguments> finding() {
        String id = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";
        String cid = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
        return Stream.of("find " + id, "provide " + cid, "name publish " + cid, "name resolve " + id)
                .flatMap(start -> Stream.of(
                                hostSettings(start),
                                streamAddresses(start + " --bootstrap"),
                                Stream.of(
                                        row(start, "--bootstrap"),
                                        row(start + " extra", "extra"),
                                        row(start + " --private=1", "--private"),
                                        row(start + " --bootstrap /ip4/10.0.0.1/tcp/1", "10.0.0.1", "--private")))
                        .flatMap(rows -> rows));
    }

    private static Stream<Arguments> ofOneWhoFinds() {
        String provide = "provide bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy ";
        return Stream.concat(
                Stream.concat(streamAddresses(provide + "--listen"), streamAddresses(provide + "--announce")),
                Stream.of(
                        row("find x", "\"x\"", "CID"),
                        row("find 12D3KooWnobody", "12D3KooWnobody"),
                        row("find x --count 0", "x"),
                        row("find /ipns/x --count many", "/ipns/x"),
                        row("provide 12D3KooWnobody", "12D3KooWnobody", "CID"),
                        row("name resolve " + EMPTY, "\"\""),
                        row("name publish hello", "hello", "/ipfs/")));
    }

    /** What connects to a host. */
    private static Stream<Arguments> reaching(String command) {
        String whole = command + " " + NOWHERE + (command.equals("call") ? "/x/1.0.0 " : "");
        return Stream.of(
                        hostSettings(whole),
                        streamAddresses(command),
                        streamAddresses(whole + "--bootstrap"),
                        Stream.of(
                                row(command, "missing argument PEER", "/ip4/192.0.2.7/tcp/4001"),
                                row(whole + " extra", "extra")))
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> ping() {
        return Stream.of(
                row("ping " + NOWHERE + "--count 0", "--count", "0"),
                row("ping " + NOWHERE + "--count -5", "--count", "-5"),
                row("ping " + NOWHERE + "-n many", "--count", "many"),
                row("ping " + NOWHERE + "-n 99999999999", "--count", "99999999999"),
                row("ping " + NOWHERE + "--interval 1d", "--interval", "1d"),
                row("ping " + NOWHERE + "--interval -1s", "--interval", "-1s"),
                row("ping " + NOWHERE + "--interval " + EMPTY, "--interval"));
    }

    private static Stream<Arguments> perf() {
        return Stream.concat(
                Stream.of("--upload", "--download")
                        .flatMap(option -> Stream.of("-1", "many", "1XB", "1.5.5MB", "99999999999GiB", "1025TiB", EMPTY)
                                .map(size -> row("perf " + NOWHERE + option + " " + size, option, size))),
                Stream.of(
                        row("perf " + NOWHERE + "--runs 0", "--runs", "0"),
                        row("perf " + NOWHERE + "--runs -1", "--runs", "-1"),
                        row("perf " + NOWHERE + "--runs x", "--runs", "x")));
    }

    private static Stream<Arguments> call() {
        return Stream.of(
                row("call " + NOWHERE, "PROTOCOL", "/echo/1.0.0"),
                row("call " + NOWHERE + EMPTY, "PROTOCOL", "\"\""),
                row("call " + NOWHERE + "/" + "x".repeat(256), "PROTOCOL", "256"));
    }

    private static Stream<Arguments> key() {
        return Stream.of(
                row("key", "generate", "show", "convert"),
                row("key mint", "mint"),
                row("key generate", "--out"),
                row("key generate --out " + EMPTY, "--out"),
                row("key generate f", "--out"),
                row("key generate f --out g", "\"f\""),
                row("key generate --out f --to gpg", "--to", "gpg"),
                row("key generate --out f --to " + EMPTY, "--to"),
                row("key generate --out f --raw", "--raw", "protobuf"),
                row("key show", "FILE"),
                row("key show " + EMPTY, "\"\""),
                row("key show f g", "g"),
                row("key show f --out g", "--out"),
                row("key show f --to pem", "--to"),
                row("key show f --raw", "--raw"),
                row("key convert f --out g", "--to"),
                row("key convert f --to pem", "--out"),
                row("key convert --to pem --out g", "FILE"),
                row("key convert f --to pem --raw --out g", "--raw"));
    }

    private static Stream<Arguments> testbed() {
        return Stream.of(
                row("testbed --transport sctp", "--transport", "sctp"),
                row("testbed --transport " + EMPTY, "--transport"),
                row("testbed --peers 1", "--peers", "1"),
                row("testbed --peers 0", "--peers", "0"),
                row("testbed --peers -3", "--peers", "-3"),
                row("testbed --peers 1001", "--peers", "1001"),
                row("testbed --peers x", "--peers", "x"),
                row("testbed --topology star", "--topology", "star"),
                row("testbed --topology random:0", "--topology", "random:0"),
                row("testbed --topology random:", "--topology", "random:"),
                row("testbed --topology " + EMPTY, "--topology"),
                row("testbed --seed s", "--seed", "s"),
                row("testbed --trace " + EMPTY, "--trace"),
                row("testbed --otlp x", "--otlp", "x"),
                row("testbed --zipkin ftp://x", "--zipkin", "ftp://x"),
                row("testbed --zipkin " + EMPTY, "--zipkin"),
                row("testbed --trace-rate 2", "--trace-rate", "2"),
                row("testbed --trace-rate NaN", "--trace-rate", "NaN"),
                row("testbed --record " + EMPTY, "--record"),
                row("testbed snapshot --page x", "page"),
                row("testbed --port http", "--port", "http"),
                row("testbed --port 70000", "--port", "70000"),
                row("testbed extra", "extra"));
    }

    private static Stream<Arguments> testbedOfOverlays() {
        String gossip = "testbed --overlay gossip ";
        return Stream.concat(
                Stream.of(
                                "--topology ring",
                                "--transport tcp",
                                "--trace f",
                                "--otlp http://x",
                                "--zipkin http://x",
                                "--trace-rate 0.5")
                        .map(option -> row(gossip + option, option.split(" ")[0], "--overlay")),
                Stream.of(
                        row(gossip + "--page http://x", "--page", "snapshot"),
                        row("testbed --overlay swarm", "--overlay", "\"swarm\"", "plumtree"),
                        row("testbed --overlay " + EMPTY, "--overlay"),
                        row("testbed run --overlay gossip", "--overlay", "run"),
                        row(gossip + "--port 70000", "--port", "70000"),
                        row(gossip + "--peers 2", "--peers", "3", "2"),
                        row(gossip + "--peers 1001 --simulated", "--peers", "1001"),
                        row(gossip + "--kill server", "--kill server", "--overlay gossip"),
                        row("testbed --overlay gnutella --kill root", "--kill root", "--overlay gnutella"),
                        row(gossip + "--kill 0%", "--kill", "0%"),
                        row(gossip + "--kill 100%", "--kill", "100%"),
                        row(gossip + "--kill 99%", "--kill", "99%"),
                        row(gossip + "--kill -1", "--kill", "-1"),
                        row(gossip + "--kill 20", "--kill", "20", "19"),
                        row(gossip + "--kill " + EMPTY, "--kill"),
                        row("testbed --kill 30%", "--kill", "--overlay"),
                        row(gossip + "--kill root --kill-at 0", "--kill-at", "0"),
                        row(gossip + "--kill root --kill-at 9 --rounds 8", "--kill-at", "9", "8"),
                        row(gossip + "--kill root --kill-at soon", "--kill-at", "soon"),
                        row(gossip + "--kill-at 3", "--kill-at", "--kill"),
                        row(gossip + "--kill root --kill-at 3 --once", "--kill-at", "--once"),
                        row(gossip + "--rounds 0", "--rounds", "0"),
                        row(gossip + "--rounds -2", "--rounds", "-2"),
                        row(gossip + "--rounds x", "--rounds", "x"),
                        row(gossip + "--rounds 3 --once", "--rounds", "--once"),
                        row("testbed --rounds 3", "--rounds", "--overlay"),
                        row(gossip + "--gnutella 0.6", "--gnutella", "--overlay gossip"),
                        row("testbed --overlay gnutella --gnutella 0.5", "--gnutella", "0.5"),
                        row("testbed --overlay gnutella --gnutella " + EMPTY, "--gnutella")));
    }

    static Arguments row(String line, String... named) {
        return Arguments.of(line, named);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("nonsense")
    @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
    void is_refused_by_name(String line, String[] named) {
        String[] words = Arrays.stream(line.strip().split("\\s+"))
                .map(word -> word.equals(EMPTY) ? "" : word)
                .toArray(String[]::new);
        Result result = Cli.run(words);
        EveryCommandTest.refused(result);
        for (String name : named) {
            assertThat(result.err()).contains(name.equals(EMPTY) ? "\"\"" : name);
        }
        assertThat(result.err()).contains("Try 'starling " + words[0], " --help'");
    }

    @Test
    void every_option_with_a_value_has_a_row() {
        Set<String> options = EveryCommandTest.optionsWithValue()
                .map(EveryCommandTest.OptionOf::toString)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> tried = nonsense()
                .map(row -> ((String) row.get()[0]).split("\\s+"))
                .flatMap(words -> Arrays.stream(words).map(word -> words[0] + " " + word))
                .collect(Collectors.toSet());
        options.removeAll(tried);
        assertThat(options).isEmpty();
    }
}
