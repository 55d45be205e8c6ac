package dev.starling.study.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.frame.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Several machines, on loopback. */
@Timeout(120)
@Tag("system")
class LabMemberTest {
    private static String address(Running member) throws InterruptedException {
        return (String) Json.object(member.firstLine()).get("address");
    }

    private static Running member(String... more) {
        String[] words = new String[more.length + 5];
        System.arraycopy(new String[] {"lab", "member", "--listen", "127.0.0.1:0", "--json"}, 0, words, 0, 5);
        System.arraycopy(more, 0, words, 5, more.length);
        return new Cli().start(words);
    }

    private static void same(String command, String address) {
        Result alone = Cli.run((command + " --json").split(" "));
        Result together = Cli.run((command + " --json --cluster " + address).split(" "));
        assertThat(together.exitCode()).as(together.err()).isEqualTo(alone.exitCode());
        assertThat(together.out()).isEqualTo(alone.out());
        assertThat(together.err()).contains("2 members offer 3 threads").doesNotContain("gone");
    }

    @Test
    void with_others_a_command_says_what_it_says_alone() throws Exception {
        Running first = member("--threads", "1");
        Running second = member("--threads", "2", "--cluster", address(first));
        assertThat(Json.object(second.firstLine())).containsEntry("members", 2L);
        same("simulate gossip --mode push-pull --peers 500 --runs 30", address(first));
        same("simulate membership --peers 100 --protocol swim --lifeguard ON --runs 5", address(second));
        same("lab run plumtree-cost", address(first));
        assertThat(second.stop().exitCode()).isEqualTo(ExitCode.SIGNAL + 2);
        assertThat(first.stop().exitCode()).isEqualTo(ExitCode.SIGNAL + 2);
    }

    @Test
    @Tag("slow")
    void where_nobody_answers_is_said_with_what_to_do() throws Exception {
        Running gone = member();
        String address = address(gone);
        gone.stop();
        String sentence =
                "no member answers at " + address + "; start one there: starling lab member --listen " + address;
        for (String command :
                new String[] {"simulate gossip", "lab run plumtree-cost", "lab member --listen 127.0.0.1:0"}) {
            Result result = Cli.run((command + " --cluster " + address).split(" "));
            assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).contains(sentence);
        }
    }
}
