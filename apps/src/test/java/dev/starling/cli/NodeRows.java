package dev.starling.cli;

import static dev.starling.cli.NonsenseValuesTest.EMPTY;
import static dev.starling.cli.NonsenseValuesTest.hostSettings;
import static dev.starling.cli.NonsenseValuesTest.row;
import static dev.starling.cli.NonsenseValuesTest.streamAddresses;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.provider.Arguments;

/** Invalid values for the profile, for tunnels, and for operating a seed. */
@NullMarked
final class NodeRows {
    private NodeRows() {}

    static Stream<Arguments> all() {
        return Stream.of(
                        EveryCommandTest.COMMANDS.stream()
                                .map(command -> row(command + " --config " + EMPTY, "--config")),
                        profile(),
                        tunnels("expose 22 --name ssh --public"),
                        tunnels("forward 127.0.0.1:9 ssh --stdio"),
                        tunnels("up"),
                        services(),
                        spaces(),
                        hostSettings("space list"),
                        streamAddresses("space list --listen"),
                        streamAddresses("space list --bootstrap"),
                        Stream.of("chat room", "expose 22", "forward", "host", "ipfs gateway", "seed", "up")
                                .map(start -> row(start + " --drain-timeout never", "--drain-timeout", "never")),
                        Stream.of(
                                row(
                                        "expose 22 --name ssh --allow 12D3KooWnobody0000000000000000000000000000000000",
                                        "12D3KooWnobody"),
                                row("service install --print --manager upstart", "--manager", "upstart"),
                                row("service install --print --wait soon", "--wait", "soon"),
                                row("expose 22 --public --name -", "\"-\"", "service name"),
                                row("forward 127.0.0.1:9 ssh --local nowhere", "nowhere", "no port")))
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> profile() {
        return Stream.concat(
                Stream.of("config", "id", "pair laptop")
                        .flatMap(start -> Stream.concat(
                                streamAddresses(start + " --bootstrap"),
                                Stream.of(row(start + " --key " + EMPTY, "--key")))),
                Stream.of(
                        row("init --timeout never", "--timeout", "never"),
                        row("fleet create desktop --bootstrap nowhere", "--bootstrap", "nowhere"),
                        row("fleet add laptop --relay-url ftp://x", "ftp://x"),
                        row("fleet join --restore " + EMPTY + " --name spare", "--restore"),
                        row("fleet join --name spare 7-crossover-clockwork", "--name", "--restore"),
                        row("fleet join --member nas 7-crossover-clockwork", "--member", "--restore"),
                        row("fleet remove laptop --timeout soon", "--timeout", "soon"),
                        row("up --inbox-allow fleet:al", "--inbox-allow", "fleet:al"),
                        row("init laptop", "laptop", "no port"),
                        row("id --announce nowhere", "nowhere"),
                        row("id --state " + EMPTY, "--state"),
                        row("pair laptop --relay-url 192.0.2.7:4000", "192.0.2.7:4000", "ws://")));
    }

    private static Stream<Arguments> spaces() {
        return Stream.of(
                row("space invite family Bob --role boss", "boss", "reader, writer or administrator"),
                row("space invite family Bob --uses 0", "--uses", "0"),
                row("space invite family Bob --code --uses 2", "--code", "--uses"),
                row("space invite family Bob --device", "--device"),
                row("space invite family Bob --expires never", "--expires", "never"),
                row("space role family Bob keeper", "keeper"),
                row("space remove family", "MEMBER"),
                row("space join", "stdin"),
                row("space join --member 12D3KooWnobody", "--member", "12D3KooWnobody"),
                row("space create family --name " + EMPTY, "--name", "blank"),
                row("space uphold family 12D3KooWnobody", "DEVICE", "12D3KooWnobody"),
                row("space uphold family --remover me", "--remover", "me"),
                row("chat --space family --name Ann", "--name", "--space"),
                row("cursors --space family --open", "--open", "--space"),
                row("up --keep-allow fleet:al", "--keep-allow", "fleet:al"),
                row("up --keep-limit 0", "--keep-limit"),
                row("seed --keep-allow ann", "--keep-allow", "--relay"),
                row("seed --all --keep-limit much", "--keep-limit", "much"));
    }

    private static Stream<Arguments> tunnels(String start) {
        return Stream.of(
                        hostSettings(start),
                        Stream.of(row(start + " --resume-timeout never", "--resume-timeout", "never")),
                        streamAddresses(start + " --listen"),
                        streamAddresses(start + " --bootstrap"))
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> services() {
        String seed = "seed --all --listen 127.0.0.1:0 ";
        Stream<Arguments> perService = Stream.of("--relay", "--mailbox", "--transit", "--turn")
                .flatMap(service -> Stream.of(
                        row(seed + service + "-allow 192.0.2.0/33", service + "-allow", "192.0.2.0/33"),
                        row(seed + service + "-total-rate fast", service + "-total-rate", "fast")));
        Stream<Arguments> limits = Stream.of(
                        "--relay-max-reservations",
                        "--relay-max-reservations-per-ip",
                        "--relay-max-circuits",
                        "--relay-max-circuits-per-peer",
                        "--relay-max-connections",
                        "--mailbox-max-connections",
                        "--mailbox-max-mailboxes",
                        "--mailbox-max-storage",
                        "--transit-max-connections",
                        "--turn-max-allocations",
                        "--turn-max-allocations-per-user")
                .map(option -> row(seed + option + " -1", option, "-1"));
        Stream<Arguments> others = Stream.of(
                row("seed --relay-quic 4001", "--relay-quic", "--relay"),
                row(seed + "--relay-quic 65536", "--relay-quic", "65536"),
                row("seed --relay --relay-webrtc 70000", "--relay-webrtc", "70000"),
                row(seed + "--log-level loud", "--log-level", "loud"),
                row(seed + "--log-format xml", "--log-format", "xml"),
                row(seed + "--metrics nowhere", "--metrics", "nowhere"),
                row("seed --turn --turn-private-network home", "--turn-private-network", "home"),
                row(seed + "--turn-credentials-file " + EMPTY, "--turn-credentials-file"));
        return Stream.of(perService, limits, others).flatMap(rows -> rows);
    }
}
