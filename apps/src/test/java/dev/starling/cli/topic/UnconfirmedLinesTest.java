package dev.starling.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Running;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands that are stopped with lines that no peer has received. */
@Timeout(60)
@Tag("system")
class UnconfirmedLinesTest {
    private static Cli.Result stopAfterNote(String command, String note) throws Exception {
        try (PipedOutputStream typing = new PipedOutputStream()) {
            Running alone = new Cli()
                    .reads(new PipedInputStream(typing))
                    .start((command + " attic --listen /ip4/127.0.0.1/tcp/0 --timeout 100ms").split(" "));
            typing.write("anybody?\n".getBytes(UTF_8));
            typing.flush();
            alone.until(note);
            return alone.stop();
        }
    }

    @Test
    void chat_warns_of_an_unconfirmed_line_while_it_runs_and_when_it_is_stopped() throws Exception {
        assertThat(stopAfterNote("chat --open --ephemeral", "still trying").err())
                .contains("no peer has confirmed your last line, which may be lost");
    }

    @Test
    void topic_counts_the_undelivered_lines_when_it_is_stopped() throws Exception {
        Cli.Result result = stopAfterNote("topic", "messages are lost");
        assertThat(result.err()).contains("1 of 1 messages were not delivered");
        assertThat(result.exitCode()).isEqualTo(1);
    }
}
