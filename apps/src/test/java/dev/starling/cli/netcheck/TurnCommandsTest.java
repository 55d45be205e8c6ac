package dev.starling.cli.netcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.frame.ExitCode;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.netcheck.TurnServerCheck;
import dev.starling.internal.nat.turn.TurnUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code starling seed --turn} and {@code starling netcheck --turn}, on loopback. */
@Timeout(60)
class TurnCommandsTest {
    @TempDir
    private Path folder;

    private Running seed(String... more) {
        String[] all = new String[6 + more.length];
        String[] first = {"seed", "--listen", "127.0.0.1:0", "--stun-listen", "127.0.0.1:0", "--json"};
        System.arraycopy(first, 0, all, 0, first.length);
        System.arraycopy(more, 0, all, first.length, more.length);
        return new Cli().variable("STARLING_HOME", folder.toString()).start(all);
    }

    private static Map<?, ?> trial(String reflector, String user, String password) throws IOException {
        Result result = Cli.run(
                "netcheck", "--json", "--reflector", reflector, "--turn", user + ":" + password + "@" + reflector);
        Map<?, ?> turn = (Map<?, ?>) Json.object(result.lines().getFirst()).get("turn");
        assertThat(result.exitCode()).isEqualTo(turn.get("works") == (Object) true ? 0 : 1);
        return turn;
    }

    @Test
    @Tag("system")
    void a_seed_s_made_up_user_gets_an_address_and_the_same_one_after_a_restart() throws Exception {
        String state = folder.resolve("seed").toString();
        Path file = folder.resolve("credentials");
        Running seed = seed("--turn", "--state", state, "--turn-credentials-file", file.toString());
        Map<String, Object> said = Json.object(seed.firstLine());
        Map<?, ?> turn = (Map<?, ?>) said.get("turn");
        String reflector = (String) ((List<?>) said.get("stun")).getFirst();
        assertThat(turn.get("urls")).isEqualTo(List.of("turn:" + reflector));
        String user = "starling";
        String password = Files.readString(file).strip().substring(user.length() + 1);
        assertThat(trial(reflector, user, password).get("works")).isEqualTo(true);
        Map<?, ?> wrong = trial(reflector, user, "guess");
        assertThat(wrong.get("works")).isEqualTo(false);
        assertThat(wrong.get("error")).isEqualTo("Unauthorized");
        Result ended = seed.stop();
        assertThat(ended.out() + ended.err()).doesNotContain(password);
        Files.delete(file);
        Running again = seed("--turn", "--state", state, "--turn-credentials-file", file.toString());
        again.firstLine();
        assertThat(file).content().contains(password);
        again.stop();
    }

    @Test
    @Tag("system")
    void credentials_made_with_the_secret_are_good() throws Exception {
        Path secret = folder.resolve("secret");
        Files.writeString(secret, "shared\r\n");
        Running seed = seed("--turn", "--turn-secret-file", secret.toString());
        Map<String, Object> said = Json.object(seed.firstLine());
        assertThat(((Map<?, ?>) said.get("turn")).get("credential")).isNull();
        String reflector = (String) ((List<?>) said.get("stun")).getFirst();
        String user = "4000000000:page";
        assertThat(trial(reflector, user, TurnUsers.password(user, "shared")).get("works"))
                .isEqualTo(true);
        seed.stop();
    }

    @ParameterizedTest
    @CsvSource({
        "--turn-user, ann:x, require --turn",
        "--turn-address, 192.0.2.7, require --turn",
        "--turn --turn-user, ann, a name and a password",
        "--turn --turn-address, here, must be an IP address"
    })
    void what_cannot_be_meant_is_refused(String options, String value, String why) throws Exception {
        String[] given = (options + " " + value).split(" ");
        Result result = seed(given).end();
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains(why);
    }

    @Test
    @Tag("system")
    void a_seed_prints_the_announced_address_for_every_service() throws Exception {
        Running seed = seed("--relay", "--turn", "--mailbox", "0", "--transit", "0", "--announce", "192.0.2.7");
        Map<String, Object> said = Json.object(seed.firstLine());
        for (String service : List.of("addrs", "relay", "stun", "turn", "mailbox", "transit")) {
            assertThat(String.valueOf(said.get(service))).contains("192.0.2.7").doesNotContain("127.0.0.1");
        }
        assertThat(String.valueOf(said.get("relay")))
                .startsWith("[/ip4/192.0.2.7/tcp/")
                .contains("/quic-v1/p2p/" + said.get("libp2pPeerId"));
        seed.stop();
    }

    @Test
    void netcheck_warns_of_a_private_relayed_address_at_a_public_server() {
        Endpoint relayed = Endpoint.parse("10.0.5.2:45256");
        assertThat(TurnServerCheck.warning(Endpoint.parse("192.0.2.7:3478"), relayed))
                .contains("10.0.5.2", "--announce 192.0.2.7");
        assertThat(TurnServerCheck.warning(Endpoint.parse("10.0.5.2:3478"), relayed))
                .isEmpty();
    }

    @Test
    @Tag("system")
    void a_client_without_a_password_asks_its_seed_for_credentials() throws Exception {
        Running seed = seed("--all", "--mailbox", "0", "--transit", "0");
        String line = seed.firstLine();
        assertThat(line).doesNotContain("credential");
        Map<String, Object> said = Json.object(line);
        String server = (String) ((List<?>) said.get("stun")).getFirst();
        String relay = (String) ((List<?>) said.get("relay")).getFirst();
        Result result = Cli.run("netcheck", "--json", "--reflector", server, "--bootstrap", relay, "--turn", server);
        assertThat(result.out()).as(result.err()).contains("\"turn\":{\"works\":true");
        seed.stop();
    }

    @Test
    @Tag("system")
    void a_seed_prefers_its_only_public_address_to_its_private_ones() throws Exception {
        String[] command = {
            "seed", "--listen", "0.0.0.0:0", "--stun-listen", "0.0.0.0:0", "--turn", "--ephemeral", "--json"
        };
        Running seed = new Cli().ownAddresses("10.0.0.7", "192.0.2.7").start(command);
        assertThat(seed.firstLine()).contains("turn:192.0.2.7:");
        seed.stop();

        assertThat(new Cli()
                        .ownAddresses("192.0.2.7", "192.0.2.8")
                        .call(command)
                        .err())
                .contains("--turn-address");
    }
}
